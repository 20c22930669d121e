import type { FullEntry } from './inventory.ts';

/**
 * Finds the full snapshots whose revisions are all contained in a later snapshot. They are useful only if that later snapshot is damaged.
 * @param fulls The snapshots of one timeline, sorted as in an inventory.
 */
export function supersededFulls(fulls: readonly FullEntry[]): ReadonlySet<FullEntry> {
  const superseded = new Set<FullEntry>();
  let oldest = Infinity;
  for (const full of fulls.toReversed()) {
    const { compactRevision, stale } = full.manifest;
    if (compactRevision >= oldest) superseded.add(full);
    // A snapshot that was taken from a member without a quorum is never treated as a replacement for an earlier snapshot.
    if (stale !== true) oldest = Math.min(oldest, compactRevision);
  }
  return superseded;
}
