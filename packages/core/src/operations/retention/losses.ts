import { restorableRanges, type RestorableRange } from '../../repository/planning/coverage.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { without } from '../../repository/planning/plan-restore.ts';
import { firstEndingFrom, subtract, type Span } from '../../repository/planning/spans.ts';
import type { RetentionDecision } from './retention-decision.ts';

export interface RetentionLosses {
  /** The revision ranges that can be restored before the deletions but not after them, with their times where known. */
  lost: RestorableRange[];
  /** The revision ranges that can still be restored after the deletions. */
  left: RestorableRange[];
}

/** Computes which revisions cannot be restored any more once these objects are deleted. This function has no side effects. */
export function lossesOf(inventory: Inventory, removed: readonly RetentionDecision[]): RetentionLosses {
  const before = restorableRanges(inventory);
  if (removed.length === 0) return { lost: [], left: before };
  const left = restorableRanges(without(inventory, new Set(removed.flatMap(({ keys }) => keys))));
  return { lost: withTimes(subtract(before, left), inventory), left };
}

/** Adds the earliest and the latest known time to each range of revisions. The ranges must be sorted by timeline and then by revision. */
function withTimes(spans: readonly Span[], inventory: Inventory): RestorableRange[] {
  const byTimeline = Map.groupBy(spans, ({ timeline }) => timeline);
  return inventory.timelines.flatMap(({ timeline, fulls, deltas }) => {
    const ownSpans = byTimeline.get(timeline) ?? [];
    const ranges: RestorableRange[] = ownSpans.map((span) => ({ ...span }));
    const widenTimes = (revision: number, timeMs: number): void => {
      const range = ranges[firstEndingFrom(ownSpans, revision)];
      // Skip a revision that is in none of the ranges, and an unknown time (0).
      if (range === undefined || range.from > revision || timeMs === 0) return;
      range.fromTimeMs = Math.min(range.fromTimeMs ?? Infinity, timeMs);
      range.toTimeMs = Math.max(range.toTimeMs ?? 0, timeMs);
    };
    for (const full of fulls) widenTimes(full.revision, reachedMsOf(full));
    for (const { last, lastObservedMs } of deltas) widenTimes(last, lastObservedMs);
    return ranges;
  });
}
