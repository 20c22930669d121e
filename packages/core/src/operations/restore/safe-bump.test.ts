import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { DeltaEntry, FullEntry, Inventory } from '../../repository/inventory.ts';
import { deltaEntry, fullEntry, inventoryOf as samples } from '../../repository/testing/repository-samples.ts';
import { planSafeBump } from './safe-bump.ts';

const START_MS = Date.UTC(2026, 10, 20);
const HOUR_MS = 3_600_000;
type Seen = readonly [revision: number, timeMs: number];

/** Consecutive deltas; the first has one revision. */
function inventoryOf(...timelines: readonly (readonly Seen[])[]): Inventory {
  return samples(
    [],
    timelines.flatMap((seen, index) =>
      seen.map(([last, lastObservedMs], at) => {
        const first = at === 0 ? last : seen[at - 1]![0] + 1;
        return { timeline: index + 1, first: Math.min(first, last), last, lastObservedMs };
      }),
    ),
  );
}

function withManifest(full: FullEntry, changes: Partial<FullEntry['manifest']>): FullEntry {
  return { ...full, manifest: { ...full.manifest, ...changes } };
}

/** Merges neighbours of the first timeline: `joins[i]` merges a delta with the previous one. */
function merged(inventory: Inventory, joins: readonly boolean[]): Inventory {
  const [timeline] = inventory.timelines;
  const deltas: DeltaEntry[] = [];
  for (const [index, delta] of timeline!.deltas.entries()) {
    const first = joins[index] === true && index > 0 ? deltas.pop()!.first : delta.first;
    deltas.push(deltaEntry({ first, last: delta.last, lastObservedMs: delta.lastObservedMs }));
  }
  return { ...inventory, timelines: [{ ...timeline!, deltas }] };
}

/** The history of a cluster: numbers of revisions, and the time since the previous ones. */
const history = fc.array(
  fc.record({
    revisions: fc.integer({ min: 1, max: 300_000 }),
    ms: fc.oneof(fc.nat(300), fc.nat(20_000)),
  }),
  { minLength: 1, maxLength: 25 },
);

function seenOf(steps: readonly { revisions: number; ms: number }[]): [number, number][] {
  let [revision, timeMs] = [1, START_MS];
  return [
    [revision, timeMs],
    ...steps.map((step): [number, number] => [(revision += step.revisions), (timeMs += step.ms)]),
  ];
}

