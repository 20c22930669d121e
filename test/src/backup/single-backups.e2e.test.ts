import { eventually, missingServers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCli, startCli } from '../fixture/index.ts';

/** `bin/etcd-ops` may bundle the sources first. */
const START_MS_MAX = 180_000;
const reason = missingServers();

test('a single backup of the same cluster works beside its daemon, while changes wait for the next delta', async (context) => {
  if (reason !== undefined) context.skip(reason);
  await using dir = tempDir();
  await using etcd = await startEtcd();
  await etcd.etcdctl('put', 'a', '1');
  const repository = ['--bucket', dir.file('bak'), '--cluster-name', 'prod'];
  const common = [...repository, '--endpoints', etcd.endpoint];
  const own = ['--state-dir', dir.file('daemon')];
  const slow = ['--delta-snapshot-period', '1h', '--http', '127.0.0.1:0'];
  await using daemon = startCli(['snapshot', ...common, ...own, ...slow]);
  await eventually(() => daemon.errors().includes('A full snapshot was stored'), { timeoutMs: START_MS_MAX });
  for (const flags of [
    ['--state-dir', dir.file('other')],
    [...own, '--allow-stale'],
  ]) {
    await etcd.etcdctl('put', 'b', '1');
    expect(await runCli(['snapshot', '--once', ...common, ...flags])).toMatchObject({ exitCode: 0 });
  }
  // The daemon would take the backup from its own endpoints.
  await using other = await startEtcd();
  const elsewhere = await runCli(['snapshot', '--once', ...repository, '--endpoints', other.endpoint, ...own]);
  expect(elsewhere.stderr).toContain('backs up another cluster as prod');
  expect(elsewhere.exitCode).toBe(8);
});

test('without deltas, one single backup after another works, each with a state directory of its own', async (context) => {
  if (reason !== undefined) context.skip(reason);
  await using dir = tempDir();
  await using etcd = await startEtcd();
  for (const name of ['first', 'second', 'third']) {
    await etcd.etcdctl('put', name, '1');
    const where = ['--bucket', dir.file('bak'), '--endpoints', etcd.endpoint, '--state-dir', dir.file(name)];
    expect(await runCli(['snapshot', '--once', '--delta-snapshot-period', '0', ...where])).toMatchObject({
      exitCode: 0,
    });
  }
});
