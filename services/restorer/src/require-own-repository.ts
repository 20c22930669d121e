import { clusterKey, fleetId, owners } from '@etcd-ops/bus';
import { EtcdOpsError, otherWriters } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { specOf } from './accept-request.ts';

/**
 * Refuses to pin while another writer keeps these services out of the repository. Its revisions are then those of another cluster, so a
 * pin would keep none of this cluster's data, and would change the retention of the other. The writer records decide, because the last
 * failure of the capture changes when a restore stops etcd.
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
  // Restorers without a watcher only serve the backups of another installation. And a second daemon watches an idle cluster without a
  // record of its own, as long as the backups have its revision.
  if (capture === undefined || capture.watching) return;
  const { host } = rival.record;
  throw new EtcdOpsError('REPOSITORY_IN_USE', {
    message: {
      en: `Nothing was pinned, because the repository ${cluster} holds the backups of another daemon, on the host ${host}`,
      zh: `未创建固定点，因为仓库 ${cluster} 保存的是主机 ${host} 上另一个守护进程的备份`,
    },
    remedy: (say) => ({
      en: `${say.command('status')} shows how to get this cluster backed up.`,
      zh: `${say.command('status')} 会说明如何让本集群得到备份。`,
    }),
  });
}
