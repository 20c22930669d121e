import { computeMembership, type Inventory, type MemberSpec } from '@etcd-ops/core';

/** Ids of clusters whose data may be in the directory; empty when nothing is recorded. */
export interface KnownClusters {
  recorded: ReadonlySet<bigint>;
  /** The cluster id that a restore or a new etcd would derive from the given members and cluster token. */
  configured: bigint;
  /** The cluster id in the repository's newest timeline. */
  newest: bigint | undefined;
}

/** Collects the cluster ids in the backups and the configured one, so that `ensure` can recognise another cluster's data. */
export function knownClusters(
  inventory: Inventory,
  options: { initialCluster: readonly MemberSpec[]; token: string },
): KnownClusters {
  const recorded = new Set<bigint>();
  let newest: bigint | undefined;
  for (const { record, fulls } of inventory.timelines) {
    for (const id of [record?.clusterId, ...fulls.map(({ manifest }) => manifest.clusterId)]) {
      // An imported backup has the cluster id 0 if the real id was unknown.
      if (id === undefined || id === '0') continue;
      newest = BigInt(`0x${id}`);
      recorded.add(newest);
    }
  }
  return { recorded, configured: computeMembership(options.initialCluster, options.token).clusterId, newest };
}

/** Returns whether the id is that of another cluster. If no ids are recorded, no cluster counts as foreign. */
export function isForeign(clusterId: bigint, known: KnownClusters): boolean {
  return known.recorded.size > 0 && !known.recorded.has(clusterId) && known.configured !== clusterId;
}
