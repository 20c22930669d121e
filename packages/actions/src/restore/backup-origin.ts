import {
  isEtcdOpsError,
  readWriters,
  type Inventory,
  type ObjectStore,
  type RestorePlan,
  type WriterEntry,
} from '@etcd-ops/core';
import { COMMA, formatTime, type Language } from '@etcd-ops/texts';

/** Origin of the data in a backup, for users to check before they start etcd on it. */
export interface BackupOrigin {
  clusterId: string;
  /** Names of the members; absent when not recorded. */
  members?: string[];
  endpoints?: string[];
  /** Host of the daemon that uploaded the backup. */
  host?: string;
  /** When etcd most recently responded to the daemon. It is absent if that was not recorded. */
  lastSeen?: string;
  /** A note that the restored members differ from the recorded members. It appears only in the JSON output of a restore. */
  otherMembers?: string;
}

/** Reads the writer records. Returns an empty list if they cannot be read, because a restore does not need them. */
export async function readBackupWriters(
  store: ObjectStore,
  { cluster, writers = [] }: Inventory,
  signal?: AbortSignal,
): Promise<WriterEntry[]> {
  try {
    return await readWriters(store, cluster, writers, { signal });
  } catch (error) {
    if (isEtcdOpsError(error, 'CANCELLED')) throw error;
    return [];
  }
}

/** Returns the writer record of the daemon that most recently wrote backups of one timeline. */
export function writerOf(writers: readonly WriterEntry[], timeline: number): WriterEntry | undefined {
  return writers
    .filter(({ record }) => record.timeline === timeline)
    .toSorted((left, right) => left.modifiedAtMs - right.modifiedAtMs)
    .at(-1);
}

export function originOf(
  { timeline, full, latestObservedMs }: Pick<RestorePlan, 'timeline' | 'full' | 'latestObservedMs'>,
  writers: readonly WriterEntry[],
): BackupOrigin {
  const { clusterId } = full.manifest;
  const record = writerOf(writers, timeline)?.record;
  const observed = latestObservedMs === undefined ? {} : { lastSeen: new Date(latestObservedMs).toISOString() };
  if (record === undefined) return { clusterId, ...observed };
  const { members, endpoints, host, seenAt: lastSeen } = record;
  const names = members === undefined ? {} : { members: members.map(({ name }) => name) };
  return { clusterId, ...names, endpoints, host, lastSeen };
}

/** Returns a text such as `cluster cdf818194e3a8c32, members a and b, backed up by the host db-1, last seen 2026-12-20 10:56:17Z`. */
export function describeOrigin(
  { clusterId, members = [], host, lastSeen }: BackupOrigin,
  language: Language = 'en',
): string {
  // An imported backup has the cluster ID 0 if its cluster is unknown.
  const parts = [
    clusterId === '0'
      ? { en: 'an unknown cluster', zh: '未知集群' }
      : { en: `cluster ${clusterId}`, zh: `集群 ${clusterId}` },
  ];
  if (members.length > 0) parts.push({ en: `members ${members.join(', ')}`, zh: `成员 ${members.join('、')}` });
  if (host !== undefined) parts.push({ en: `backed up by the host ${host}`, zh: `由主机 ${host} 备份` });
  if (lastSeen !== undefined) {
    const time = formatTime(lastSeen);
    parts.push({ en: `last seen ${time}`, zh: `最后见于 ${time}` });
  }
  return parts.map((part) => part[language]).join(COMMA[language]);
}
