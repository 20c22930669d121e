import { expect, test } from 'vitest';
import type { TimelineRecord } from './repository-records.ts';
import { isNewestTimelineRestored } from './restored-timeline.ts';
import { inventoryOf, type SampleFull } from './testing/repository-samples.ts';

const full = (timeline: number, revision: number, raftIndex?: number, more?: SampleFull['manifest']): SampleFull => ({
  timeline,
  revision,
  manifest: raftIndex === undefined ? {} : { raftIndex, ...more },
});
const from = (timeline: number, revision: number, more?: { isLowerBound: true }) => ({
  origins: [{ timeline, revision, startsAt: revision, ...more }],
});
const ORIGINAL = [full(1, 1, 9), full(1, 500, 620)];
const BUMPED = [...ORIGINAL, full(1, 6_001_000, 5)];
const RESTORED = [...ORIGINAL, full(2, 400, 5, from(1, 400))];

test.for<[string, SampleFull[], boolean]>([
  ['a restore', [...ORIGINAL, full(2, 400, 5)], true],
  ['a restore with a bump', [...BUMPED, full(2, 12_002_000, 5)], true],
  ['a restore of an etcd that came back empty', [...ORIGINAL, full(2, 1, 4), full(2, 6_001_000, 5)], true],
  ['a restore of a state after an earlier restore', [...BUMPED, full(2, 6_001_090, 5)], true],
  ['a second restore of the same revision', [...RESTORED, full(3, 400, 5, from(2, 400))], true],
  ['a second restore with writes before its snapshot', [...RESTORED, full(3, 420, 26, from(2, 400))], true],
  ['a second restore of a slightly earlier revision', [...RESTORED, full(3, 420, 28, from(1, 398))], true],
  ['a second restore with a new cluster ID', [...RESTORED, full(3, 420, 26, { clusterId: 'ab' })], true],
  ['an old disk with changes that followed a restore', [...RESTORED, full(3, 420, 26, from(2, 420))], false],
  ['such a disk without the private key', [...RESTORED, full(3, 420, 26, from(2, 400, { isLowerBound: true }))], false],
  ['another cluster that was never restored', [...RESTORED, full(3, 420, 500, { clusterId: 'ab' })], false],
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

test('the records of the timelines show a second restore of the same revision without the private key', () => {
  const { timelines } = inventoryOf([...ORIGINAL, full(2, 410, 15), full(3, 420, 26)], []);
  const startedAt = (...revisions: number[]) => ({
    timelines: timelines.map((one, index) => ({
      ...one,
      record: { cause: index === 0 ? 'first' : 'fork', startedAtRevision: revisions[index] } as TimelineRecord,
    })),
  });
  expect(isNewestTimelineRestored(startedAt(1, 400, 400))).toBe(true);
  expect(isNewestTimelineRestored(startedAt(1, 400, 415))).toBe(false);
});
