// What the names of overlapping deltas allow. Restores, merges, retention, copies and exports all decide by this file.
//
// - A merged delta ends with the revision and the time of its last input. Only such a delta replaces others, because a merge compares rows.
// - Other deltas that share a revision are rivals. They may be of two histories, which only a reader with the key can tell
//   (diverged-deltas.ts). So nothing replaces a rival, and rivals are kept and copied together.
//
// The dates of the store decide nothing, because a tool that moves the objects renews them.
import { DeltaCoverage } from './coverage.ts';
import type { DeltaEntry } from '../inventory.ts';

/** Two deltas that share revisions. */
export type Overlap = readonly [DeltaEntry, DeltaEntry];

/** Returns the pairs of a span whose rows have to be compared. If all pairs agree, all deltas do. */
export function findOverlaps(deltas: readonly DeltaEntry[], { from, to }: { from: number; to: number }): Overlap[] {
  const sorted = deltas.toSorted((left, right) => left.first - right.first || left.last - right.last);
  const { merged, others } = splitMerged(sorted);
  const inputs = new DeltaCoverage(others);
  // A merged delta has the rows of its inputs, so it needs no comparison while they are all there.
  const compared = sorted.filter((delta) => !merged.has(delta) || inputs.reachFrom(delta.first - 1) < delta.last);
  return pairsOf(compared.filter(({ first, last }) => last >= from && first <= to));
}

/** Returns the rivals among the deltas of one timeline, which must be in the order of an inventory. */
export function findRivals(deltas: readonly DeltaEntry[]): Overlap[] {
  return pairsOf(splitMerged(deltas).others);
}

/** Returns the rivals that share the revision of a full. They belong to its chain, because the deltas after it may continue either. */
export function rivalsAt(rivals: readonly Overlap[], revision: number): DeltaEntry[] {
  return rivals.filter((pair) => pair.every(({ first, last }) => first <= revision && revision <= last)).flat();
}

/**
 * Returns the keys of the deltas that a merged one replaces.
 * @param deltas of one timeline, in the order of an inventory.
 * @param mayReplace whether a merged delta is trusted enough.
 */
export function supersededDeltas(
  deltas: readonly DeltaEntry[],
  mayReplace: (delta: DeltaEntry) => boolean,
): Set<string> {
  const { merged, others } = splitMerged(deltas);
  const rivals = new Set(pairsOf(others).flat());
  const superseded = new Set<string>();
  let larger: DeltaEntry[] = [];
  for (const delta of deltas.toSorted((left, right) => left.first - right.first || right.last - left.last)) {
    larger = larger.filter(({ last }) => last >= delta.first);
    if (!rivals.has(delta) && larger.some((one) => contains(one, delta))) superseded.add(delta.key);
    else if (merged.has(delta) && mayReplace(delta)) larger.push(delta);
  }
  return superseded;
}

/** Returns whether a delta has all revisions of a smaller one, and was captured no earlier. */
export function contains(larger: DeltaEntry, { first, last, lastObservedMs }: DeltaEntry): boolean {
  const isLarger = larger.first < first || larger.last > last;
  return isLarger && larger.first <= first && larger.last >= last && larger.lastObservedMs >= lastObservedMs;
}

/** Maps each merged delta to its smallest last input, without which it is not recognised. */
export function lastInputs(sorted: readonly DeltaEntry[]): Map<DeltaEntry, DeltaEntry> {
  const byEnd = Map.groupBy(sorted, ({ last, lastObservedMs }) => `${last} ${lastObservedMs}`);
  return new Map(
    [...byEnd.values()].flatMap((group) => group.slice(0, -1).map((delta) => [delta, group.at(-1)!] as const)),
  );
}

function splitMerged(sorted: readonly DeltaEntry[]): { merged: Map<DeltaEntry, DeltaEntry>; others: DeltaEntry[] } {
  const merged = lastInputs(sorted);
  return { merged, others: sorted.filter((delta) => !merged.has(delta)) };
}

/** Pairs each delta with the earlier one that reaches farthest into it. */
function pairsOf(sorted: readonly DeltaEntry[]): Overlap[] {
  const overlaps: Overlap[] = [];
  let farthest: DeltaEntry | undefined;
  for (const delta of sorted) {
    if (farthest !== undefined && delta.first <= farthest.last) overlaps.push([farthest, delta]);
    if (farthest === undefined || delta.last > farthest.last) farthest = delta;
  }
  return overlaps;
}
