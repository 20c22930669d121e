import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { knownClusters, whoseData } from './known-cluster.ts';

test('the clusters of all timelines are known, and an import without an id is none of them', async () => {
  await using scratch = tempDir();
  const repository = new TestRepository(scratch.file('backups'));
  writeModelStore(scratch.file('full'), rowsOfHistory([[{ key: 'k' }]]));
  for (const [index, clusterId] of ['1f', '2f', '0'].entries()) {
    await repository.addFull(scratch.file('full'), { timeline: index + 1, manifest: { clusterId, memberId: 'a' } });
  }
  expect(knownClusters(await repository.inventory())).toMatchObject({
    recorded: new Set([0x1fn, 0x2fn]),
    memberIds: new Set(['a']),
    newest: 0x2fn,
  });
});

test.for([
  ['a restore of an earlier timeline', '9', '1f', 'b', 'own'],
  ['a restore of other backups', '9', '3f', 'a', 'other'],
  ['a restore of a snapshot file of this cluster', '9', '0', 'a', 'own'],
  ['a restore of any other file', '9', '0', 'b', 'unknown'],
  ['a new cluster beside the receipt of an earlier restore', '8', '1f', 'a', 'other'],
] as const)('a cluster id that is in no timeline: %s', ([, clusterId, sourceClusterId, member, expected]) => {
  const known = { recorded: new Set([0x1fn, 0x2fn]), memberIds: new Set(['a']), newest: 0x2fn };
  expect(whoseData(9n, { clusterId, sourceClusterId, sourceMemberIds: ['c', member] }, known)).toBe(expected);
});
