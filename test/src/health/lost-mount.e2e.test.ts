import { mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import type { DescribedProblem } from '@etcd-ops/health';
import { callApi, statusAnswerSchema } from '@etcd-ops/bus';
import { eventually, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, Repository, runCli, runCliOk, startDaemon, type Daemon } from '../fixture/index.ts';

/** Requests a task, and waits until an attempt is rejected. Returns a promise that resolves when a later attempt finishes the task. */
async function refused({ tasks }: Daemon, kind: 'delta' | 'full'): Promise<{ ended: Promise<unknown> }> {
  const ended = tasks.runTask(kind, kind === 'full' ? { cause: 'schedule' } : {}).catch(() => undefined);
  await eventually(async () => {
    const { clusters } = await callApi(tasks.bus, 'status', {}, { answer: statusAnswerSchema });
    expect(clusters[0]!.failures).toContainEqual(expect.objectContaining({ of: kind, code: 'REPOSITORY_GONE' }));
  });
  return { ended };
}

test('a daemon stores nothing in the empty folder that a lost mount leaves', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const keys = new Keys(etcd);
  const [bucket, disk] = [scratch.file('mount'), scratch.file('disk')];
  const { stateDir } = new Repository(bucket);
  const repository = ['--bucket', bucket, '--cluster-name', 'prod'];
  const flags = [...repository, '--endpoints', etcd.endpoint];
  const backupsThere = (): string[] =>
    readdirSync(bucket, { recursive: true, encoding: 'utf8' }).filter((name) => /\.(db|delta)$/.test(name));
  const unmount = (): void => {
    renameSync(bucket, disk);
    mkdirSync(bucket);
  };
  const stored = async (key: string): Promise<string> => (await runCliOk(['get', key, ...repository])).stdout;
  await runCliOk(['snapshot', '--once', ...flags]);

  {
    await using daemon = await startDaemon(flags, { stateDir });
    // Store a delta first. Without a recorded position, the uploader would start its deltas at the first full snapshot that is taken.
    await daemon.tasks.store(await keys.put('before', 'stored'));
    unmount();
    // The cluster is idle, so no task meets the empty folder.
    await daemon.until(() => daemon.errors().includes('The repository is gone'));
    await daemon.tasks.captured(await keys.put('meanwhile', 'waited'));
    const tasks = await Promise.all([refused(daemon, 'delta'), refused(daemon, 'full')]);
    expect(backupsThere()).toEqual([]);
    rmSync(bucket, { recursive: true });
    renameSync(disk, bucket);
    await Promise.all(tasks.map(({ ended }) => ended));
    await daemon.tasks.runTask('delta');
    await daemon.tasks.runTask('full');
    expect(await stored('meanwhile')).toContain('waited');
    expect(backupsThere().filter((name) => name.endsWith('.delta'))).toHaveLength(2);
  }

  // The disk is missing at the start, as after a reboot.
  unmount();
  await using daemon = await startDaemon(flags, { stateDir, withoutFull: true });
  await daemon.tasks.captured(await keys.put('after', 'anew'));
  await refused(daemon, 'delta');
  const status = await runCli(['status', ...repository, '-o', 'json']);
  const [cluster] = (JSON.parse(status.stdout) as { clusters: { problems: DescribedProblem[] }[] }).clusters;
  expect([cluster!.problems.map(({ id }) => id), backupsThere()]).toEqual([['repository-gone'], []]);
  await runCliOk(['snapshot', '--once', ...flags]);
  expect(await stored('after')).toContain('anew');
});
