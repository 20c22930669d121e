// What the names and manifests of backups show about their order, without any download.
import { isOfCluster } from '../full-of-cluster.ts';
import { reachedMsOf } from '../full-times.ts';
import type { DeltaEntry, FullEntry } from '../inventory.ts';

export type Backup = FullEntry | DeltaEntry;

/** A watch may deliver a revision this long after a snapshot that has it. A takeover by another host takes longer. */
export const WATCH_LAG_MS = 5_000;

export function isFull(backup: Backup): backup is FullEntry {
  return 'manifest' in backup;
}

export function lastRevisionOf(backup: Backup): number {
  return isFull(backup) ? backup.revision : backup.last;
}

/** Returns a time by which the cluster had reached the backup's last revision, or 0 if none is known. */
export function timeOf(backup: Backup): number {
  return isFull(backup) ? reachedMsOf(backup) : backup.lastObservedMs;
}

/** Returns whether a backup saw a lower revision well after a full snapshot. In one history, only a catch-up after a pause does that. */
export function isLowerButLater(backup: Backup, full: FullEntry): boolean {
  return lastRevisionOf(backup) < full.revision && timeOf(backup) > timeOf(full) + WATCH_LAG_MS;
}

/**
 * Returns whether two full snapshots come from different raft logs, so that etcd was restored between them. Every revision needs an entry
 * in the log, and a restore begins a new log.
 * @param lower The snapshot that comes first in an inventory.
 */
export function isRestoredBetween(lower: FullEntry, higher: FullEntry): boolean {
  if (!isOfCluster(lower) || !isOfCluster(higher)) return false;
  const [from, to] = [lower.manifest, higher.manifest];
  if (from.clusterId !== to.clusterId) return true;
  return (to.raftIndex ?? Infinity) - (from.raftIndex ?? 0) < to.revision - from.revision;
}
