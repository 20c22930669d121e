import { isEtcdOpsError, keyAfter, type HistoryEntry, type KeyValue } from '@etcd-ops/core';
import { TargetCluster } from '../undelete/target-cluster.ts';
import type { LiveEtcd } from './live-etcd.ts';

/**
 * Returns the uncompacted history of a deleted key from a running etcd, newest first. `head` is the current revision. The history is read
 * with a watch, because a Range request does not reveal when a key was deleted.
 * @returns undefined if the history is too long to replay, or if the user may not watch all keys.
 */
export async function deletedVersions(etcd: LiveEtcd, key: Buffer, head: number): Promise<HistoryEntry[] | undefined> {
  const oldest = await oldestRevision(etcd, key, head);
  const entryOf = (revision: number, put: KeyValue | undefined): HistoryEntry => ({
    revision,
    put,
    key,
    storedBytes: put?.value.length ?? 0,
    isTimeClose: false,
  });
  if (oldest === head) return [];
  const range = { from: key, to: keyAfter(key) };
  using cluster = new TargetCluster(etcd.access);
  const [later, { pair }] = await Promise.all([cluster.history(oldest, head, range), etcd.read(key, oldest)]);
  if (later === undefined) return undefined;
  const entries = pair === undefined ? [] : [entryOf(pair.modRevision, pair)];
  await later.changes(range, ({ revision, isTombstone, put }) => {
    entries.push(entryOf(revision, isTombstone ? undefined : put()));
  });
  return entries.toReversed();
}

/** Finds the oldest readable revision by binary search, because etcd reports its compaction revision only to watchers. */
async function oldestRevision(etcd: LiveEtcd, key: Buffer, head: number): Promise<number> {
  let [low, high] = [1, head];
  while (low < high) {
    const middle = low + Math.floor((high - low) / 2);
    try {
      await etcd.read(key, middle);
      high = middle;
    } catch (error) {
      if (!isEtcdOpsError(error, 'ETCD_COMPACTED')) throw error;
      low = middle + 1;
    }
  }
  return low;
}
