import { missingServers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCli, startBackedUpEtcd } from '../fixture/index.ts';

const reason = missingServers();

test('a single backup of the same cluster works beside its daemon, while changes wait for the next delta', async (context) => {
  if (reason !== undefined) context.skip(reason);
  await using cluster = await startBackedUpEtcd();
  const { scratch, etcd, keys, repository } = cluster;
  for (const flags of [['--state-dir', scratch.file('other')], ['--allow-stale']]) {
    await keys.put('b', '1');
    await repository.backUp(etcd, flags);
  }
  // The daemon would take the backup from its own endpoints.
  await using other = await startEtcd();
  const elsewhere = await repository.run(['snapshot', '--once', '--endpoints', other.endpoint]);
  expect(elsewhere.stderr).toContain('backs up a different cluster under the name prod');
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
