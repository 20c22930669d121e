import { firstIndex } from '../../base/first-index.ts';
import { reachedMsOf, seenMsOf } from '../full-times.ts';
import type { Origin } from '../full-manifest.ts';
import type { DeltaEntry, FullEntry, Inventory, TimelineInventory } from '../inventory.ts';
import { raiseBefore } from '../origins.ts';

/**
 * A full with the deltas that continue it. S is the full's revision, and C its compact revision. All planning follows this rule within one
 * timeline (docs/internals/FORMAT.md, "What is restorable"):
 *
 *     restorable(R)  <=>  some full has C <= R <= S,
 *                         or some full has S < R <= D, where deltas cover every revision of (S, D].
 */
export interface Chain {
  full: FullEntry;
  /** Lowest restorable revision: C, at least 1. */
  from: number;
  /** D: the end of the contiguous deltas above S; S when there are none. */
  to: number;
}

export interface RestorableRange {
  timeline: number;
  from: number;
  to: number;
  /** Time by which `from` had been reached, and last observation of the cluster in the range. Absent when no time is known. */
  fromTimeMs?: number;
  toTimeMs?: number;
}

/** Revisions of a timeline that cannot be restored. */
export interface Gap {
  timeline: number;
  /** The revision before the gap; the gap begins at the next one. */
  after: number;
  /** The revision after the gap; undefined when it has no known end. */
  before: number | undefined;
  /** The highest revision known to exist in the gap: a delta has it, but nothing connects to that delta. */
  capturedTo?: number;
}

/** The revisions that the deltas of one timeline cover, as contiguous runs. */
export class DeltaCoverage {
  readonly runs: { from: number; to: number }[] = [];

  /** `deltas` must be sorted by their first revision. */
  constructor(deltas: readonly Pick<DeltaEntry, 'first' | 'last'>[]) {
    for (const { first, last } of deltas) {
      const run = this.runs.at(-1);
      if (run === undefined || first > run.to + 1) this.runs.push({ from: first, to: last });
      else run.to = Math.max(run.to, last);
    }
  }

  /** The end of the run that contains the revision after `revision`; `revision` itself when no delta contains that one. */
  reachFrom(revision: number): number {
    const run = this.runs[firstIndex(this.runs.length, (index) => this.runs[index]!.to > revision)];
    return run !== undefined && run.from <= revision + 1 ? run.to : revision;
  }
}

/** One chain for each full, in the order of the fulls. */
export function chains(timeline: TimelineInventory): Chain[] {
  const coverage = new DeltaCoverage(timeline.deltas);
  return timeline.fulls.map((full) => ({ full, from: lowestRevision(full), to: coverage.reachFrom(full.revision) }));
}

/** Returns the lowest revision that a full can restore, which is its compaction revision or else 1. */
export function lowestRevision(full: FullEntry): number {
  return Math.max(full.manifest.compactRevision, 1);
}

/** Everything that can be restored, by timeline, as ranges that neither touch nor overlap. */
export function restorableRanges(inventory: Inventory): RestorableRange[] {
  return inventory.timelines.flatMap(rangesOf);
}

/** Returns the restorable revision ranges of one timeline, ascending. */
export function rangesOf(timeline: TimelineInventory): RestorableRange[] {
  const ranges: RestorableRange[] = [];
  for (const { from, to } of chains(timeline).sort((left, right) => left.from - right.from)) {
    const last = ranges.at(-1);
    if (last === undefined || from > last.to + 1) ranges.push({ timeline: timeline.timeline, from, to });
    else last.to = Math.max(last.to, to);
  }
  return withTimes(ranges, timeline);
}

/** A restore that raised the revision within a timeline. */
export interface Raise {
  origin: Origin;
  /** The restorable revision before it. */
  after: number;
  /** The first full of the restored cluster. */
  full: FullEntry;
}

/** Returns the revision bumps that explain jumps between the restorable ranges of a timeline. */
export function raisesOf(
  timeline: TimelineInventory,
  ranges: readonly RestorableRange[] = rangesOf(timeline),
): Raise[] {
  return ranges.slice(1).flatMap(({ from }, index) => {
    const after = ranges[index]!.to;
    const full = timeline.fulls.find((one) => lowestRevision(one) === from)!;
    const origin = raiseBefore(timeline, full, after);
    return origin === undefined ? [] : [{ origin, after, full }];
  });
}

/**
 * The holes between the restorable ranges of a timeline, and after the last one if later deltas connect to nothing. The revisions that a
 * restore has skipped never existed, so they are none. promised.ts decides which holes are losses.
 */
export function holesOf(timeline: TimelineInventory, ranges: readonly RestorableRange[]): Gap[] {
  // For each delta, the highest revision of all deltas up to it: they are sorted by their first revision.
  const reach: number[] = [];
  for (const { last } of timeline.deltas) reach.push(Math.max(last, reach.at(-1) ?? 0));
  const raises = raisesOf(timeline, ranges).filter(({ origin, after }) => origin.revision <= after);
  return ranges.flatMap((range, index): Gap[] => {
    const before = ranges[index + 1]?.from;
    const count = firstIndex(timeline.deltas.length, (at) => timeline.deltas[at]!.first >= (before ?? Infinity));
    const captured = reach[count - 1] ?? 0;
    const isRaised = raises.some(({ after }) => after === range.to);
    if ((before === undefined || isRaised) && captured <= range.to) return [];
    const gap = { timeline: timeline.timeline, after: range.to, before };
    return [captured > range.to ? { ...gap, capturedTo: Math.min(captured, (before ?? Infinity) - 1) } : gap];
  });
}

/** Adds the earliest and the latest known time to each range; ranges must be ascending and separate. */
function withTimes(ranges: readonly RestorableRange[], timeline: TimelineInventory): RestorableRange[] {
  const times = ranges.map(() => ({ fromTimeMs: Infinity, toTimeMs: 0 }));
  const note = (revision: number, reachedMs: number, seenMs = reachedMs): void => {
    const index = firstIndex(ranges.length, (at) => ranges[at]!.to >= revision);
    const found = times[index];
    if (reachedMs <= 0 || found === undefined || ranges[index]!.from > revision) return;
    found.fromTimeMs = Math.min(found.fromTimeMs, reachedMs);
    found.toTimeMs = Math.max(found.toTimeMs, seenMs);
  };
  for (const full of timeline.fulls) note(full.revision, reachedMsOf(full), seenMsOf(full) ?? 0);
  for (const { last, lastObservedMs } of timeline.deltas) note(last, lastObservedMs);
  return ranges.map((range, index) => {
    const { fromTimeMs, toTimeMs } = times[index]!;
    return {
      ...range,
      ...(fromTimeMs === Infinity ? {} : { fromTimeMs }),
      ...(toTimeMs === 0 ? {} : { toTimeMs }),
    };
  });
}

export function canRestore(timeline: TimelineInventory, revision: number): boolean {
  return rangesOf(timeline).some(({ from, to }) => from <= revision && revision <= to);
}
