import { expect, test } from 'vitest';
import { gaps } from './promised.ts';
import type { Origin } from '../full-manifest.ts';
import { lineageOf, timelineLeftOut } from './lineage.ts';
import { planRestore } from './plan-restore.ts';
import { inventoryOf, minute, type SampleFull } from '../testing/repository-samples.ts';

const FIRST = [{ first: 11, last: 35 }];

/** Returns the first full snapshot after a jump to a revision. Without origins, it looks like one from an earlier version. */
function after(startsAt: number, origins?: Origin[], timeline = 1): SampleFull {
  return {
    timeline,
    revision: startsAt + 3,
    compact: startsAt,
    createdAtMs: minute(100),
    manifest: origins ? { origins } : {},
  };
}

test.each<[string, SampleFull, boolean]>([
  ['a recorded restore', after(1_035, [{ timeline: 1, revision: 35, startsAt: 1_035 }]), false],
  ['a recorded restore of an earlier revision', after(1_035, [{ timeline: 1, revision: 20, startsAt: 1_035 }]), false],
  ['a restore of more than was captured', after(6_001_000, [{ timeline: 1, revision: 50, startsAt: 6_001_000 }]), true],
  ['a compaction that only looks like a bump', after(6_001_000, []), true],
  ['a safe bump under an earlier version', after(6_001_000), false],
  ['a round bump under an earlier version', after(1_000_000_035), false],
  ['a round bump of more than was captured, under an earlier version', after(1_000_000_050), true],
  ['an outage under an earlier version', after(2_000), true],
])('the revisions before %s', (_, full, isGap) => {
  expect(gaps(inventoryOf([{ revision: 10 }, full], FIRST))).toHaveLength(Number(isGap));
});

test('a missing delta before a restore stays a gap', () => {
  const inventory = inventoryOf(
    [{ revision: 10 }, after(6_001_000)],
    [
      { first: 11, last: 20 },
      { first: 30, last: 35 },
    ],
  );
  expect(gaps(inventory)).toMatchObject([{ after: 20, capturedTo: 35 }]);
});

test('a revision that a restore skipped is said to have never existed', () => {
  const inventory = inventoryOf([{ revision: 10 }, after(6_001_000)], FIRST);
  expect(() => planRestore(inventory, { kind: 'revision', revision: 99 })).toThrow(/never existed/);
});

test('a lineage leads through several restores, each up to the revision that was restored', () => {
  const fulls = (revision: number): SampleFull[] => [
    { revision: 10 },
    after(1_000, [{ timeline: 1, revision: 30, startsAt: 1_000 }], 2),
    after(2_000, [{ timeline: 2, revision, startsAt: 2_000 }], 3),
  ];
  const stretches = (revision: number): string[] =>
    lineageOf(inventoryOf(fulls(revision), FIRST)).stretches.map(
      (one) => `${one.timeline.timeline}: ${one.after}-${one.to}`,
    );
  expect(stretches(1_003)).toEqual(['1: 0-30', '2: 30-1003', '3: 1003-Infinity']);
  expect(stretches(20)).toEqual(['1: 0-20', '3: 20-Infinity']);
  const inventory = inventoryOf(fulls(1_003), FIRST);
  expect(timelineLeftOut(lineageOf(inventory))).toBe(1);
  expect(planRestore(inventory, { kind: 'revision', revision: 25, timeline: 3 })).toMatchObject({
    timeline: 1,
    revision: 25,
  });
  expect(() => planRestore(inventory, { kind: 'revision', revision: 33, timeline: 3 })).toThrow(/cannot be restored/);
});

test('a lineage ends where retention has removed the restored state', () => {
  const fulls = [{ revision: 35, compact: 33 }, after(1_000, [{ timeline: 1, revision: 30, startsAt: 1_000 }], 2)];
  expect(lineageOf(inventoryOf(fulls, [])).stretches).toMatchObject([{ after: 0 }]);
});
