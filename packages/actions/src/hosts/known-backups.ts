import {
  EtcdOpsError,
  isEtcdOpsError,
  orError,
  recordedCluster,
  type Inventory,
  type RecordedCluster,
  type WriterEntry,
} from '@etcd-ops/core';
import { newClusterId, previousClusterId, type HostRecord } from '@etcd-ops/health/recovery';
import { readBackupWriters } from '../restore/backup-origin.ts';
import type { RestoreBackups } from '../restore/restore-request.ts';
import type { HostsContext } from './hosts-request.ts';
import type { HostDisk } from './inspect/read-disk.ts';
import type { MemberHost } from './member-host.ts';

export interface KnownBackups {
  /**
   * The backups, or the error from opening them. The error is thrown only when the backups are needed. A recovery can therefore be finished
   * or reverted while the store is unreachable.
   */
  backups: RestoreBackups | EtcdOpsError;
  inventory: Inventory | undefined;
  recorded: RecordedCluster | undefined;
  /** The cluster ids of all timelines in the backups, oldest first. */
  clusterIds: bigint[];
  writers: WriterEntry[];
  /** The id that was recorded after the cluster was split. It is set if `recorded` has the members from before the split. */
  splitId?: bigint;
}

/** Opens the backups for a recovery, and reads the members and cluster ids that they record. */
export async function readKnownBackups({ openBackups, signal }: HostsContext): Promise<KnownBackups> {
  const backups = await orError(openBackups);
  if (isEtcdOpsError(backups) || backups.kind === 'file') {
    return { backups, inventory: undefined, recorded: undefined, clusterIds: [], writers: [] };
  }
  const inventory = backups.kind === 'foreign' ? backups.repository.inventory : backups.inventory;
  const writers = await readBackupWriters(backups.store, inventory, signal);
  return { backups, inventory, recorded: recordedCluster(writers), clusterIds: clusterIdsOf(inventory), writers };
}

/** Returns the cluster ids of all full snapshots. It omits the id 0, which an import records when the real id is unknown. */
export function clusterIdsOf({ timelines }: Pick<Inventory, 'timelines'>): bigint[] {
  return timelines
    .flatMap(({ fulls }) => fulls.map(({ manifest }) => BigInt(`0x${manifest.clusterId}`)))
    .filter(Boolean);
}

/**
 * Returns whether a data directory may belong to a later timeline than the one being restored. A new timeline begins, for example, when
 * etcd restarts with an empty data directory. Revisions of different timelines cannot be compared. `identity` has the ids from the
 * directory's WAL.
 *
 * The cluster id alone cannot identify the timeline. If the member that `kubeadm init` created restarts empty, it keeps the cluster id but
 * begins a new timeline. The other members still have the earlier timeline's data.
 */
export function mayBeLater(
  identity: HostDisk['identity'],
  timeline: number | undefined,
  { inventory, recorded }: Pick<KnownBackups, 'inventory' | 'recorded'>,
): boolean {
  const laterTimelines = inventory?.timelines.filter((one) => one.timeline > (timeline ?? Infinity)) ?? [];
  const laterClusterIds = clusterIdsOf({ timelines: laterTimelines });
  // If the WAL cannot be read, any later timeline may be the directory's.
  if (identity === undefined) return laterClusterIds.length > 0;
  const { clusterId, memberId } = identity;
  const laterMemberIds = laterTimelines.flatMap(({ fulls }) =>
    fulls.map(({ manifest }) => BigInt(`0x${manifest.memberId}`)),
  );
  // A former member from which no later snapshot was taken still has the earlier timeline's data.
  const isLeftBehind =
    recorded?.former.some(({ id }) => id === memberId) === true && !laterMemberIds.includes(memberId);
  return laterClusterIds.includes(clusterId) && !isLeftBehind;
}

/**
 * Rejects hosts that have the data of another cluster. Two clusters may have the same names and addresses in different networks, so the
 * cluster id in each host's WAL is checked.
 * @throws EtcdOpsError DATA_DIR_FOREIGN
 */
export function refuseOtherCluster(
  hosts: readonly MemberHost[],
  ids: readonly bigint[],
  record: HostRecord | undefined,
): void {
  // Without ids from the backups, there is nothing to compare with.
  if (ids.length === 0) return;
  // The clusters before and after the last recovery are accepted too, if that recovery is unfinished or involves a backed-up cluster.
  const idsInRecord =
    record === undefined
      ? []
      : [previousClusterId(record), previousClusterId(record.undoes ?? {}), newClusterId(record)];
  const isRelated = record?.step !== 'done' || idsInRecord.some((id) => id !== undefined && ids.includes(id));
  for (const { disk, shell, dataDir } of hosts) {
    const id = disk.identity?.clusterId;
    if (id === undefined || ids.includes(id) || (isRelated && idsInRecord.includes(id))) continue;
    const [found, wanted] = [id, ids.at(-1)!].map((one) => one.toString(16));
    throw new EtcdOpsError('DATA_DIR_FOREIGN', {
      message: {
        en: `${shell.label}: ${dataDir} belongs to the cluster ${found}, not ${wanted}`,
        zh: `${shell.label}：${dataDir} 属于集群 ${found}，而不是 ${wanted}`,
      },
      remedy: {
        en: 'Nothing was changed. Check --ssh, --bucket and --cluster-name. The cluster id can also change when etcd is reinitialized. If these are the right hosts and their etcd was reinitialized, add --allow-other-cluster.',
        zh: '未改动任何内容。请检查 --ssh、--bucket 与 --cluster-name。若主机无误，只是其上的 etcd 被重新初始化了，请加上 --allow-other-cluster。',
      },
    });
  }
}
