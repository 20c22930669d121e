import { clusterKey, clusterSpecs, mistakenFolders, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import type { DesiredFleet } from '../fleet/apply/observe-fleet.ts';
import { reconcileFleet, type ClusterChanges } from '../fleet/apply/reconcile-fleet.ts';
import { refuseMistakenFolders } from '../fleet/refuse-mistaken-folders.ts';

/**
 * Registers a daemon's clusters in NATS. It also removes each registered cluster that is not in the given list, if `isOurs` is true for
 * that cluster.
 *
 * If a stream contains more data than its new size limit allows, the stream keeps its old limit. This is not an error, because an error
 * would stop the daemon that may have to upload that data.
 */
export async function applyClusters(
  bus: Bus,
  clusters: readonly ClusterSpec[],
  isOurs: DesiredFleet['isPruned'],
  unsized?: readonly string[],
): Promise<ClusterChanges> {
  return await reconcileFleet({ core: bus }, { clusters, unsized, isPruned: isOurs });
}

/** @throws EtcdOpsError CONFIG_INVALID if registering the clusters would begin a repository in a mistaken folder. */
export async function refuseNewMistakenFolders(bus: Bus, clusters: readonly ClusterSpec[]): Promise<void> {
  for (const spec of clusters.filter((one) => mistakenFolders(one).length > 0)) {
    refuseMistakenFolders(spec, (await clusterSpecs(bus).get(clusterKey(spec.name)))?.value);
  }
}
