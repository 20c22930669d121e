import type { FullManifest } from './full-manifest.ts';

/**
 * The values of `cause` that mark a snapshot as derived from other backups, or as coming from another tool that does not mark its derived
 * snapshots. `foreign` means that only the snapshot's name is known.
 */
const PRODUCTS: ReadonlySet<string> = new Set(['compact', 'import', 'foreign']);

/**
 * Returns whether a full snapshot came directly from a member, and so is independent evidence of the cluster's state. A snapshot built by
 * `compact` only repeats its source snapshot and deltas. An imported snapshot may have been derived by the other tool, whose file names do
 * not show this.
 */
export function isOfCluster({ manifest }: { manifest: Pick<FullManifest, 'cause'> }): boolean {
  return !PRODUCTS.has(manifest.cause);
}
