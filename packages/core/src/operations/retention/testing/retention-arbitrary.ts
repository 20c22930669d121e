import fc from 'fast-check';
import type { FullManifest } from '../../../repository/full-manifest.ts';
import type { Inventory, LeaseEntry } from '../../../repository/inventory.ts';
import { leaseObjectKey } from '../../../repository/keys/object-key.ts';
import {
  deltaEntry,
  inventoryOf,
  type SampleDeltaName,
  type SampleFull,
} from '../../../repository/testing/repository-samples.ts';
import { CALENDAR_PERIODS, type RetentionPolicy, type RetentionRule } from '../policy.ts';
import type { RetentionOptions } from '../retention-options.ts';

/** Random realistic repositories, with policies for them. For tests. */
export const NOW_MS = Date.parse('2026-11-20T11:17:43.210Z');
const HOUR_MS = 3_600_000;
const REVISIONS_MAX = 40;

/** Time between two revisions: from minutes, which puts all into one hour, to days. */
const paceMs = fc.constantFrom(60_000, HOUR_MS / 2, 5 * HOUR_MS, 24 * HOUR_MS, 200 * HOUR_MS);
/** Mostly correct; otherwise a clock that is off by hours or a year. */
const wrongClocks = fc.oneof(
  { weight: 8, arbitrary: fc.constant(0) },
  { weight: 1, arbitrary: fc.integer({ min: -6, max: 6 }).map((hours) => hours * HOUR_MS) },
  { weight: 1, arbitrary: fc.constantFrom(-40 * 24 * HOUR_MS, 365 * 24 * HOUR_MS) },
);

interface Life {
  fulls: SampleFull[];
  deltas: SampleDeltaName[];
}

function productSeen(seenMs: number): Partial<FullManifest> {
  return { cause: 'compact', seenAt: new Date(seenMs).toISOString() };
}

function timelineOf(
  timeline: number,
  { endMs, stepMs, skewMs }: { endMs: number; stepMs: number; skewMs: fc.Arbitrary<number> },
): fc.Arbitrary<Life> {
  // Revision REVISIONS_MAX was made at `endMs`.
  const timeOf = (revision: number): number => Math.max(1_000_000_000_000, endMs - (REVISIONS_MAX - revision) * stepMs);
  const full = fc
    .record({
      revision: fc.integer({ min: 1, max: REVISIONS_MAX }),
      compactPart: fc.double({ min: 0, max: 1, noNaN: true }),
      never: fc.boolean(),
      lateMs: fc.nat(3 * 60_000),
      interim: fc.constantFrom(false, false, false, true),
      skewMs,
      /** Time between its last observation and its creation from other objects; mostly it was not made from others. */
      madeMs: fc.option(fc.nat(5 * 86_400_000), { freq: 3, nil: undefined }),
    })
    .map(({ revision, compactPart, never, lateMs, skewMs: skew, madeMs, interim }): SampleFull => ({
      timeline,
      revision,
      compact: never ? -1 : Math.round(revision * compactPart),
      createdAtMs: timeOf(revision) + lateMs + skew + (madeMs ?? 0),
      ...(madeMs === undefined
        ? {}
        : { manifest: { ...productSeen(timeOf(revision) + lateMs + skew), ...(interim && { interim }) } }),
    }));
  const run = fc.record({
    length: fc.integer({ min: 1, max: 6 }),
    back: fc.nat(2),
    lost: fc.nat(6),
    time: fc.oneof({ weight: 9, arbitrary: skewMs }, { weight: 1, arbitrary: fc.constant(undefined) }),
    young: fc.nat(5),
    /** How many of the previous deltas a merged one contains. */
    joins: fc.nat(4),
  });
  return fc
    .record({
      fulls: fc.array(full, { maxLength: 7 }),
      start: fc.integer({ min: 1, max: 25 }),
      runs: fc.array(run, { maxLength: 10 }),
    })
    .map(({ fulls, start, runs }) => {
      const deltas: SampleDeltaName[] = [];
      let next = start;
      for (const { length, back, lost, time, young, joins } of runs) {
        const first = Math.max(1, next - back);
        const last = next + length - 1;
        const lastObservedMs = time === undefined ? 0 : timeOf(last) + time;
        const modifiedAtMs = young === 0 ? NOW_MS - 1_000 : 0;
        if (lost > 0) deltas.push({ timeline, first, last, lastObservedMs, modifiedAtMs });
        const from = deltas.at(-1 - joins);
        if (joins > 0 && from !== undefined && from.first < first) {
          deltas.push({ timeline, first: from.first, last, lastObservedMs, modifiedAtMs });
        }
        next += length;
      }
      return { fulls, deltas };
    });
}

/** Up to three timelines, consecutive or concurrent; the newest object is before, at or after the current time. */
export const retentionHistory = historyWith(wrongClocks);
/** The same with correct clocks. */
export const retentionHistoryOnTime = historyWith(fc.constant(0));

