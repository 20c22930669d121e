import { readClusterRecord, readRepositoryNames, systemClock, type ObjectStore } from '@etcd-ops/core';
import { tell } from '../output/say.ts';
import type { InitContext } from './init-context.ts';

/** The host that has claimed a cluster gets this long for its first backup. */
const FIRST_BACKUP_MS = 180_000;
const POLL_MS = 2_000;

/** Returns whether the cluster was ever backed up: it has a full snapshot, or a second timeline (history). Only object names are read. */
export async function hasBackup(store: ObjectStore, cluster: string, signal: AbortSignal): Promise<boolean> {
  const { newestTimeline, fullsTo } = await readRepositoryNames(store, cluster, { signal });
  return newestTimeline > 1 || fullsTo > 0;
}

/**
 * When several hosts run `init` at once, the one that creates the cluster's record has "claimed" it. The others wait here for its first
 * backup. Returns whether that backup came in time; --plan does not wait.
 */
export async function awaitFirstBackup(
  store: ObjectStore,
  cluster: string,
  { given, signal }: InitContext,
): Promise<boolean> {
  const claimedMs = Date.parse((await readClusterRecord(store, cluster, { signal }))?.createdAt ?? '');
  const deadlineMs = given.plan ? 0 : Math.min(claimedMs, Date.now()) + FIRST_BACKUP_MS;
  if (Date.now() < deadlineMs && given.output !== 'json') {
    tell({ en: 'Waiting for the first backup of the other host ...', zh: '正在等待另一台主机的首次备份……' });
  }
  while (Date.now() < deadlineMs) {
    await systemClock.sleep(POLL_MS, signal);
    if (await hasBackup(store, cluster, signal)) return true;
  }
  return false;
}
