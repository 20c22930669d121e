import { attemptKey, attempts, hasQueuedTask, type Bus } from '@etcd-ops/bus';

/**
 * Returns whether a full snapshot is being taken. A snapshot that is waiting does not count, because an outage may last for days. Neither
 * does a snapshot that has failed for lack of the disk space that a defragmentation would free.
 */
export async function isFullRunning(bus: Bus, cluster: string): Promise<boolean> {
  const attempt = await attempts(bus).get(attemptKey({ kind: 'full', cluster, id: '' }));
  if (attempt?.value.waitingFor !== undefined || attempt?.value.failure?.code === 'SPOOL_FULL') return false;
  return await hasQueuedTask(bus, { kind: 'full', cluster });
}
