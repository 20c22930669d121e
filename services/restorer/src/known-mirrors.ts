import { mirrorsPrefix, type MirrorReport, type Stored } from '@etcd-ops/bus';

/** A mirror that has not reported for longer than this has probably been shut down permanently. */
const FORGOTTEN_MS = 7 * 24 * 3_600_000;

/** Returns the reports of a cluster's mirrors from the last week, sorted by name. `reports` may include those of other clusters. */
export function knownMirrors(reports: readonly Stored<MirrorReport>[], cluster: string, nowMs: number): MirrorReport[] {
  const prefix = mirrorsPrefix(cluster);
  return reports
    .filter(({ key, value: { at } }) => key.startsWith(prefix) && nowMs - Date.parse(at) < FORGOTTEN_MS)
    .map(({ value }) => value)
    .toSorted((left, right) => (left.name < right.name ? -1 : 1));
}
