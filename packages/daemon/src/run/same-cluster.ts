import { clusterKey, clusterSpecs, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { EtcdCluster, type ResponseHeader } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';

/**
 * Makes sure that the given endpoints lead to the cluster that a daemon backs up: it takes the backup from its own endpoints. Clusters may
 * have equal ids, but the revisions of one cluster never go back between reads in turn. A cluster that cannot be reached is left to the
 * daemon to report.
 * @throws EtcdOpsError ETCD_WRONG_CLUSTER.
 */
export async function assertSameCluster(bus: Bus, given: ClusterSpec, signal: AbortSignal): Promise<void> {
  const backedUp = (await clusterSpecs(bus).get(clusterKey(given.name)))?.value;
  if (backedUp === undefined) return;
  const [own, others] = [given, backedUp].map(({ endpoints }) => endpoints.toSorted().join(', '));
  if (own === others) return;
  const heads = [await headOf(given, signal), await headOf(backedUp, signal), await headOf(given, signal)];
  const [before, theirs, after] = heads;
  if (before === undefined || theirs === undefined || after === undefined) return;
  const isOne =
    before.clusterId === theirs.clusterId && before.revision <= theirs.revision && theirs.revision <= after.revision;
  if (isOne) return;
  throw new EtcdOpsError('ETCD_WRONG_CLUSTER', {
    message: `The daemon that runs here backs up another cluster as ${given.name}: that at ${others}, not that at ${own}`,
    remedy:
      'For a backup of the cluster at these endpoints, name its own repository with --cluster-name; for one of the other cluster, leave --endpoints away.',
  });
}

async function headOf(cluster: ClusterSpec, signal: AbortSignal): Promise<ResponseHeader | undefined> {
  try {
    await using etcd = await EtcdCluster.connect(etcdAccess(cluster), { signal });
    return (await etcd.chooseForWatch({ signal })).head;
  } catch {
    return undefined;
  }
}
