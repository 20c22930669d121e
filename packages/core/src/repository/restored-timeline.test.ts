import { expect, test } from 'vitest';
import { isNewestTimelineRestored } from './restored-timeline.ts';
import { inventoryOf, type SampleFull } from './testing/repository-samples.ts';

const full = (timeline: number, revision: number, raftIndex?: number): SampleFull => ({
  timeline,
  revision,
  manifest: raftIndex === undefined ? {} : { raftIndex },
});
const ORIGINAL = [full(1, 1, 9), full(1, 500, 620)];
const BUMPED = [...ORIGINAL, full(1, 6_001_000, 5)];

test.for<[string, SampleFull[], boolean]>([
  ['a restore', [...ORIGINAL, full(2, 400, 5)], true],
  ['a restore with a bump', [...BUMPED, full(2, 12_002_000, 5)], true],
  ['a restore of an etcd that came back empty', [...ORIGINAL, full(2, 1, 4), full(2, 6_001_000, 5)], true],
  ['a restore of a state after an earlier restore', [...BUMPED, full(2, 6_001_090, 5)], true],
  ['the first timeline', BUMPED, false],
  ['an empty etcd', [...ORIGINAL, full(2, 1, 4)], false],
  ['an empty etcd after a restore', [...ORIGINAL, full(2, 400, 5), full(3, 1, 4)], false],
  ['an old disk', [...ORIGINAL, full(2, 400, 490)], false],
  ['an old disk of a cluster that was once restored', [...BUMPED, full(2, 6_001_090, 110)], false],
  ['a second restore that looks like the old disk of the first', [...BUMPED, full(2, 6_001_002, 7)], false],
  ['a disk that is older than all backups', [full(1, 6_001_500, 600), full(2, 6_001_090, 110)], false],
  ['backups without a raft index', [full(1, 1), full(2, 400, 5)], false],
])('%s', ([, fulls, isRestored]) => {
  expect(isNewestTimelineRestored(inventoryOf(fulls, []))).toBe(isRestored);
});
