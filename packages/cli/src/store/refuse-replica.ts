import { EtcdOpsError, readReplicaReceipt, type ObjectStore } from '@etcd-ops/core';

/**
 * Keeps a backup of a rehearsal from becoming the newest state of production's off-site copy.
 * @throws EtcdOpsError USAGE, or that of the store.
 */
export async function refuseReplica(store: ObjectStore, cluster: string): Promise<void> {
  if ((await readReplicaReceipt(store, cluster)) !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${store.description} is the off-site copy of ${cluster}, and takes no backups of its own`,
        zh: `${store.description} 是 ${cluster} 的异地副本，不能直接写入备份`,
      },
      remedy: {
        en: 'Give another --bucket, or see docs/operations/copies.md#when-the-first-store-is-lost.',
        zh: '请给出另一个 --bucket，或参见 docs/zh/operations/copies.md#when-the-first-store-is-lost。',
      },
    });
  }
}
