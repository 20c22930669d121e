import type { Bus, ClusterSpec } from '@etcd-ops/bus';
import type { DesiredFleet } from '../fleet/apply/observe-fleet.ts';
import { reconcileFleet, type ClusterChanges } from '../fleet/apply/reconcile-fleet.ts';

/**
 * Publishes the clusters of a daemon to all services, and removes those that `isOurs` and are no longer wanted. A stream that holds more than
 * its new limit keeps the old one instead of being refused, because this daemon may be the one that has to empty it.
 */
export async function applyClusters(
  bus: Bus,
  clusters: readonly ClusterSpec[],
  isOurs: DesiredFleet['isPruned'],
  unsized?: readonly string[],
): Promise<ClusterChanges> {
  return await reconcileFleet({ core: bus }, { clusters, unsized, isPruned: isOurs });
}
