import type { FullManifest } from './full-manifest.ts';

/**
 * Causes of fulls that were derived from other backups, or that come from another tool that does not mark its derived fulls (`foreign`:
 * known by its name alone).
 */
const PRODUCTS: ReadonlySet<string> = new Set(['compact', 'import', 'foreign']);

/**
 * Whether this full came directly from a member of the cluster, so that it is evidence of the cluster's state. A full made by `compact`
 * only repeats its source full and deltas. An imported one may be derived by the other tool, whose names do not show it.
 */
export function isOfCluster({ manifest }: { manifest: Pick<FullManifest, 'cause'> }): boolean {
  return !PRODUCTS.has(manifest.cause);
}
