// The rules for overlapping deltas, based only on their names. Restores, merges, retention, copies and exports all follow these rules.
//
// - A merged delta's name has the same last revision and time as the last of the small deltas that it was made from. Only a merged delta
//   may replace other deltas, because the merge has checked that their contents agree.
// - Any other deltas that share a revision are called rivals. They may belong to diverged histories, which can be detected only with the
//   decryption key (split-histories.ts). So a rival is never replaced, and rivals are kept and copied together.
//
// Modification times in the store are ignored, because they change when a tool moves the objects.
import { DeltaCoverage } from './coverage.ts';
import type { DeltaEntry } from '../inventory.ts';

/** Two deltas that share revisions. */
export type Overlap = readonly [DeltaEntry, DeltaEntry];

/** Returns the pairs of overlapping deltas to compare in a revision range. If every pair matches, all the deltas are consistent. */
export function findOverlaps(deltas: readonly DeltaEntry[], { from, to }: { from: number; to: number }): Overlap[] {
  const sorted = deltas.toSorted((left, right) => left.first - right.first || left.last - right.last);
  const repeated = repeatedDeltas(sorted);
  return pairsOf(sorted.filter((delta) => !repeated.has(delta) && delta.last >= from && delta.first <= to));
}

/** Maps each merged delta whose inputs all exist to its last input. It has the same changes as they do, so it need not be compared. */
export function repeatedDeltas(sorted: readonly DeltaEntry[]): Map<DeltaEntry, DeltaEntry> {
  const { merged, others } = splitMerged(sorted);
  const inputs = new DeltaCoverage(others);
  return new Map([...merged].filter(([{ first, last }]) => inputs.reachFrom(first - 1) >= last));
}

/** Returns the pairs of rival deltas in one timeline. The deltas must be sorted as in an inventory. */
export function findRivals(deltas: readonly DeltaEntry[]): Overlap[] {
  return pairsOf(splitMerged(deltas).others);
}

/** Returns the rival deltas at a full snapshot's revision. Later deltas may continue any of them, so a restore needs them all. */
export function rivalsAt(rivals: readonly Overlap[], revision: number): DeltaEntry[] {
  return rivals.filter((pair) => pair.every(({ first, last }) => first <= revision && revision <= last)).flat();
}

/**
 * Returns the keys of the deltas that a merged delta replaces.
 * @param deltas The deltas of one timeline, sorted as in an inventory.
 * @param mayReplace Returns whether a merged delta is reliable enough to replace its inputs.
 */
export function supersededDeltas(
  deltas: readonly DeltaEntry[],
  mayReplace: (delta: DeltaEntry) => boolean,
): Set<string> {
  const { merged, others } = splitMerged(deltas);
  const rivals = new Set(pairsOf(others).flat());
  const superseded = new Set<string>();
  // The merged deltas seen so far that may replace others. The sort puts each before the deltas that it contains.
  let replacing: DeltaEntry[] = [];
  for (const delta of deltas.toSorted((left, right) => left.first - right.first || right.last - left.last)) {
    replacing = replacing.filter(({ last }) => last >= delta.first);
    if (!rivals.has(delta) && replacing.some((one) => contains(one, delta))) superseded.add(delta.key);
    else if (merged.has(delta) && mayReplace(delta)) replacing.push(delta);
  }
  return superseded;
}

/** Returns whether `larger` contains all revisions of a smaller delta, and was captured at the same time or later. */
export function contains(larger: DeltaEntry, { first, last, lastObservedMs }: DeltaEntry): boolean {
  const isLarger = larger.first < first || larger.last > last;
  return isLarger && larger.first <= first && larger.last >= last && larger.lastObservedMs >= lastObservedMs;
}

/**
 * Maps each merged delta to the last of the small deltas that it was made from. That small delta is recognised as the smallest delta that
 * ends at the same point. If it no longer exists, the merged delta is treated as an ordinary delta.
 */
export function lastInputs(sorted: readonly DeltaEntry[]): Map<DeltaEntry, DeltaEntry> {
  const byEnd = Map.groupBy(sorted, ({ last, lastObservedMs }) => `${last} ${lastObservedMs}`);
  return new Map(
    // Within a group, the deltas are sorted by their first revision, so the smallest is last.
    [...byEnd.values()].flatMap((group) => group.slice(0, -1).map((delta) => [delta, group.at(-1)!] as const)),
  );
}

function splitMerged(sorted: readonly DeltaEntry[]): { merged: Map<DeltaEntry, DeltaEntry>; others: DeltaEntry[] } {
  const merged = lastInputs(sorted);
  return { merged, others: sorted.filter((delta) => !merged.has(delta)) };
}

/** Pairs each delta with the earlier delta that reaches furthest into its revision range. */
function pairsOf(sorted: readonly DeltaEntry[]): Overlap[] {
  const overlaps: Overlap[] = [];
  let farthest: DeltaEntry | undefined;
  for (const delta of sorted) {
    if (farthest !== undefined && delta.first <= farthest.last) overlaps.push([farthest, delta]);
    if (farthest === undefined || delta.last > farthest.last) farthest = delta;
  }
  return overlaps;
}
