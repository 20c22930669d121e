import { readRetentionRecords } from '@etcd-ops/core';
import {
  eventually,
  initialClusterOf,
  missingServers,
  planMembers,
  startEtcd,
  tempDir,
  useRealTimeouts,
} from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import {
  connectTasks,
  Keys,
  Repository,
  runCli,
  startBackedUpEtcd,
  startCli,
  type CliResult,
  type RunningCli,
} from '../fixture/index.ts';

const reason = missingServers();

test('two clusters with one name: the second waits, takes over from a killed daemon, and neither host gets the data of the other', async (context) => {
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  const backups = new Repository(scratch.file('backups'));
  const repository = backups.flags;
  const first = await planMembers(1, scratch.file('first'));
  const second = await planMembers(1, scratch.file('second'));
  await using one = await startEtcd({ members: first });
  await using two = await startEtcd({ members: second });
  for (let index = 0; index < 8; index++) await new Keys(one).put(`first${index}`, 'x');
  await two.etcdctl('put', 'second', 'x');
  // After two renewals of the first daemon, the second would be fenced.
  const env = { ETCD_OPS_WRITER_RENEW_MS: '600000' };
  const daemon = (name: string, endpoint: string): RunningCli =>
    startCli(
      ['snapshot', ...repository, '--endpoints', endpoint, '--state-dir', scratch.file(name), '--http', '127.0.0.1:0'],
      { env },
    );
  /** Returns the timeline of each full snapshot. */
  const fulls = async (): Promise<number[]> => (await backups.fulls()).map(({ manifest }) => manifest.timeline);

  await using a = daemon('a', one.endpoint);
  await eventually(async () => (await fulls()).length === 1);
  await using b = daemon('b', two.endpoint);
  await eventually(() => b.errors().includes('REPOSITORY_IN_USE'));
  expect(b.errors()).toContain('--cluster-name prod-2');
  // The log comes first; what `status` reads follows with the next message to NATS.
  await using tasks = await connectTasks({ stateDir: scratch.file('b') });
  await tasks.untilStatus(({ owner }) => owner?.capture?.failure?.code === 'REPOSITORY_IN_USE');
  const { stdout: waiting } = await backups.run(['status', '--state-dir', scratch.file('b')]);
  expect(waiting).toContain('is in use by another daemon');
  expect(waiting).toMatch(/^WARNING .*: Changes are not captured: .*REPOSITORY_IN_USE/m);
  // A single backup reports the refusal when its wait for the capture has run out.
  useRealTimeouts();
  const once = await runCli([
    'snapshot',
    '--once',
    ...repository,
    '--endpoints',
    two.endpoint,
    '--state-dir',
    scratch.file('c'),
  ]);
  expect(once.exitCode, once.stderr).toBe(9);
  expect(once.stderr).toContain('REPOSITORY_IN_USE');
  expect(await fulls()).toEqual([1]);

  // Its process is gone, so the other daemon does not have to wait until its record expires.
  a.child.kill('SIGKILL');
  await a.result;
  await eventually(async () => (await fulls()).includes(2));
  // Wait for the pin, because the daemon pins the old timeline only after it has taken the full snapshot.
  await eventually(async () => (await readRetentionRecords(backups.store, 'prod')).pins.length > 0);
  const { stdout } = await backups.run(['check', '--no-etcd', '--no-probe']);
  expect(stdout).toMatch(/sudden data loss.*etcd-ops unpin/s);
  expect(stdout).toContain('Most keys are gone: 1 of 8 remain');
  const planned = (...flags: string[]): Promise<CliResult> =>
    runCli(['restore', '--plan', ...repository, '--data-dir', scratch.file('planned'), ...flags]);
  const unchosen = await planned();
  expect(unchosen.exitCode).toBe(5);
  expect(unchosen.stderr).toMatch(/AFTER A DATA LOSS.*`etcd-ops restore --plan .* --timeline 1`/s);
  for (const timeline of ['1', '2']) expect((await planned('--timeline', timeline)).exitCode).toBe(0);
  const across = await runCli(['diff', '5@1', 'latest', ...repository]);
  expect(across.stdout).toMatch(/created.*first7 +\(only in timeline 1\)/);
  expect(across.stderr).toContain('To compare within that timeline only, add --timeline 1.');
  expect((await runCli(['diff', '2', 'latest', '--timeline', '1', ...repository])).stdout).toMatch(/created.*first7/);

  const membersOf = (plan: typeof first): string[] => [
    ...['--name', 'm1', '--initial-cluster', initialClusterOf(plan), '--initial-cluster-token', one.token],
  ];
  const ensure = (dir: string, plan: typeof first, ...flags: string[]): Promise<CliResult> =>
    runCli(['ensure', ...repository, ...membersOf(plan), '--data-dir', scratch.file(dir), '--yes', ...flags]);
  const refused = await ensure('lost', first);
  expect(refused.exitCode, refused.stderr).toBe(7);
  expect(refused.stderr).toContain('BACKUP_OF_OTHERS');
  const own = await ensure('lost', first, '--timeline', '1');
  expect(own.exitCode, own.stderr).toBe(0);
  expect(own.stdout).toMatch(/origin +cluster .*members m1, backed up by the host /);
  const allowed = await ensure('allowed', first, '--allow-other-cluster');
  expect(allowed.exitCode, allowed.stderr).toBe(0);
  const other = await ensure('moved', second);
  expect(other.exitCode, other.stderr).toBe(0);
  b.child.kill('SIGTERM');
  expect((await b.result).exitCode).toBe(0);
});

test('a repair goes on with a local backup while the daemon follows another history', async (context) => {
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  await using followed = await startBackedUpEtcd();
  await using repaired = await startEtcd({ members: 3 });
  await repaired.members[2]!.kill();
  await eventually(() => new Keys(repaired).put('kept', 'locally'));
  const where = [...followed.repository.flags, '--endpoints', repaired.endpoint, '--state-dir', scratch.path];
  const { exitCode, stderr } = await runCli(['members', 'remove', 'm3', '--yes', ...where]);
  expect(exitCode, stderr).toBe(0);
  const [, flags = ''] =
    /saved on this host instead of in the repository\. .* To read the saved backup, use (.*)/.exec(stderr) ?? [];
  expect((await runCli(['get', 'kept', ...flags.split(' ')])).stdout).toBe('kept\nlocally\n');
});