function historyWith(skewMs: fc.Arbitrary<number>): fc.Arbitrary<Inventory> {
  return fc
    .record({
      stepMs: paceMs,
      endBackMs: fc.constantFrom(0, 60_000, HOUR_MS, 90 * HOUR_MS, -2 * HOUR_MS),
      more: fc.nat(2),
    })
    .chain(({ stepMs, endBackMs, more }) =>
      fc.record({
        lives: fc.tuple(
          ...Array.from({ length: more + 1 }, (_, index) =>
            timelineOf(index + 1, { endMs: NOW_MS - endBackMs - (more - index) * stepMs * 10, stepMs, skewMs }),
          ),
        ),
        recorded: fc.boolean(),
        stepMs: fc.constant(stepMs),
        endBackMs: fc.constant(endBackMs),
      }),
    )
    .map(({ lives, recorded, stepMs, endBackMs }) => {
      const deltas = lives.flatMap((life) => life.deltas);
      const inventory = inventoryOf(
        lives.flatMap((life) => life.fulls),
        deltas,
      );
      // inventoryOf derives what a name does not contain.
      const young = new Set(
        deltas.filter(({ modifiedAtMs }) => modifiedAtMs !== 0).map((delta) => deltaEntry(delta).key),
      );
      for (const timeline of inventory.timelines) {
        for (const delta of timeline.deltas) delta.modifiedAtMs = young.has(delta.key) ? NOW_MS - 1_000 : 0;
        if (!recorded) continue;
        const back = lives.length - timeline.timeline;
        timeline.record = {
          version: 1,
          kind: 'timeline',
          timeline: timeline.timeline,
          clusterId: 'cdf818194e3a8c32',
          startedAtRevision: 0,
          cause: timeline.timeline === 1 ? 'first' : 'fork',
          startedAt: new Date(NOW_MS - endBackMs - back * stepMs * 10 - 30 * stepMs).toISOString(),
        };
      }
      return inventory;
    });
}

export function leaseEntry(timeline: number, revision: number, modifiedAtMs = 0): LeaseEntry {
  const facts = { timeline, revision, observedMs: NOW_MS };
  return { ...facts, key: leaseObjectKey({ ...facts, cluster: 'prod', tag: '00000000' }), bytes: 1, modifiedAtMs };
}

const rule: fc.Arbitrary<RetentionRule> = fc.oneof(
  fc.integer({ min: 1, max: 6 }).map((count): RetentionRule => ({ kind: 'last', count })),
  fc
    .record({ period: fc.constantFrom(...CALENDAR_PERIODS), count: fc.integer({ min: 1, max: 5 }) })
    .map((each): RetentionRule => ({ kind: 'each', ...each })),
  fc.integer({ min: 1, max: 900 }).map((hours): RetentionRule => ({ kind: 'within', durationMs: hours * HOUR_MS })),
  fc.constant<RetentionRule>({ kind: 'exponential' }),
);

export const retentionPolicy: fc.Arbitrary<RetentionPolicy> = fc.record({
  rules: fc.array(rule, { minLength: 1, maxLength: 3 }),
  deltaRetention: fc.constantFrom('with-base', 'newest-chain'),
  windowMs: fc.constantFrom(0, HOUR_MS, 30 * HOUR_MS, 21 * 24 * HOUR_MS, 400 * 24 * HOUR_MS),
  timeZone: fc.constant('UTC'),
});

/** Generates pins, verification records and locks as indexes. The generated history determines which objects they refer to. */
export const retentionProtections = fc.record({
  proven: fc.array(fc.nat(12), { maxLength: 2 }),
  pins: fc.array(fc.record({ full: fc.nat(12), above: fc.integer({ min: -4, max: 8 }), isFullGone: fc.boolean() }), {
    maxLength: 3,
  }),
  locked: fc.array(fc.nat(20), { maxLength: 3 }),
});

/** Resolves the indexes in this history. A pin may name a revision that cannot be restored. */
export function protectionOptions(
  inventory: Inventory,
  protections: typeof retentionProtections extends fc.Arbitrary<infer T> ? T : never,
): RetentionOptions {
  const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
  const all = [...fulls, ...inventory.timelines.flatMap(({ deltas }) => deltas)];
  const locked = protections.locked.flatMap((index) => (all[index] === undefined ? [] : [all[index].key]));
  return {
    nowMs: NOW_MS,
    orphanGraceMs: HOUR_MS,
    proven: [{ key: 'gone', revision: 1 }, ...protections.proven.flatMap((index) => fulls[index] ?? [])].map(
      ({ key, revision }) => ({ record: { full: key }, provenTo: revision + 3 }),
    ),
    pins: protections.pins.flatMap(({ full, above, isFullGone }) => {
      const found = fulls[full % fulls.length];
      if (found === undefined) return [];
      return [{ timeline: found.timeline, revision: found.revision + above, full: isFullGone ? 'gone' : found.key }];
    }),
    locked: new Map(locked.map((key) => [key, 'locked'])),
  };
}
