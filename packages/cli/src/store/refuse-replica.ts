import { EtcdOpsError, readReplicaReceipt, type ObjectStore } from '@etcd-ops/core';

/**
 * Refuses to write a backup directly into an off-site copy. Otherwise a recovery drill could back up its test cluster into production's
 * off-site copy, where that backup would become the latest state.
 * @throws EtcdOpsError USAGE, or an error of the store.
 */
export async function refuseReplica(store: ObjectStore, cluster: string): Promise<void> {
  if ((await readReplicaReceipt(store, cluster)) !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${store.description} is the off-site copy of ${cluster}, so backups cannot be written to it directly`,
        zh: `${store.description} 是 ${cluster} 的异地副本，不能直接写入备份`,
      },
      remedy: {
        en: 'Use another --bucket, or see docs/operations/copies.md#when-the-first-store-is-lost.',
        zh: '请给出另一个 --bucket，或参见 docs/zh/operations/copies.md#when-the-first-store-is-lost。',
      },
    });
  }
}
