import { pollUntil, readClusterRecord, readRepositoryNames, type ObjectStore } from '@etcd-ops/core';
import { tell } from '../output/say.ts';
import type { InitContext } from './init-context.ts';

/** How long a host waits for the cluster's first backup, which is taken by the host that created the cluster's record. */
const FIRST_BACKUP_MS = 180_000;
const POLL_MS = 2_000;

/** Returns whether the cluster was ever backed up: it has a full snapshot, or a second timeline. Only object names are read. */
export async function hasBackup(store: ObjectStore, cluster: string, signal: AbortSignal): Promise<boolean> {
  const { newestTimeline, fullsTo } = await readRepositoryNames(store, cluster, { signal });
  return newestTimeline > 1 || fullsTo > 0;
}

/**
 * When several hosts run `init` at once, the host that creates the cluster's record has "claimed" the cluster. The other hosts wait here
 * for its first backup. Returns whether that backup arrived in time. With --plan, it does not wait.
 */
export async function awaitFirstBackup(
  store: ObjectStore,
  cluster: string,
  { given, signal }: InitContext,
): Promise<boolean> {
  const claimedMs = Date.parse((await readClusterRecord(store, cluster, { signal }))?.createdAt ?? '');
  const timeoutMs = given.plan ? 0 : FIRST_BACKUP_MS - Math.max(0, Date.now() - claimedMs);
  if (timeoutMs > 0 && given.output !== 'json') {
    tell({ en: 'Waiting for the first backup of the other host ...', zh: '正在等待另一台主机的首次备份……' });
  }
  return (await pollUntil(() => hasBackup(store, cluster, signal), { everyMs: POLL_MS, timeoutMs, signal })) === true;
}
