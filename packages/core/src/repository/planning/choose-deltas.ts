import { firstIndex } from '../../base/first-index.ts';
import type { DeltaEntry } from '../inventory.ts';

/**
 * Cost of one more object, as the number of bytes that could be read in the same time: a request and its latency. A merged delta is used
 * when it saves this much, and not when only a small part of it is needed.
 */
export const OBJECT_COST_BYTES = 1024 * 1024;

/**
 * Finds the cheapest deltas that lead from `from` to `to`, in order: few objects, and few unneeded bytes. They may overlap; the caller
 * skips rows that it already has. The choice is deterministic. Of deltas with equal ranges it takes the later one, which was stored because
 * the earlier one was unreadable.
 * @returns undefined when there is a gap.
 */
export function chooseDeltas(deltas: readonly DeltaEntry[], from: number, to: number): DeltaEntry[] | undefined {
  if (from >= to) return [];
  const useful = latestOfEachRange(deltas.filter(({ first, last }) => last > from && first <= to).toSorted(byLast));
  // Paths that no later one can improve: the farther one reaches, the more it costs. Ends and costs both ascend.
  const paths: DeltaPath[] = [{ end: from, cost: 0, delta: undefined, before: undefined }];
  for (const delta of useful) {
    // The delta may begin anywhere up to the end of the path that it extends.
    const before = firstReaching(paths, delta.first - 1);
    if (before === undefined) continue;
    const path = { end: Math.min(delta.last, to), cost: before.cost + delta.bytes + OBJECT_COST_BYTES, delta, before };
    if (paths.at(-1)!.end >= path.end && paths.at(-1)!.cost <= path.cost) continue;
    while (paths.length > 0 && paths.at(-1)!.end <= path.end && paths.at(-1)!.cost >= path.cost) paths.pop();
    paths.push(path);
  }
  const best = paths.at(-1)!;
  return best.end >= to ? deltasOf(best) : undefined;
}

interface DeltaPath {
  /** Every revision up to here is covered. */
  end: number;
  cost: number;
  delta: DeltaEntry | undefined;
  before: DeltaPath | undefined;
}

/** The cheapest path that reaches `revision`: the first one that does, because costs ascend with ends. */
function firstReaching(paths: readonly DeltaPath[], revision: number): DeltaPath | undefined {
  return paths[firstIndex(paths.length, (index) => paths[index]!.end >= revision)];
}

function deltasOf(path: DeltaPath): DeltaEntry[] {
  const chosen: DeltaEntry[] = [];
  for (let at: DeltaPath | undefined = path; at?.delta !== undefined; at = at.before) chosen.push(at.delta);
  return chosen.toReversed();
}

/** Expects sorted deltas. Needed because an unreadable delta may be smaller, and so cheaper, than its replacement. */
function latestOfEachRange(sorted: readonly DeltaEntry[]): DeltaEntry[] {
  return sorted.filter(
    ({ first, last }, index) => sorted[index + 1]?.first !== first || sorted[index + 1]!.last !== last,
  );
}

/** Puts the later one of two equal ranges last. */
function byLast(left: DeltaEntry, right: DeltaEntry): number {
  return (
    left.last - right.last ||
    left.first - right.first ||
    left.lastObservedMs - right.lastObservedMs ||
    (left.key < right.key ? 1 : -1)
  );
}
