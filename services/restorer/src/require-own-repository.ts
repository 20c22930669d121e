import { clusterKey, fleetId, owners } from '@etcd-ops/bus';
import { EtcdOpsError, otherWriters } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { specOf } from './accept-request.ts';

/**
 * Refuses to create a pin while a daemon of another installation writes to the repository. The repository's revisions then belong to
 * another cluster. A pin would keep none of this cluster's data, and would change what the other cluster's retention deletes.
 *
 * The check reads the record that each active daemon keeps in the repository. The watcher service's last error would also reveal the other
 * daemon, but is not used, because it changes when etcd is stopped for a restore.
 * @throws EtcdOpsError REPOSITORY_IN_USE; STORE_..., BUS_..., CANCELLED.
 */
export async function requireOwnRepository(
  context: Pick<ServiceContext, 'bus' | 'clusters' | 'openStore'>,
  cluster: string,
  signal: AbortSignal,
): Promise<void> {
  const { bus } = context;
  const store = await context.openStore(specOf(context, cluster).store);
  const [rival] = await otherWriters(store, { cluster, writer: await fleetId(bus), nowMs: Date.now(), signal });
  if (rival === undefined) return;
  const { capture } = (await owners(bus).get(clusterKey(cluster)))?.value ?? {};
  // Allow the pin in two cases:
  // - No watcher service exists, so this service only reads the backups of another installation.
  // - The watcher service is watching etcd, so this daemon is legitimate even if it has no record in the repository. A second daemon can
  //   watch an idle cluster without a record, as long as the backups contain the cluster's revision.
  if (capture === undefined || capture.watching) return;
  const { host } = rival.record;
  throw new EtcdOpsError('REPOSITORY_IN_USE', {
    message: {
      en: `Nothing was pinned (protected from deletion). The backups stored under the name ${cluster} are written by another daemon, on the host ${host}`,
      zh: `未创建固定点，因为仓库 ${cluster} 保存的是主机 ${host} 上另一个守护进程的备份`,
    },
    remedy: (say) => ({
      en: `Run ${say.command('status')} to see how to back up this cluster.`,
      zh: `${say.command('status')} 会说明如何让本集群得到备份。`,
    }),
  });
}
