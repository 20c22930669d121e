import type { Bus, ClusterSpec } from '@etcd-ops/bus';
import type { DesiredFleet } from '../fleet/apply/observe-fleet.ts';
import { reconcileFleet, type ClusterChanges } from '../fleet/apply/reconcile-fleet.ts';

/**
 * Registers a daemon's clusters in NATS, and removes the unlisted clusters for which `isOurs` is true. A stream that contains more data
 * than its new limit keeps the old limit instead of causing an error, because this daemon may be the one that has to upload that data.
 */
export async function applyClusters(
  bus: Bus,
  clusters: readonly ClusterSpec[],
  isOurs: DesiredFleet['isPruned'],
  unsized?: readonly string[],
): Promise<ClusterChanges> {
  return await reconcileFleet({ core: bus }, { clusters, unsized, isPruned: isOurs });
}