describe('planSafeBump', () => {
  test.for([
    [1, 1e10],
    [9e9, 1e10],
    [9e9 + 1, 2e10],
    [1e10, 2e10],
    [1e10 + 6_000_050, 2e10],
  ] as const)('goes from %d to %d without the clock', ([highest, revision]) => {
    const expected = { revision, by: revision - 1, highestCaptured: highest, lagMs: 0 };
    // The highest revision may be in an earlier timeline, or in no backup at all.
    expect(planSafeBump(inventoryOf([[highest, START_MS]], [[1, START_MS]]), { revision: 1 })).toMatchObject(expected);
    expect(planSafeBump(undefined, { revision: 1, seen: { revision: highest } })).toMatchObject(expected);
  });

  test('counts the revision of a damaged backup', () => {
    const damaged = [{ key: fullEntry({ revision: 1e10, createdAtMs: START_MS }).key, reason: 'rotten' }];
    expect(planSafeBump({ ...inventoryOf([[10, START_MS]]), damaged }, { revision: 10 }).revision).toBe(2e10);
  });

  test('adds the assumed rate for the time since the last backup and one more minute', () => {
    const inventory = inventoryOf([[20, START_MS]]);
    const bump = planSafeBump(inventory, { revision: 20, nowMs: START_MS + 40_000 });
    expect(bump).toMatchObject({ lagMs: 100_000, revision: 10_010_000_000, by: 10_009_999_980 });
    expect(bump.explanation).toContain('bumped by 10009999980');
    expect(planSafeBump(inventory, { revision: 20, nowMs: 0 })).toMatchObject({ lagMs: 60_000 });
  });

  test('a derived full, or one from a member without a quorum, is no observation of the cluster', () => {
    const seen = inventoryOf([
      [10, START_MS],
      [20, START_MS + 10_000],
    ]);
    const nowMs = START_MS + 6 * HOUR_MS;
    const before = planSafeBump(seen, { revision: 20, nowMs });
    const late = fullEntry({ revision: 20, createdAtMs: nowMs - 1_000 });
    for (const manifest of [
      { cause: 'compact', seenAt: new Date(START_MS + 10_000).toISOString() },
      { cause: 'compact' },
      { stale: true as const },
    ]) {
      const fulls = [withManifest(late, manifest)];
      const inventory = { ...seen, timelines: [{ ...seen.timelines[0]!, fulls }] };
      expect(planSafeBump(inventory, { revision: 20, nowMs }), JSON.stringify(manifest)).toEqual(before);
      // Without its deltas, or with an unreadable manifest, the full snapshot does not count as newer.
      const alone = planSafeBump(
        { ...inventory, timelines: [{ timeline: 1, fulls, deltas: [] }] },
        { revision: 20, nowMs },
      );
      expect(alone.lagMs).toBeGreaterThanOrEqual(before.lagMs);
      const damaged = { ...seen, damaged: [{ key: late.key, reason: 'rotten' }] };
      expect(planSafeBump(damaged, { revision: 20, nowMs })).toEqual(before);
    }
    const inventory = { ...seen, timelines: [{ ...seen.timelines[0]!, fulls: [late] }] };
    expect(planSafeBump(inventory, { revision: 20, nowMs }).lagMs).toBe(61_000);
  });

  test('when only the creation time is known, the observation was before it', () => {
    const nowMs = START_MS + 100 * HOUR_MS;
    for (const cause of ['import', 'foreign', 'compact']) {
      const fulls = [withManifest(fullEntry({ revision: 20, createdAtMs: START_MS }), { cause })];
      const alone = { ...inventoryOf([]), timelines: [{ timeline: 1, fulls, deltas: [] }] };
      const bump = planSafeBump(alone, { revision: 20, nowMs });
      expect(bump).toMatchObject({ lagMs: 124 * HOUR_MS + 60_000, highestCapturedMs: undefined });
      // Deltas are more precise, and a derived full created later does not change that.
      const seen = deltaEntry({ first: 11, last: 20, lastObservedMs: START_MS - HOUR_MS });
      const beside = { ...alone, timelines: [{ timeline: 1, fulls, deltas: [seen] }] };
      expect(planSafeBump(beside, { revision: 20, nowMs }).lagMs).toBe(101 * HOUR_MS + 60_000);
    }
  });

  test('merging deltas never lowers it', () => {
    fc.assert(
      fc.property(
        history,
        fc.array(fc.boolean(), { minLength: 26, maxLength: 26 }),
        fc.nat(10 * HOUR_MS),
        (steps, joins, ms) => {
          const seen = seenOf(steps);
          const inventory = inventoryOf(seen);
          const options = { revision: 1, nowMs: seen.at(-1)![1] + ms };
          const once = merged(inventory, joins);
          const all = merged(
            inventory,
            joins.map(() => true),
          );
          const bumps = [inventory, once, all].map((one) => planSafeBump(one, options).by);
          expect(bumps).toEqual(bumps.toSorted((left, right) => left - right));
        },
      ),
      { numRuns: 300 },
    );
  });

  test('is above anything that a cluster of at most this rate can have reached, and never lower with more lag', () => {
    const seen = fc.array(fc.record({ revisions: fc.nat(100_000), ms: fc.integer({ min: 1000, max: 60_000 }) }), {
      minLength: 2,
      maxLength: 20,
    });
    fc.assert(
      fc.property(seen, fc.nat(10_000_000), fc.double({ min: 0, max: 1, noNaN: true }), (steps, goneOnMs, part) => {
        let [revision, timeMs, highest] = [1, START_MS, 0];
        const points: Seen[] = [[revision, timeMs]];
        for (const step of steps) {
          points.push([(revision += step.revisions), (timeMs += step.ms)]);
          highest = Math.max(highest, (step.revisions * 1000) / step.ms);
        }
        const restored = Math.max(1, Math.floor(revision * part));
        const inventory = inventoryOf(points);
        const bump = planSafeBump(inventory, { revision: restored, nowMs: timeMs + goneOnMs });
        expect(bump.revision).toBeGreaterThan(revision + (highest * goneOnMs) / 1000);
        expect(bump.by).toBe(bump.revision - restored);
        const later = planSafeBump(inventory, { revision: restored, nowMs: timeMs + goneOnMs + 1000 });
        expect(later.revision).toBeGreaterThanOrEqual(bump.revision);
      }),
    );
  });
});
