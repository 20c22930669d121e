import { firstIndex } from '../../base/first-index.ts';
import { reachedMsOf, seenMsOf } from '../full-times.ts';
import type { Origin } from '../full-manifest.ts';
import type { DeltaEntry, FullEntry, Inventory, TimelineInventory } from '../inventory.ts';
import { raiseBefore } from '../origins.ts';

/**
 * S is a full snapshot's last revision, and C is its compact revision. Within one timeline, all planning decides by this rule whether a
 * revision R is restorable (docs/internals/FORMAT.md, "What is restorable"):
 *
 *     restorable(R)  <=>  some full snapshot has C <= R <= S,
 *                         or some full snapshot has S < R <= D, where deltas cover every revision of (S, D].
 */
export interface Chain {
  full: FullEntry;
  /** The lowest restorable revision, which is C, or 1 if etcd was never compacted. */
  from: number;
  /** The highest restorable revision: the end of the contiguous deltas after the snapshot, or S if no delta follows. */
  to: number;
}

export interface RestorableRange {
  timeline: number;
  from: number;
  to: number;
  /**
   * `fromTimeMs` is a time by which the cluster had reached `from`. `toTimeMs` is the latest time at which the cluster was observed in
   * the range. An unknown time is absent.
   */
  fromTimeMs?: number;
  toTimeMs?: number;
}

/** A range of revisions that cannot be restored, within one timeline. */
export interface Gap {
  timeline: number;
  /** The revision before the gap; the gap begins at the next one. */
  after: number;
  /** The revision after the gap; undefined when it has no known end. */
  before: number | undefined;
  /**
   * The highest revision in the gap that is known to have been captured. A delta contains it, but cannot be restored, because revisions are
   * missing between that delta and the previous full snapshot.
   */
  capturedTo?: number;
}

/** The revisions that the deltas of one timeline cover, as contiguous ranges. */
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

  /** Returns the last revision that contiguous deltas reach after `revision`, or `revision` itself if no delta has the next revision. */
  reachFrom(revision: number): number {
    // The first range that ends after `revision`.
    const run = this.runs[firstIndex(this.runs.length, (index) => this.runs[index]!.to > revision)];
    return run !== undefined && run.from <= revision + 1 ? run.to : revision;
  }
}

/** Returns the range of revisions that can be restored from each chain, in the order of the snapshots. */
export function chains(timeline: TimelineInventory): Chain[] {
  const coverage = new DeltaCoverage(timeline.deltas);
  return timeline.fulls.map((full) => ({ full, from: lowestRevision(full), to: coverage.reachFrom(full.revision) }));
}

/** Returns the lowest revision that a full snapshot can restore, which is its compact revision or else 1. */
export function lowestRevision(full: FullEntry): number {
  return Math.max(full.manifest.compactRevision, 1);
}

/** Returns all restorable revisions of each timeline, as ranges that neither touch nor overlap. */
export function restorableRanges(inventory: Inventory): RestorableRange[] {
  return inventory.timelines.flatMap(rangesOf);
}

/** Returns the restorable revision ranges of one timeline, in ascending order. */
export function rangesOf(timeline: TimelineInventory): RestorableRange[] {
  const ranges: RestorableRange[] = [];
  for (const { from, to } of chains(timeline).sort((left, right) => left.from - right.from)) {
    const last = ranges.at(-1);
    if (last === undefined || from > last.to + 1) ranges.push({ timeline: timeline.timeline, from, to });
    else last.to = Math.max(last.to, to);
  }
  return withTimes(ranges, timeline);
}

/** A restore that bumped the revision, so that the backups continued in the same timeline. */
export interface Raise {
  origin: Origin;
  /** The last restorable revision before the bump. */
  after: number;
  /** The first full snapshot of the restored cluster. */
  full: FullEntry;
}

/** Finds the restores that bumped the revision, and so explain jumps between the restorable ranges of one timeline. */
export function raisesOf(
  timeline: TimelineInventory,
  ranges: readonly RestorableRange[] = rangesOf(timeline),
): Raise[] {
  return ranges.slice(1).flatMap(({ from }, index) => {
    const after = ranges[index]!.to;
    // A range always begins at the lowest revision of some full snapshot.
    const full = timeline.fulls.find((one) => lowestRevision(one) === from)!;
    const origin = raiseBefore(timeline, full, after);
    return origin === undefined ? [] : [{ origin, after, full }];
  });
}

/**
 * Returns the holes in a timeline, which are the revisions between its restorable ranges. The final range is also followed by a hole if
 * there are later deltas that continue no full snapshot. Revisions that a revision bump skipped never existed, so they are not a hole.
 * promised.ts decides which holes are reported as gaps.
 */
export function holesOf(timeline: TimelineInventory, ranges: readonly RestorableRange[]): Gap[] {
  // For each delta, the highest revision in that delta or any earlier one. The deltas are sorted by their first revision.
  const reach: number[] = [];
  for (const { last } of timeline.deltas) reach.push(Math.max(last, reach.at(-1) ?? 0));
  // A bump explains a jump only if the restored revision is not beyond the range before it. Otherwise revisions are missing too.
  const raises = raisesOf(timeline, ranges).filter(({ origin, after }) => origin.revision <= after);
  return ranges.flatMap((range, index): Gap[] => {
    const before = ranges[index + 1]?.from;
    // Find the highest revision in the deltas that begin before the next range.
    const deltasBefore = firstIndex(timeline.deltas.length, (at) => timeline.deltas[at]!.first >= (before ?? Infinity));
    const highestCaptured = reach[deltasBefore - 1] ?? 0;
    const isRaised = raises.some(({ after }) => after === range.to);
    // The end of the timeline, or a bump, is a hole only if deltas were captured beyond the range.
    if ((before === undefined || isRaised) && highestCaptured <= range.to) return [];
    const gap = { timeline: timeline.timeline, after: range.to, before };
    return [
      highestCaptured > range.to ? { ...gap, capturedTo: Math.min(highestCaptured, (before ?? Infinity) - 1) } : gap,
    ];
  });
}

/** Adds the earliest and the latest known time to each range; ranges must be ascending and separate. */
function withTimes(ranges: readonly RestorableRange[], timeline: TimelineInventory): RestorableRange[] {
  const times = ranges.map(() => ({ fromTimeMs: Infinity, toTimeMs: 0 }));
  const widenTimes = (revision: number, reachedMs: number, seenMs = reachedMs): void => {
    const index = firstIndex(ranges.length, (at) => ranges[at]!.to >= revision);
    const rangeTimes = times[index];
    // Skip an unknown time (0), and a revision that is in no range.
    if (reachedMs <= 0 || rangeTimes === undefined || ranges[index]!.from > revision) return;
    rangeTimes.fromTimeMs = Math.min(rangeTimes.fromTimeMs, reachedMs);
    rangeTimes.toTimeMs = Math.max(rangeTimes.toTimeMs, seenMs);
  };
  for (const full of timeline.fulls) widenTimes(full.revision, reachedMsOf(full), seenMsOf(full) ?? 0);
  for (const { last, lastObservedMs } of timeline.deltas) widenTimes(last, lastObservedMs);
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
