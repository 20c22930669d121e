import { setTimeout as delay } from 'node:timers/promises';
import { Random } from '@etcd-ops/core';
import { undescribedPaths } from '@etcd-ops/docs';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { HARD_LOAD_FLAGS, hardLoad } from '@etcd-ops/etcd-client/testing';
import {
  skipFor,
  eventually,
  missingServers,
  startEtcd,
  tempDir,
  type TempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  beforeSuite,
  connectTasks,
  expectFailure,
  Repository,
  runCli,
  runCliOk,
  type CliResult,
} from '../fixture/index.ts';
import { untilStored } from '../restore/busy-load.ts';
import { CommandProcess } from './command-process.ts';
import { comparedOf, positionOf, readState } from './mirrored-state.ts';

const reason = missingServers();

describe('etcd-ops mirror --from-repository', skipFor(reason), () => {
  let scratch: TempDir;
  let source: TestEtcd;
  let target: TestEtcd;
  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    source = owned.use(await startEtcd({ extraFlags: HARD_LOAD_FLAGS }));
    target = owned.use(await startEtcd());
  });

  const repository = (): string[] => ['--bucket', scratch.file('bak'), '--cluster-name', 'prod'];

  async function writeAndBackUp(seed: number): Promise<number> {
    const load = { endpoints: source.endpoints, seed, operations: 120, txnOpsMax: 2_000, valueBytesMax: 500_000 };
    const { revision } = await hardLoad({ ...load, without: ['compact', 'leaseExpire'] });
    const { exitCode, stderr } = await runCli(['snapshot', '--once', '--endpoints', source.endpoint, ...repository()]);
    expect(exitCode, stderr).toBe(0);
    return revision;
  }

  function mirror(args: readonly string[], options: Parameters<typeof runCli>[1] = {}): Promise<CliResult> {
    const where = ['--to-endpoints', target.endpoint, '--cache-dir', scratch.file('cache'), ...repository()];
    return runCli(['mirror', ...args, ...where], options);
  }

  async function mirrored(...args: string[]): Promise<Record<string, unknown>> {
    const result = await mirror(['--from-repository', '--leases', 'keep', ...args, '-o', 'json']);
    expect(result.exitCode, result.stderr).toBe(0);
    const document = JSON.parse(result.stdout) as Record<string, unknown>;
    expect(undescribedPaths('mirror', document)).toEqual([]);
    return document;
  }

  test('brings a target to one state after the other, and leaves its other keys alone', async () => {
    await target.etcdctl('put', 'site/own', 'stays');
    const first = await writeAndBackUp(1);
    const to = ['--to-prefix', 'copy/'];
    expect(await mirrored(...to)).toMatchObject({ changed: true, revision: first });
    expect(await readState(target, 'copy/')).toEqual(await readState(source));
    expect(await mirrored(...to)).toMatchObject({ changed: false, revision: first });
    const before = await readState(source);
    const second = await writeAndBackUp(2);
    expect(await mirrored(...to)).toMatchObject({ changed: true, revision: second });
    expect(await readState(target, 'copy/')).toEqual(await readState(source));
    // Back again: now by the difference of two states.
    expect(await mirrored(...to, '--revision', String(first))).toMatchObject({ revision: first });
    expect(await readState(target, 'copy/')).toEqual(before);
    expect(await target.etcdctl('get', 'site/own', '--print-value-only')).toBe('stays\n');
    const compared = await mirror(['compare', ...to, '-o', 'json']);
    expect(JSON.parse(compared.stdout)).toMatchObject({ revision: first, differences: [] });
  });

  test('never takes the source for its target', async () => {
    const before = await readState(source);
    await source.etcdctl('put', 'newer', 'than the backup');
    const onto = ['--from-repository', '--replace', '--to-endpoints', source.endpoint, ...repository()];
    const refused = { code: 'MIRROR_ONTO_SOURCE', exitCode: 7 };
    expectFailure(await runCli(['mirror', ...onto, '--cache-dir', scratch.file('cache')]), refused);
    await source.etcdctl('del', 'newer');
    expect(await readState(source)).toEqual(before);
  });

  test('refuses ranges that are not free, and notices writes of other clients', async () => {
    const occupied = { code: 'MIRROR_RANGE_OCCUPIED', exitCode: 7 };
    const other = ['--from-repository', '--mirror-name', 'second'];
    expectFailure(await mirror([...other, '--to-prefix', 'site/']), { ...occupied, says: /site\/own/ });
    expectFailure(await mirror([...other, '--to-prefix', 'copy/below/']), { ...occupied, says: /prod/ });
    expectFailure(await mirror(['--from-repository', '--to-prefix', 'elsewhere/']), occupied);
    expectFailure(await runCli(['mirror', '--from-repository', ...repository()]), { code: 'USAGE', exitCode: 2 });
    using keys = new EtcdKeys({ endpoints: target.endpoints });
    await keys.write([], [{ key: Buffer.from('copy/foreign'), value: Buffer.from('1'), lease: 0n }]);
    const changed = { code: 'MIRROR_RANGE_CHANGED', exitCode: 7, says: /copy\/foreign/ };
    const to = ['--to-prefix', 'copy/'];
    expectFailure(await mirror(['--from-repository', ...to]), changed);
    expectFailure(await mirror(['--from-repository', ...to]), changed);
    const differs = await mirror(['compare', ...to, '-o', 'json']);
    expect(differs.exitCode).toBe(11);
    expect(JSON.parse(differs.stdout)).toMatchObject({ differences: [{ key: 'copy/foreign', difference: 'extra' }] });
    await mirrored(...to, '--replace');
    expect(await readState(target, 'copy/')).toEqual(await readState(source));
  });

  test('a second mirror shares the target, with a user that has rights to its own range only', async () => {
    const rights = [
      ['role', 'grant-permission', 'site', '--prefix=true', 'readwrite', 'site-b/'],
      ['role', 'grant-permission', 'site', '--prefix=true', 'readwrite', '/etcd-ops/mirror/'],
    ];
    const users = [
      ['user', 'add', 'root:admin'],
      ['user', 'grant-role', 'root', 'root'],
      ['role', 'add', 'site'],
      ...rights,
      ['user', 'add', 'site:secret'],
      ['user', 'grant-role', 'site', 'site'],
      ['auth', 'enable'],
    ];
    for (const words of users) await target.etcdctl(...words);
    const own = ['--mirror-name', 'second', '--prefix', 'load/key/', '--to-etcd-username', 'site:secret'];
    expect(await mirrored(...own, '--to-prefix', 'site-b/')).toMatchObject({ changed: true });
    const denied = await mirror(['--from-repository', ...own, '--mirror-name', 'third', '--to-prefix', 'site-c/']);
    expectFailure(denied, { code: 'ETCD_AUTH', exitCode: 8 });
    await target.etcdctl('--user', 'root:admin', 'auth', 'disable');
    expect(await readState(target, 'site-b/')).toEqual(await readState(source, 'load/key/'));
    expect(await readState(target, 'copy/')).toEqual(await readState(source));
    expect(await readState(target, 'site-c/')).toEqual({});
  });

  test('follows on from a restored data directory', async () => {
    // The source was itself the target of a mirror with this name once.
    await source.etcdctl('put', '/etcd-ops/mirror/standby/orders', '{"version":1,"promotedMs":1}');
    await writeAndBackUp(6);
    const dataDir = scratch.file('standby');
    const restored = await runCli(['restore', ...repository(), '--data-dir', dataDir, '--for-mirror', 'standby']);
    expect(restored.exitCode, restored.stderr).toBe(0);
    await using standby = await startEtcd({ dataDir, name: 'default' });
    expect(await readState(standby)).toEqual(await readState(source));
    const revision = await writeAndBackUp(7);
    const to = ['--to-endpoints', standby.endpoint, '--cache-dir', scratch.file('cache'), ...repository()];
    const how = [
      '--from-repository',
      '--mirror-name',
      'standby',
      '--leases',
      'keep',
      '--log-level',
      'info',
      '-o',
      'json',
    ];
    const followed = await runCli(['mirror', ...how, ...to]);
    expect(followed.exitCode, followed.stderr).toBe(0);
    expect(JSON.parse(followed.stdout)).toMatchObject({ changed: true, revision });
    expect(followed.stderr).toContain('replayed changes');
    expect(followed.stderr).not.toContain('compares its target');
    expect(await readState(standby)).toEqual(await readState(source));
  });

  test('follows the running cluster without backups, also past a compaction', async () => {
    const from = ['--from-cluster', '--endpoints', source.endpoint, '--mirror-name', 'direct'];
    const where = ['--to-prefix', 'direct/', '--to-endpoints', target.endpoint];
    await using follower = new CommandProcess(['mirror', '--compare-period', '2s', ...from, ...where]);
    const load = async (seed: number): Promise<unknown> =>
      hardLoad({ endpoints: source.endpoints, seed, operations: 60, txnOpsMax: 1_000, valueBytesMax: 200_000 });
    const isEqual = async (): Promise<void> =>
      expect(await readState(target, 'direct/')).toEqual(await readState(source));
    await follower.start();
    await eventually(isEqual);
    await load(3);
    await eventually(isEqual);
    await follower.stop('SIGKILL');
    // Deletions that are compacted before the mirror returns.
    const { revision } = await load(4).then(() => hardLoad({ endpoints: source.endpoints, seed: 5, operations: 10 }));
    await source.etcdctl('compact', String(revision)).catch(() => undefined);
    await follower.start();
    await eventually(isEqual);
    const compared = await eventually(async () => {
      const last = await comparedOf(target, 'direct');
      return last?.revision === (await positionOf(target, 'direct')) && last;
    });
    expect(compared).toMatchObject({ differences: 0, named: [] });
    const asked = await runCli(['mirror', 'compare', ...from, ...where]);
    expect(asked.stdout, asked.stderr).toMatch(/\d keys compared at revision [\d,]+: all equal/);
    const promoted = await runCli(['mirror', 'promote', ...from, ...where, '-o', 'json']);
    expect(promoted.exitCode, promoted.stderr).toBe(0);
    expect((await follower.ended()).exitCode).toBe(0);
  });
});

