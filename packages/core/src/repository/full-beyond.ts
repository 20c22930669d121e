import { DeltaCoverage } from './planning/coverage.ts';
import type { FullEntry, Inventory } from './inventory.ts';

export interface FullBeyond {
  /** `covered`: deltas hold every revision in between; `gap`: a compaction removed some of them. */
  kind: 'covered' | 'gap';
  full: FullEntry;
}

/**
 * Finds a later full snapshot from which capture can resume after it stopped at `revision`. The first choice is the newest snapshot up to
 * which the deltas have no gap. The second choice is the newest snapshot, provided that its compact revision is above `revision`. In that
 * case the revisions in between are lost.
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
