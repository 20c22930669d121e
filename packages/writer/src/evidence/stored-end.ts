import type { ClusterSpec } from '@etcd-ops/bus';
import { repositoryHead, type ObjectStore } from '@etcd-ops/core';
import { compareHistory, EtcdCluster, type EtcdMember, type HistoryOutcome } from '@etcd-ops/etcd-client';
import { etcdAccess } from '@etcd-ops/service-kit';

/** The result of comparing the last backed-up revision with this host's etcd. */
export interface StoredEnd {
  timeline: number;
  revision: number;
  /**
   * Whether the local etcd has the `same` changes at the last backed-up revision as the backups, or `other` changes. The value is `unknown`
   * if etcd has compacted that revision.
   */
  rows: HistoryOutcome;
  /** The id of the local etcd. */
  clusterId: string;
}

const TIMEOUT_MS = 5_000;

/** Returns whether the cluster id of the local etcd has changed since this host was fenced. */
export function isEtcdReplaced(
  fence: { clusterId?: string | undefined },
  now: Pick<StoredEnd, 'clusterId'> | undefined,
): boolean {
  return now !== undefined && fence.clusterId !== undefined && now.clusterId !== fence.clusterId;
}

/**
 * Compares the changes of the last backed-up revision with that revision in an etcd member, by default a member at the configured
 * endpoints. It needs no decryption key. Returns undefined if the cluster's newest timeline has no backups yet.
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
  // A timeline has begun after the last backup, so there is nothing to compare with.
  if (end === undefined || end.timeline < end.newestTimeline) return undefined;
  const { timeline, revision } = end;
  // Use a linearizable read. After it, a member of the backed-up cluster has applied every change that is in the backups.
  const local = await member.linearizableRead();
  const position = { timeline, revision, clusterId: local.clusterId.toString(16) };
  if (local.clusterId !== end.clusterId || local.revision < revision) return { ...position, rows: 'other' };
  const rows = await compareHistory(member, end, { signal, timeoutMs: TIMEOUT_MS });
  // A compaction at exactly this revision may have removed the revision's tombstones, so the difference may not be a real one.
  const isIncomplete = rows === 'other' && (await member.readAt(revision - 1)) !== 'ok';
  return { ...position, rows: isIncomplete ? 'unknown' : rows };
}
