import { join } from 'node:path';
import { undescribedPaths } from '@etcd-ops/docs';
import { missingBinary, runEtcdutl, startEtcd, tempDir } from '@etcd-ops/local-servers';
import { distinctEtcdVersions } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, runCliOk } from '../fixture/index.ts';

async function json(command: string, args: readonly string[]): Promise<Record<string, unknown>> {
  const { stdout } = await runCliOk([command, ...args, '-o', 'json']);
  const document = JSON.parse(stdout) as Record<string, unknown>;
  expect(undescribedPaths(command, document)).toEqual([]);
  return document;
}

test('compares a snapshot file with the live cluster, reads it, and rewrites it for other tools', async (context) => {
  const version = distinctEtcdVersions().at(-1);
  if (version === undefined) return context.skip(missingBinary('etcd'));
  await using etcd = await startEtcd({ version });
  await using files = tempDir();
  const keys = new Keys(etcd);
  // Together they exceed the size of one response of the live cluster.
  for (let index = 0; index < 6; index++) await keys.put(`/large/${index}`, Buffer.alloc(900_000, 'x'));
  for (const name of ['kept', 'changed', 'deleted']) await keys.put(`/app/${name}`, 'old');
  const file = files.file('snapshot.db');
  await etcd.etcdctl('snapshot', 'save', file);
  await keys.put('/app/changed', 'new');
  await keys.put('/app/kept', 'old');
  await keys.put('/app/created', 'new');
  await keys.delete('/app/deleted');
  const source = ['--from-file', file, '--cache-dir', files.file('cache')];
  const compared = await json('diff', ['latest', 'live', '--values', '--endpoints', etcd.endpoint, ...source]);
  expect(compared).toMatchObject({
    from: { revision: 10 },
    to: { revision: 14 },
    created: 1,
    changed: 1,
    deleted: 1,
    changes: [
      { key: '/app/changed', change: 'changed', before: 'b2xk', after: 'bmV3' },
      { key: '/app/created', change: 'created', after: 'bmV3' },
      { key: '/app/deleted', change: 'deleted', before: 'b2xk' },
    ],
  });
  const history = await json('history', ['/app/changed', '--diff', '--from-file', file]);
  expect(history).toMatchObject({ history: [{ revision: 9, change: 'put', version: 1, value: 'b2xk' }] });
  const usage = await json('usage', ['--depth', '1', '--since', '5', ...source]);
  expect(usage).toMatchObject({ revision: 10, since: 5, total: { keys: 9, keysBefore: 4 } });

  const written = files.file('written.db');
  const restored = await json('restore', ['--from-file', file, '--revision', '9', '--to-file', written]);
  expect(restored).toMatchObject({
    revision: 9,
    file: { path: written, sha256: expect.stringMatching(/^[0-9a-f]{64}$/) },
  });
  const found = await json('diff', ['9', 'latest', '--from-file', file, '--cache-dir', files.file('cache')]);
  expect(found).toMatchObject({ changes: [{ key: '/app/deleted', change: 'created' }] });
  await expect(json('restore', ['--from-file', file, '--to-file', written])).rejects.toThrow('already exists');
  const dataDir = files.file('by-etcd.etcd');
  // The options with which k3s and RKE2 call the same library; the names are the defaults.
  const likeK3s = ['--initial-cluster-token=', `--wal-dir=${join(dataDir, 'member', 'wal')}`];
  await runEtcdutl({ version }, 'snapshot', 'restore', written, '--data-dir', dataDir, ...likeK3s);
  await using again = await startEtcd({ version, dataDir, name: 'default' });
  expect(await again.etcdctl('get', '/app/', '--prefix', '--print-value-only')).toBe('old\nold\n');
});
