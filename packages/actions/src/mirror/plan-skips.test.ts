import type { Checkpoint } from '@etcd-ops/etcd-client/mirror-records';
import { expect, test } from 'vitest';
import type { StoredTimeline } from './mirror-context.ts';
import { skipOfDeletions, skipOfRevision, type ReplayRange } from './plan-skips.ts';

/** The mirror is at revision 10 of timeline 1. */
const checkpoint = { source: { timeline: 1 }, revision: 10 } as Checkpoint;

function stored(timeline: number, fulls: number[], ...deltas: [number, number][]): StoredTimeline {
  return {
    timeline,
    fulls: fulls.map((revision) => ({ revision })),
    deltas: deltas.map(([first, last]) => ({ first, last, bytes: 1, key: `${first}` })),
  } as unknown as StoredTimeline;
}

const OLD = stored(1, [5], [6, 20]);
const RANGES = {
  plain: { checkpoint, live: { timeline: 1, revision: 25 }, timelines: [OLD] },
  unknown: { checkpoint, live: undefined, timelines: undefined },
  forked: { checkpoint, live: { timeline: 2, revision: 12 }, timelines: [OLD, stored(2, [8], [9, 11])] },
  forkedLater: { checkpoint, live: undefined, timelines: [OLD, stored(2, [15], [16, 18])] },
  justForked: { checkpoint, live: { timeline: 2, revision: 12 }, timelines: [OLD] },
  forkedWithoutBackups: { checkpoint, live: { timeline: 2, revision: 12 }, timelines: undefined },
  gap: { checkpoint, live: undefined, timelines: [stored(1, [5, 15], [6, 12], [16, 20])] },
  onlyFulls: { checkpoint, live: undefined, timelines: [stored(1, [10, 15])] },
} satisfies Record<string, ReplayRange>;

test.each<[keyof typeof RANGES, number, number]>([
  ['plain', 11, 1],
  ['plain', 25, 1],
  ['unknown', 11, 1],
  ['forked', 9, 2],
  ['forked', 10, 2],
  ['forked', 12, 2],
  ['gap', 17, 1],
])('%s: revision %i is skipped on timeline %i', (range, revision, timeline) => {
  expect(skipOfRevision({ revision }, RANGES[range])).toEqual({ revision, timeline });
});

test.each<[keyof typeof RANGES, number, number | undefined, string]>([
  ['plain', 10, undefined, 'skip-passed'],
  ['plain', 11, 2, 'skip-no-timeline'],
  ['forked', 15, 1, 'skip-forked'],
  ['forkedLater', 12, undefined, 'skip-forked'],
  ['justForked', 12, undefined, 'skip-not-stored'],
  ['forkedWithoutBackups', 12, undefined, 'skip-forked'],
  ['gap', 11, undefined, 'skip-not-replayed'],
  ['gap', 14, undefined, 'skip-not-replayed'],
  ['onlyFulls', 12, undefined, 'skip-not-replayed'],
])('%s: revision %i of timeline %s is refused as %s', (range, revision, timeline, ofMirror) => {
  const refusal = expect.objectContaining({ facts: expect.objectContaining({ ofMirror }) });
  expect(() => skipOfRevision({ revision, timeline }, RANGES[range])).toThrow(refusal);
});

test('deletions are skipped only where the mirror gets every change since its position', () => {
  expect(skipOfDeletions('/a/', 1, RANGES.plain)).toEqual({
    deletionsBelow: '/a/',
    beforeMs: 1,
    upTo: RANGES.plain.live,
  });
  for (const range of [RANGES.forked, RANGES.justForked, RANGES.gap, RANGES.onlyFulls]) {
    expect(() => skipOfDeletions('/a/', 1, range)).toThrow('cannot be skipped');
  }
});
