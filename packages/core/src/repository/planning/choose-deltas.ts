import { firstIndex } from '../../base/first-index.ts';
import type { DeltaEntry } from '../inventory.ts';

/**
 * The cost of one more request, expressed as the number of bytes that could be downloaded in the same time. This cost makes the planner
 * prefer one merged delta to many small ones, unless only a small part of the merged delta is needed.
 */
export const OBJECT_COST_BYTES = 1024 * 1024;

/**
 * Finds the cheapest sequence of deltas from `from` to `to`. The cost grows with the number of objects and of bytes. The deltas may
 * overlap, so the caller must skip changes that it has already read. The choice is deterministic. If two deltas have the same range, the
 * newer delta is chosen, because it was uploaded to replace an unreadable delta.
 * @returns undefined when there is a gap.
 */
export function chooseDeltas(deltas: readonly DeltaEntry[], from: number, to: number): DeltaEntry[] | undefined {
  if (from >= to) return [];
  const useful = latestOfEachRange(deltas.filter(({ first, last }) => last > from && first <= to).toSorted(byLast));
  // The cheapest sequences of deltas found so far. One that reaches further costs more, so they ascend by both end revision and cost.
  const paths: DeltaPath[] = [{ end: from, cost: 0, delta: undefined, before: undefined }];
  for (const delta of useful) {
    // A delta can extend a path if no revision is missing between them. They may overlap.
    const before = firstReaching(paths, delta.first - 1);
    if (before === undefined) continue;
    const path = { end: Math.min(delta.last, to), cost: before.cost + delta.bytes + OBJECT_COST_BYTES, delta, before };
    // Drop the new path if the last one is at least as good in both respects. Otherwise drop those that the new path beats.
    if (paths.at(-1)!.end >= path.end && paths.at(-1)!.cost <= path.cost) continue;
    while (paths.length > 0 && paths.at(-1)!.end <= path.end && paths.at(-1)!.cost >= path.cost) paths.pop();
    paths.push(path);
  }
  const best = paths.at(-1)!;
  return best.end >= to ? deltasOf(best) : undefined;
}

interface DeltaPath {
  /** The last revision that this sequence of deltas reaches without a gap. */
  end: number;
  cost: number;
  /** The last delta of the path, and the path that it extends. Both are undefined for the empty path at the start. */
  delta: DeltaEntry | undefined;
  before: DeltaPath | undefined;
}

/** Returns the cheapest path that reaches `revision`. The paths ascend by end revision and cost, so the first match is the cheapest. */
function firstReaching(paths: readonly DeltaPath[], revision: number): DeltaPath | undefined {
  return paths[firstIndex(paths.length, (index) => paths[index]!.end >= revision)];
}

function deltasOf(path: DeltaPath): DeltaEntry[] {
  const chosen: DeltaEntry[] = [];
  for (let at: DeltaPath | undefined = path; at?.delta !== undefined; at = at.before) chosen.push(at.delta);
  return chosen.toReversed();
}

/**
 * Keeps only the newest of the deltas with the same range. It may replace an unreadable one, which could otherwise win by being smaller.
 */
function latestOfEachRange(sorted: readonly DeltaEntry[]): DeltaEntry[] {
  return sorted.filter(
    ({ first, last }, index) => sorted[index + 1]?.first !== first || sorted[index + 1]!.last !== last,
  );
}

/** Orders deltas by their last revision. If two ranges are equal, the later delta comes last. */
function byLast(left: DeltaEntry, right: DeltaEntry): number {
  return (
    left.last - right.last ||
    left.first - right.first ||
    left.lastObservedMs - right.lastObservedMs ||
    (left.key < right.key ? 1 : -1)
  );
}
