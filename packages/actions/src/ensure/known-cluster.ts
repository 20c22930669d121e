import type { Inventory, Provenance } from '@etcd-ops/core';

/** The clusters whose data the backups contain. The sets are empty when nothing is recorded. */
export interface KnownClusters {
  recorded: ReadonlySet<bigint>;
  /** The members from which full snapshots were taken. */
  memberIds: ReadonlySet<string>;
  /** The cluster id in the repository's newest timeline. */
  newest: bigint | undefined;
}

/** Collects the ids in the backups, so that another cluster's data can be recognised. */
export function knownClusters(inventory: Inventory): KnownClusters {
  const recorded = new Set<bigint>();
  const memberIds = new Set<string>();
  let newest: bigint | undefined;
  for (const { record, fulls } of inventory.timelines) {
    for (const { manifest } of fulls) memberIds.add(manifest.memberId);
    for (const id of [record?.clusterId, ...fulls.map(({ manifest }) => manifest.clusterId)]) {
      // An imported backup has the cluster id 0 if the real id was unknown.
      if (id === undefined || id === '0') continue;
      newest = BigInt(`0x${id}`);
      recorded.add(newest);
    }
  }
  return { recorded, memberIds, newest };
}

/**
 * Returns whose data a directory with this cluster id contains. It is `own` if the id is in a timeline, or if a restore of these backups
 * created it. If the backups record no ids, every directory is `own`. It is `unknown` if the directory was restored from a snapshot file
 * that names none of the backed-up members, such as a file from `restore --to-file`.
 */
export function whoseData(
  clusterId: bigint,
  provenance: Provenance | undefined,
  { recorded, memberIds }: KnownClusters,
): 'own' | 'other' | 'unknown' {
  if (recorded.size === 0 || recorded.has(clusterId)) return 'own';
  // The receipt outlives the data if someone deletes only the folders `snap` and `wal`.
  if (provenance?.clusterId !== clusterId.toString(16)) return 'other';
  const source = BigInt(`0x${provenance.sourceClusterId}`);
  if (source !== 0n) return recorded.has(source) ? 'own' : 'other';
  return provenance.sourceMemberIds.some((id) => memberIds.has(id)) ? 'own' : 'unknown';
}

/** Says why a directory is not accepted as the data of the backed-up cluster. */
export function describeOtherCluster(clusterId: bigint, { recorded }: KnownClusters): { en: string; zh: string } {
  const [own, ids] = [clusterId.toString(16), [...recorded].map((id) => id.toString(16))];
  return {
    en: `the directory holds the data of cluster ${own}, but the backups belong to ${ids.join(', ')}`,
    zh: `该目录中是集群 ${own} 的数据，而备份属于 ${ids.join('、')}`,
  };
}
