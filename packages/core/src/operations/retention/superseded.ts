import { mergedDeltas } from '../../repository/diverged-deltas.ts';
import type { DeltaEntry } from '../../repository/inventory.ts';

/** An uploader stores a delta soon after its last row, whereas a merge waits until its window has ended. */
const UPLOAD_MS_MAX = 60_000;

/**
 * Returns the keys of the deltas that look like the output of a merge. Only those may supersede smaller deltas, because a merge compares
 * its inputs. Another overlapping delta may come from a cloned host, and deleting the smaller ones would hide that they differ.
 */
export function resultsOfMerges(deltas: readonly DeltaEntry[]): string[] {
  const late = deltas.filter(({ modifiedAtMs, lastObservedMs }) => modifiedAtMs - lastObservedMs > UPLOAD_MS_MAX);
  return [...mergedDeltas(deltas), ...late].map(({ key }) => key);
}

/**
 * Finds deltas whose revisions are all in one larger delta of the same timeline that was captured no earlier, as after a merge. Both have
 * the same rows for a revision, so the smaller one is no longer needed.
 * @param deltas of one timeline, by first, then by last revision.
 * @param mayReplace whether a larger delta may replace others: it should have been stored for a while.
 */
export function supersededDeltas(
  deltas: readonly DeltaEntry[],
  mayReplace: (delta: DeltaEntry) => boolean,
): Set<string> {
  const superseded = new Set<string>();
  // Deltas that begin no later than the current one, without those for which another one reaches farther and is younger.
  let larger: DeltaEntry[] = [];
  for (const delta of byFirstThenFarthest(deltas)) {
    larger = larger.filter(({ last }) => last >= delta.first);
    const isSuperseded = larger.some((one) => supersedes(one, delta));
    if (isSuperseded) superseded.add(delta.key);
    else if (mayReplace(delta)) larger.push(delta);
  }
  return superseded;
}

function supersedes(larger: DeltaEntry, { first, last, lastObservedMs }: DeltaEntry): boolean {
  const isLarger = larger.first < first || larger.last > last;
  return isLarger && larger.first <= first && larger.last >= last && larger.lastObservedMs >= lastObservedMs;
}

function byFirstThenFarthest(deltas: readonly DeltaEntry[]): DeltaEntry[] {
  return deltas.toSorted((left, right) => left.first - right.first || right.last - left.last);
}
