import type { FullManifest } from './full-manifest.ts';

/**
 * The values of a manifest's `cause` for snapshots that may not come directly from a member. `compact` snapshots are derived from other
 * backups. `import` and `foreign` snapshots come from another tool, which does not mark its derived snapshots. `foreign` means that only
 * the snapshot's name is known.
 */
const PRODUCTS: ReadonlySet<string> = new Set(['compact', 'import', 'foreign']);

/**
 * Returns whether a full snapshot came directly from a member, and so is independent evidence of the cluster's state. A snapshot built by
 * `compact` only repeats its source snapshot and deltas. An imported snapshot may also have been built from other backups, and its file
 * name does not show whether it was.
 */
export function isOfCluster({ manifest }: { manifest: Pick<FullManifest, 'cause'> }): boolean {
  return !PRODUCTS.has(manifest.cause);
}
