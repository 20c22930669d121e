import { type Inventory, Warning } from '@etcd-ops/core';

/** Names the cluster whose backups a copied or renamed folder holds: that cluster may still have another repository. */
export function formerNameLines({ cluster, formerCluster }: Inventory): Warning[] {
  if (formerCluster === undefined) return [];
  return [new Warning('formerName', { former: formerCluster, cluster })];
}
