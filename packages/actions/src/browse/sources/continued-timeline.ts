import { isEtcdOpsError, type HistoryEntry, type KeyValue } from '@etcd-ops/core';
import { momentId, type ClusterSource, type StateId } from './cluster-source.ts';

type Source = Pick<ClusterSource, 'timeline' | 'changesAt'>;

/** A running cluster, to be compared with its backups. */
export interface RunningKeys {
  revision(): Promise<number>;
  /** @throws EtcdOpsError ETCD_COMPACTED, ETCD_AUTH */
  readAt(key: Buffer, revision: number): Promise<KeyValue | undefined>;
}

/**
 * Checks whether the running cluster continues the newest timeline in the backups. The cluster continues that timeline if etcd has the last
 * change that was backed up. Returns the timeline's number, or undefined if the cluster has diverged. For example, a cluster that was
 * restored and not backed up since has diverged: the same revision number means different data in etcd and in the backups.
 */
export async function continuedTimeline(source: Source, running: RunningKeys): Promise<number | undefined> {
  const { newest } = await source.timeline();
  // A cluster that is behind its backups cannot have their last change.
  if (newest === undefined || (await running.revision()) < newest.revision) return undefined;
  const change = await findLastChange(source, newest);
  // Without a change to compare, nothing shows a divergence.
  return change === undefined || (await hasChange(running, change)) ? newest.timeline : undefined;
}

/** Caches each source's most recent backed-up change. Without deltas, the lookup is slow, because it reads a whole full snapshot. */
const lastChanges = new WeakMap<Source, { id: string; change: Promise<HistoryEntry | undefined> }>();

async function findLastChange(source: Source, newest: StateId): Promise<HistoryEntry | undefined> {
  const id = momentId(newest);
  const known = lastChanges.get(source);
  if (known?.id === id) return await known.change;
  const change = readLastChange(source, newest);
  lastChanges.set(source, { id, change });
  // A failed read is not cached, so the next request retries it.
  change.catch(() => lastChanges.delete(source));
  return await change;
}

async function readLastChange(source: Source, newest: StateId): Promise<HistoryEntry | undefined> {
  for await (const change of source.changesAt(newest)) {
    // Skip changes with an empty key. A restore writes them to the database only to bump the revision.
    if (change.key.length > 0) return change;
  }
  return undefined;
}

/**
 * Returns whether etcd has this backed-up change at the same revision. Also true if that revision is compacted or the read is not
 * permitted.
 */
async function hasChange(running: RunningKeys, { key, revision, put }: HistoryEntry): Promise<boolean> {
  try {
    const found = await running.readAt(key, revision);
    if (put !== undefined) return found?.modRevision === revision && Buffer.compare(found.value, put.value) === 0;
    // The change is a deletion, so the key must be missing at this revision, and exist at the one before.
    return found === undefined && (await running.readAt(key, revision - 1)) !== undefined;
  } catch (error) {
    if (isEtcdOpsError(error, 'ETCD_COMPACTED') || isEtcdOpsError(error, 'ETCD_AUTH')) return true;
    throw error;
  }
}
