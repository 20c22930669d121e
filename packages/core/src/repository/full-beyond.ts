import { DeltaCoverage } from './planning/coverage.ts';
import type { FullEntry, Inventory } from './inventory.ts';

export interface FullBeyond {
  /**
   * `covered` means that the deltas hold every revision up to the snapshot. `gap` means that some of those revisions were lost to a
   * compaction.
   */
  kind: 'covered' | 'gap';
  full: FullEntry;
}

/**
 * Finds a full snapshot from which the daemon can resume capturing changes, after it stopped at `revision`. It prefers the newest snapshot
 * that the stored deltas reach without a gap. Otherwise it uses the newest snapshot of all, if that snapshot's compact revision is above
 * `revision`. The revisions between `revision` and the compact revision are then lost.
 */
export function findFullBeyond(
  inventory: Inventory,
  { timeline, revision }: { timeline: number; revision: number },
): FullBeyond | undefined {
  const found = inventory.timelines.find((one) => one.timeline === timeline);
  const reached = new DeltaCoverage(found?.deltas ?? []).reachFrom(revision);
  const beyond = (found?.fulls ?? []).filter((full) => full.revision > revision).toReversed();
  const covered = beyond.find((full) => full.revision <= reached);
  if (covered !== undefined) return { kind: 'covered', full: covered };
  const [newest] = beyond;
  return newest !== undefined && newest.manifest.compactRevision > revision ? { kind: 'gap', full: newest } : undefined;
}