const SEED = 21;
const ROUNDS = 3;

describe('etcd-ops mirror beside a daemon', skipFor(reason), () => {
  test('is equal after kills of the mirror and of both clusters, and a compaction', async () => {
    const random = new Random(SEED);
    const scratch = tempDir();
    await using cleanUp = new AsyncDisposableStack();
    cleanUp.defer(() => scratch.remove());
    const source = cleanUp.use(await startEtcd({ extraFlags: HARD_LOAD_FLAGS }));
    const target = cleanUp.use(await startEtcd());
    const repository = ['--bucket', scratch.file('bak'), '--cluster-name', 'prod'];
    const to = [...repository, '--to-endpoints', target.endpoint, '--cache-dir', scratch.file('cache')];
    const daemon = cleanUp.use(
      new CommandProcess([
        ...['snapshot', '--endpoints', source.endpoint, '--delta-snapshot-period', '2s', ...repository],
      ]),
    );
    const mirror = cleanUp.use(new CommandProcess(['mirror', '--compare-period', '2s', ...to]));
    await Promise.all([daemon.start(), mirror.start()]);
    const load = (seed: number): Promise<unknown> =>
      hardLoad({ endpoints: source.endpoints, seed, operations: 80, txnOpsMax: 1_000, valueBytesMax: 200_000 });
    const isEqual = async (): Promise<void> => expect(await readState(target)).toEqual(await readState(source));
    await load(ROUNDS);
    await eventually(isEqual);
    for (let round = 0; round < ROUNDS; round++) {
      const before = await positionOf(target);
      const loading = load(round).catch(() => undefined);
      await eventually(async () => (await positionOf(target)) > before);
      await delay(random.integer(0, 500));
      const victim = round % 3;
      if (victim === 0) {
        await mirror.stop('SIGKILL');
        await mirror.start();
      } else {
        const etcd = victim === 1 ? target : source;
        await etcd.kill();
        await etcd.restart();
      }
      await loading;
    }
    await load(ROUNDS + 1);
    await eventually(isEqual);

    await using tasks = await connectTasks({ stateDir: new Repository(scratch.file('bak')).stateDir });
    // A report can be from a copy, after short leases of the load ran out while the target was down.
    const { mirrors: reported } = await tasks.untilStatus(
      ({ mirrors: [first] = [] }) =>
        first?.state === 'following' && first.behindRevisions === 0 && first.compared !== undefined,
    );
    expect(reported).toMatchObject([{ name: 'prod', state: 'following', target: target.endpoint }]);
    // A comparison of the last state. The last leases of the load can still run out.
    const compared = await eventually(async () => {
      const last = await comparedOf(target);
      return last?.revision === (await positionOf(target)) && last;
    });
    expect(compared).toMatchObject({ differences: 0, named: [] });

    // From here on, only the test may make revisions.
    await eventually(async () => expect(await readState(source, 'load/short/')).toEqual({}));
    const { stdout } = await runCliOk(['status', '-o', 'json', ...repository]);
    expect(JSON.parse(stdout)).toMatchObject({ clusters: [{ mirrors: [{ name: 'prod', target: target.endpoint }] }] });
    expect((await runCli(['mirror', 'pause', ...to])).exitCode).toBe(0);
    const { header } = JSON.parse(await source.etcdctl('put', 'moment', 'wanted', '-w', 'json')) as {
      header: { revision: number };
    };
    const wanted = await readState(source);
    // The capture notes when it saw a revision, to the second.
    await untilStored(scratch.file('bak'), 'prod', header.revision);
    await delay(1_500);
    const time = new Date().toISOString();
    await delay(1_500);
    await source.etcdctl('put', 'moment', 'too late');
    const promoted = await runCli(['mirror', 'promote', '--time', time, '-o', 'json', ...to]);
    expect(promoted.exitCode, promoted.stderr).toBe(0);
    expect(promoted.stderr).toContain(`endpoints: ${target.endpoint}`);
    const status = JSON.parse(promoted.stdout) as Record<string, unknown>;
    expect(status).toMatchObject({ state: 'promoted', behindRevisions: 1, clients: { isKubernetes: false } });
    expect(undescribedPaths('mirror', status)).toEqual([]);
    expect(await readState(target)).toEqual(wanted);
    expect((await mirror.ended()).exitCode).toBe(0);
  });
});
