import { readClusterRecord, readRepositoryNames, systemClock, type ObjectStore } from '@etcd-ops/core';
import { tell } from '../output/say.ts';
import type { InitContext } from './init-context.ts';

/** The host that has claimed a cluster gets this long for its first backup. */
const FIRST_BACKUP_MS = 180_000;
const POLL_MS = 2_000;

export async function hasBackup(store: ObjectStore, cluster: string, signal: AbortSignal): Promise<boolean> {
  const { newestTimeline, fullsTo } = await readRepositoryNames(store, cluster, { signal });
  return newestTimeline > 1 || fullsTo > 0;
}

/** Waits for the first backup of the host that has claimed the cluster, and returns whether it came. */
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
