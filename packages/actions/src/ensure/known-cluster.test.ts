import { parseInitialCluster } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { knownClusters } from './known-cluster.ts';

test('the clusters of all timelines are known, and an import without an id is none of them', async () => {
  await using scratch = tempDir();
  const repository = new TestRepository(scratch.file('backups'));
  writeModelStore(scratch.file('full'), rowsOfHistory([[{ key: 'k' }]]));
  for (const [index, clusterId] of ['1f', '2f', '0'].entries()) {
    await repository.addFull(scratch.file('full'), { timeline: index + 1, manifest: { clusterId } });
  }
  const initialCluster = parseInitialCluster('default=http://localhost:2380');
  expect(knownClusters(await repository.inventory(), { initialCluster, token: 'etcd-cluster' })).toEqual({
    recorded: new Set([0x1fn, 0x2fn]),
    newest: 0x2fn,
    // This is the id of an etcd that is started without flags.
    configured: 0xcdf818194e3a8c32n,
  });
});
