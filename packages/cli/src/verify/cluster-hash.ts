import { EtcdOpsError, restorableRanges, type ExpectedHash, type Inventory } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { accessFromFlags } from '../daemon/etcd-access.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';

/**
 * Returns the hash of the live cluster at the end of its backups. Queries a healthy follower if there is one, because a member serves no
 * other requests while it hashes.
 * @throws EtcdOpsError ETCD_...; ETCD_COMPACTED when the cluster is compacted beyond the backups' end, ETCD_WRONG_CLUSTER.
 */
export async function hashOfCluster(
  given: EtcdOptions & RepositoryOptions,
  inventory: Inventory,
  signal: AbortSignal,
): Promise<ExpectedHash> {
  await using access = await accessFromFlags(given);
  const end = restorableRanges(inventory).at(-1);
  if (end === undefined) {
    throw new EtcdOpsError('NO_BACKUP', { message: 'There is nothing to compare with the cluster' });
  }
  await using cluster = await EtcdCluster.connect(access.value, { signal });
  requireSameCluster(cluster, inventory, end.timeline);
  const member = await cluster.pickForSnapshot({ signal });
  const { hash, revision, compactRevision } = await member.hashKV(end.to, { signal });
  return { with: 'cluster', revision, compactRevision: compactRevision > 0 ? compactRevision : -1, hash };
}

function requireSameCluster({ clusterId }: EtcdCluster, inventory: Inventory, timeline: number): void {
  const found = inventory.timelines.find((one) => one.timeline === timeline)?.fulls.at(-1);
  if (found === undefined || found.manifest.clusterId === clusterId.toString(16)) return;
  throw new EtcdOpsError('ETCD_WRONG_CLUSTER', {
    message: `The cluster has the id ${clusterId.toString(16)}, the newest backup is of ${found.manifest.clusterId}`,
    remedy: 'Check --endpoints and --cluster-name.',
  });
}
