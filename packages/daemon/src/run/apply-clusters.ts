import type { Bus, ClusterSpec } from '@etcd-ops/bus';
import type { DesiredFleet } from '../fleet/apply/observe-fleet.ts';
import { reconcileFleet, type ClusterChanges } from '../fleet/apply/reconcile-fleet.ts';

/**
 * Registers a daemon's clusters in NATS, and removes the unlisted clusters for which `isOurs` is true. If a stream contains more data than
 * its new limit allows, it keeps the old limit. An error would stop this daemon, which may be the one that has to upload that data.
 */
export async function applyClusters(
  bus: Bus,
  clusters: readonly ClusterSpec[],
  isOurs: DesiredFleet['isPruned'],
  unsized?: readonly string[],
): Promise<ClusterChanges> {
  return await reconcileFleet({ core: bus }, { clusters, unsized, isPruned: isOurs });
}
