import { EtcdOpsError, readStandbys, retireStandby } from '@etcd-ops/core';
import { ownText } from '@etcd-ops/texts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { emitText } from '../output/emit.ts';
import { openChosenStore } from '../store/chosen-store.ts';

/**
 * Runs `snapshot --retire-standby`. It deletes a standby's record, so that the other hosts stop reporting that standby as missing.
 * @throws EtcdOpsError STORE_NOT_FOUND listing the recorded hosts.
 */
export async function runRetireStandby(options: RepositoryOptions, host: string): Promise<void> {
  const [store, cluster] = [await openChosenStore(options), options.clusterName];
  const hosts = (await readStandbys(store, cluster)).map((one) => one.host);
  if (!hosts.includes(host)) {
    throw new EtcdOpsError('STORE_NOT_FOUND', {
      message: {
        en: `Cluster ${cluster} has no standby on ${host}`,
        zh: `集群 ${cluster} 在 ${host} 上没有备用守护进程`,
      },
      remedy: {
        en: `The recorded hosts are: ${hosts.join(', ') || 'none'}.`,
        zh: `已记录的主机：${hosts.join('、') || '无'}。`,
      },
    });
  }
  await retireStandby(store, cluster, host);
  emitText(
    ownText({
      en: `The standby on ${host} is retired. It is no longer reported as missing. If a daemon still runs on that host, it will register as a standby again.`,
      zh: `已注销 ${host} 上的备用守护进程。若该处仍有守护进程运行，它会重新登记。`,
    }),
  );
}
