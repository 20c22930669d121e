import { EtcdOpsError, readStandbys, retireStandby } from '@etcd-ops/core';
import { ownText } from '@etcd-ops/texts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { emitText } from '../output/emit.ts';
import { openChosenStore } from '../store/chosen-store.ts';

/**
 * Runs `snapshot --retire-standby`: removes the record by which the other hosts miss a daemon.
 * @throws EtcdOpsError STORE_NOT_FOUND naming the recorded hosts.
 */
export async function runRetireStandby(options: RepositoryOptions, host: string): Promise<void> {
  const [store, cluster] = [await openChosenStore(options), options.clusterName];
  const hosts = (await readStandbys(store, cluster)).map((one) => one.host);
  if (!hosts.includes(host)) {
    throw new EtcdOpsError('STORE_NOT_FOUND', {
      message: {
        en: `Cluster ${cluster} has no standby on ${host}`,
        zh: `集群 ${cluster} 在 ${host} 上没有待命的守护进程`,
      },
      remedy: {
        en: `Its recorded hosts are: ${hosts.join(', ') || 'none'}.`,
        zh: `已记录的主机：${hosts.join('、') || '无'}。`,
      },
    });
  }
  await retireStandby(store, cluster, host);
  emitText(
    ownText({
      en: `The standby on ${host} is retired. A daemon that runs there records itself again.`,
      zh: `已注销 ${host} 上待命的守护进程。若该处仍有守护进程运行，它会重新登记。`,
    }),
  );
}
