import type { ClusterSpec } from '@etcd-ops/bus';
import { repositoryHead, type ObjectStore } from '@etcd-ops/core';
import { compareHistory, EtcdCluster, type EtcdMember, type HistoryOutcome } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';

/** The end of the backups, compared with this host's etcd. */
export interface StoredEnd {
  timeline: number;
  revision: number;
  /** Whether the local etcd has the `same` changes at that revision as the backups, `other` ones, or cannot tell (`unknown`). */
  rows: HistoryOutcome;
  /** The id of the local etcd. */
  clusterId: string;
}

const TIMEOUT_MS = 5_000;

/** A fence is evidence against one etcd, and says nothing of another. */
export function isEtcdReplaced(
  fence: { clusterId?: string | undefined },
  now: Pick<StoredEnd, 'clusterId'> | undefined,
): boolean {
  return now !== undefined && fence.clusterId !== undefined && now.clusterId !== fence.clusterId;
}

/**
 * Compares the end of the backups with a member, by default one of the spec. It needs no key, and returns undefined where nothing is stored.
 * @throws EtcdOpsError STORE_..., ETCD_..., CANCELLED.
 */
export async function compareStoredEnd(
  store: ObjectStore,
  spec: ClusterSpec,
  { member, signal }: { member?: EtcdMember; signal: AbortSignal },
): Promise<StoredEnd | undefined> {
  if (member === undefined) {
    await using etcd = await EtcdCluster.connect(etcdAccess(spec), { signal });
    return await compareStoredEnd(store, spec, { member: (await etcd.chooseForWatch({ signal })).member, signal });
  }
  const end = await repositoryHead(store, spec.name, { signal });
  if (end === undefined || end.timeline < end.newestTimeline) return undefined;
  const { timeline, revision } = end;
  // After this read, a member of the same cluster has applied all that is stored.
  const local = await member.linearizableRead();
  const found = { timeline, revision, clusterId: local.clusterId.toString(16) };
  if (local.clusterId !== end.clusterId || local.revision < revision) return { ...found, rows: 'other' };
  const rows = await compareHistory(member, end, { signal, timeoutMs: TIMEOUT_MS });
  // A compaction at the revision itself may have removed its tombstones.
  const isIncomplete = rows === 'other' && (await member.readAt(revision - 1)) !== 'ok';
  return { ...found, rows: isIncomplete ? 'unknown' : rows };
}
