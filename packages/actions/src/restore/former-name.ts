import { type Inventory, Warning } from '@etcd-ops/core';

/**
 * Warns if a copied or renamed folder contains backups that were made under another cluster name. That cluster may still have its own
 * repository.
 */
export function formerNameLines({ cluster, formerCluster }: Inventory): Warning[] {
  if (formerCluster === undefined) return [];
  return [new Warning('formerName', { former: formerCluster, cluster })];
}
