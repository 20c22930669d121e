import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { undescribedPaths } from '@etcd-ops/docs';
import {
  skipFor,
  eventually,
  findBinary,
  missingServers,
  planMembers,
  spawnGuarded,
  startEtcd,
  tempDir,
  type TempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  beforeSuite,
  enableAuth,
  expectFailure,
  runCli,
  startCli,
  type CliOptions,
  type CliResult,
} from '../fixture/index.ts';
import { runPrintedCommands } from '../recover/printed-commands.ts';

const reason = missingServers();

interface Changed {
  why: string;
  steps: { step: string; member: string }[];
}

interface Shown {
  clusters: {
    quorum: { voters: number; healthy: number; needed: number; mayFail: number };
    hashes: string;
    members: { name: string; role: string; endpoint: string; isHealthy: boolean; databaseBytes?: number }[];
  }[];
}

describe('a cluster of three members', skipFor(reason), () => {
  let scratch: TempDir;
  let etcd: TestEtcd;

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    etcd = owned.use(await startEtcd({ members: 3 }));
    await etcd.etcdctl('put', 'a', 'b');
  });

  const members = async (...args: string[]): Promise<CliResult> =>
    await runCli(['members', ...args, '--endpoints', etcd.endpoint, '--bucket', scratch.file('bak')]);
  const shown = ({ stdout }: CliResult): Shown['clusters'][number] => {
    const document = JSON.parse(stdout) as Shown;
    expect(undescribedPaths('members', document)).toEqual([]);
    return document.clusters[0]!;
  };

  const changed = ({ stdout, stderr }: CliResult): Changed => {
    expect(stdout, stderr).not.toBe('');
    const document = JSON.parse(stdout) as Changed;
    expect(undescribedPaths('members', document)).toEqual([]);
    return document;
  };

  test('one endpoint shows all members, with equal data', async () => {
    const result = await members('-o', 'json');
    expect(result.exitCode, result.stderr).toBe(0);
    const cluster = shown(result);
    expect(cluster).toMatchObject({ quorum: { voters: 3, healthy: 3, needed: 2, mayFail: 1 }, hashes: 'equal' });
    expect(cluster.members.map(({ endpoint }) => endpoint)).toEqual(etcd.endpoints);
    expect(cluster.members.map(({ role }) => role).toSorted()).toEqual(['follower', 'follower', 'leader']);
  });

  test('with --watch it shows them again and again, until it is interrupted', async () => {
    const watch = ['members', '--watch', '100ms', '-o', 'json', '--endpoints', etcd.endpoint];
    await using watching = startCli(watch);
    await watching.printed(/(?:.*\n){3}/);
    const { exitCode, stdout, stderr } = await watching.stop('SIGINT');
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
    const lines = stdout.trim().split('\n');
    const shots = lines.map((line) => JSON.parse(line) as Shown & { at: string });
    expect(new Set(shots.map(({ at }) => at)).size).toBe(lines.length);
    for (const shot of shots) {
      expect(undescribedPaths('members', shot)).toEqual([]);
      // Hashing every time would slow the members down.
      expect(shot.clusters).toMatchObject([{ quorum: { voters: 3, healthy: 3 }, hashes: 'unknown' }]);
    }
  });

  test('a member is added, promoted, made leader and removed, with passwords on', async () => {
    await enableAuth(etcd);
    const as = (user: string, ...args: string[]) => members(...args, '--etcd-username', user);
    const refused = await as('reader:reader', 'remove', 'm3', '--yes', '--no-backup');
    expectFailure(refused, { code: 'ETCD_AUTH', exitCode: 8, says: /reader may not do this: it needs the role root/ });

    const [plan] = (await planMembers(1, scratch.path)).map((one) => ({ ...one, name: 'm4' }));
    const peerUrl = `http://127.0.0.1:${plan!.peerPort}`;
    const clientUrl = `http://127.0.0.1:${plan!.clientPort}`;
    const add = ['add', 'm4', '--peer-urls', peerUrl, '--client-urls', clientUrl, '-o', 'json'];
    const added = changed(await as('root:secret', ...add, '--start-data-dir', plan!.dataDir));
    expect(added).toMatchObject({
      steps: [{ step: 'add-learner', member: 'm4' }],
      why: expect.stringContaining('no vote yet'),
    });
    // As after a kill: the same call again adds nothing, and writes the files.
    const files = scratch.file('start');
    const again = await as('root:secret', ...add, '--start-data-dir', plan!.dataDir, '--start-files', files);
    expect(changed(again)).toMatchObject({ steps: [], startFiles: [{ name: 'm4' }] });

    const config = join(files, 'm4', 'etcd.conf.yml');
    await using started = new AsyncDisposableStack();
    const fourth = await spawnGuarded(findBinary('etcd', etcd.version)!, ['--config-file', config], { env: {} });
    started.defer(() => fourth.kill());
    await eventually(async () => (await fetch(`${clientUrl}/version`).catch(() => undefined))?.ok === true);
    const promoted = changed(await as('root:secret', 'promote', 'm4', '--no-backup', '-o', 'json'));
    expect(promoted).toMatchObject({
      steps: [{ step: 'promote', member: 'm4' }],
      why: expect.stringContaining('leaves 4 of 4'),
    });
    expect(changed(await as('root:secret', 'move-leader', 'm4', '-o', 'json')).steps).toHaveLength(1);
    const removed = await as('root:secret', 'remove', 'm4', '--yes', '-o', 'json');
    expect(changed(removed).steps.map(({ step }) => step)).toEqual(['move-leader', 'remove']);
    expect(removed.stderr).toMatch(/backed up revision \d+: \S+\/bak\//);
    expect(shown(await as('root:secret', '-o', 'json')).quorum).toMatchObject({ voters: 3, healthy: 3 });
    await etcd.etcdctl('--user=root:secret', 'auth', 'disable');
  });

  test('with one member down, no other may go; with two, the table shows what is known; then a new cluster is made', async () => {
    await etcd.members[2]!.kill();
    const refused = await members('remove', 'm2', '--yes');
    const says = /3 voting members, 2 healthy: removing m2 leaves 1 of 2, which is no quorum/;
    expectFailure(refused, { code: 'MEMBER_CHANGE_REFUSED', exitCode: 8, says });
    await etcd.members[1]!.kill();
    const result = await members();
    expect(result.stdout).toMatch(/^m1 .* [kM]B /m);
    expect(result.stdout).toMatch(/^m3 .*ECONNREFUSED/m);
    expectFailure(result, { code: 'ETCD_NO_LEADER', exitCode: 8, says: /3 voting members, 1 healthy/ });

    // Without restorers on the hosts, the directories are made here, and the commands that copy them are printed.
    await etcd.kill();
    const data = dirname(etcd.dataDir);
    const where = ['--bucket', scratch.file('bak'), '--state-dir', scratch.file('state'), '--endpoints', etcd.endpoint];
    const places = ['--data-dir', join(scratch.path, 'made', '{name}'), '--start-data-dir', join(data, '{name}.etcd')];
    const recover = async (options: CliOptions = {}, ...more: string[]): Promise<CliResult> =>
      await runCli(
        ['recover', 'quorum', ...where, ...places, '--initial-cluster', etcd.initialCluster, '--yes', ...more],
        options,
      );
    let pid = 0;
    const first = recover({ onStarted: ({ child }) => (pid = child.pid!) });
    await eventually(() => existsSync(scratch.file('state', 'recover-quorum.json')));
    process.kill(pid, 'SIGKILL');
    await first;
    const second = await recover({}, '--timeout', '0');
    expectFailure(second, { code: 'ETCD_UNREACHABLE', exitCode: 8, remedy: /run the same command again/ });
    const [token] = /recovered-\w+/.exec(second.stderr)!;
    expect(second.stderr).toContain(`continuing the interrupted recovery ${token}`);
    // Pasted twice: the old data is moved aside once.
    for (let times = 0; times < 2; times++) runPrintedCommands(second.stderr, scratch);
    for (const { dataDir } of etcd.members) {
      expect(readdirSync(dataDir).toSorted()).toEqual(['member', `member.lost-${token}`]);
    }
  });
});
