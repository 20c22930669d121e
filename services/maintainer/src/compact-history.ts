import { lastDone, lastDoneKey, positionKey, positions, readSummary, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import {
  isEtcdOpsError,
  listingCacheOf,
  readInventory,
  seenMsOf,
  type ObjectStore,
  type TimelineInventory,
} from '@etcd-ops/core';
import { compareHistory, type EtcdCluster, type EtcdMember } from '@etcd-ops/etcd-client';
import type { Clock, Logger } from '@etcd-ops/service-kit';

type Compaction = NonNullable<ClusterSpec['compaction']>;

export interface HistoryFacts {
  /** The newest revision. */
  head: number;
  /** The newest revision that is backed up. It is undefined if no backup belongs to the cluster's current timeline, as after a restore. */
  stored: number | undefined;
  /** The newest revision known to be older than `keepMs`; undefined when none is. */
  aged?: number | undefined;
}

/** Returns the revision to compact to, which is never above the newest backed-up revision, or undefined if nothing may be compacted. */
export function compactionTarget(
  { head, stored = 0, aged = 0 }: HistoryFacts,
  { keepMs, keepRevisions }: Compaction,
): number | undefined {
  const byCount = keepRevisions === undefined ? Infinity : head - keepRevisions;
  const byAge = keepMs === undefined ? Infinity : aged;
  const target = Math.min(stored, byCount, byAge);
  // Revision 1 is the empty database, so there is nothing to compact up to it.
  return target > 1 ? target : undefined;
}

/**
 * Returns the newest revision that the cluster had reached at `timeMs`. It uses the times in the backups, because etcd itself records no
 * times.
 */
export function revisionAt({ fulls, deltas }: TimelineInventory, timeMs: number): number | undefined {
  const observations = [
    ...fulls.map((full) => ({ revision: full.revision, atMs: seenMsOf(full) ?? 0 })),
    ...deltas.map(({ last, lastObservedMs }) => ({ revision: last, atMs: lastObservedMs })),
  ];
  // Skip entries with the time 0, which means that the time is unknown.
  const before = observations.filter(({ atMs }) => atMs > 0 && atMs <= timeMs);
  return before.reduce<number | undefined>((newest, { revision }) => Math.max(newest ?? 0, revision), undefined);
}

export interface CompactOptions {
  bus: Bus;
  openStore: (spec: ClusterSpec['store']) => Promise<ObjectStore>;
  clock: Clock;
  logger: Logger;
  signal: AbortSignal;
}

/**
 * Compacts etcd, which discards the old revisions that the cluster's spec does not ask to keep. Returns the new compact revision, or
 * undefined if there is nothing to compact.
 */
export async function compactHistory(
  cluster: EtcdCluster,
  spec: ClusterSpec,
  options: CompactOptions,
): Promise<number | undefined> {
  const { compaction, name } = spec;
  if (compaction === undefined) return undefined;
  const { signal, logger } = options;
  const { member, head } = await cluster.chooseForWatch({ signal });
  const live = { member, head: head.revision, clusterId: cluster.clusterId.toString(16) };
  const stored = await storedRevision(live, spec, options);
  if (stored === undefined) return undefined;
  const aged = compaction.keepMs === undefined ? undefined : await agedRevision(spec, compaction.keepMs, options);
  const target = compactionTarget({ head: head.revision, stored, aged }, compaction);
  if (target === undefined) return undefined;
  try {
    await member.compact(target, { physical: true, signal });
  } catch (error) {
    // etcd has already been compacted to this revision or beyond.
    if (isEtcdOpsError(error, 'ETCD_COMPACTED')) return undefined;
    throw error;
  }
  logger.info('history-compacted', { cluster: name, revision: target });
  return target;
}

/**
 * Returns the newest backed-up revision that belongs to the cluster's current timeline. Right after a restore, the backups belong to the
 * previous timeline, so nothing is compacted until the restored cluster is being backed up.
 *
 * If deltas are disabled, a restore is detected by comparing the cluster with the newest full snapshot. A restored cluster has a different
 * cluster id, or a lower revision.
 */
async function storedRevision(
  { member, head, clusterId }: { member: EtcdMember; head: number; clusterId: string },
  { name, snapshots, timeouts }: ClusterSpec,
  { bus, signal }: CompactOptions,
): Promise<number | undefined> {
  if (snapshots.deltaPeriodMs === 0) {
    const full = (await lastDone(bus).get(lastDoneKey('full', name)))?.value;
    const stored = readSummary('full', full?.ok === true ? full.summary : undefined);
    const { revision = Infinity } = stored;
    return stored.clusterId === clusterId && revision <= head ? revision : undefined;
  }
  // With deltas, the uploader's position counts if etcd has the same changes at that revision.
  const position = (await positions(bus).get(positionKey(name)))?.value;
  if (position === undefined) return undefined;
  const history = await compareHistory(member, position, { signal, timeoutMs: timeouts.requestMs });
  return history === 'same' ? position.revision : undefined;
}

/** Returns the newest revision that the backups show to be older than `keepMs`. */
async function agedRevision(
  { name, store }: ClusterSpec,
  keepMs: number,
  { openStore, clock, signal }: CompactOptions,
): Promise<number | undefined> {
  // A cached listing is good enough. Only the times in the object names are used, and they stay valid even if an object was deleted.
  const ages = { delta: 0, full: 0, timeline: 0, others: Infinity };
  const listed = await listingCacheOf(await openStore(store), name).view(ages, signal);
  const { timelines } = await readInventory(listed, name, { signal });
  const newest = timelines.at(-1);
  return newest === undefined ? undefined : revisionAt(newest, clock.now() - keepMs);
}
