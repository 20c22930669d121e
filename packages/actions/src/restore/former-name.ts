import { type Inventory, Warning } from '@etcd-ops/core';

/**
 * Warns if the backups were made under another cluster name, as happens when their folder was copied or renamed. The cluster with the
 * former name may still have its own repository.
 */
export function formerNameLines({ cluster, formerCluster }: Inventory): Warning[] {
  if (formerCluster === undefined) return [];
  return [new Warning('formerName', { former: formerCluster, cluster })];
}
