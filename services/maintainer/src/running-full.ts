import { attemptKey, attempts, hasQueuedTask, type Bus } from '@etcd-ops/bus';

/**
 * Returns whether a full snapshot is being taken right now. A snapshot task that is waiting for an outage to end is ignored, because the
 * outage may last for days. A snapshot task that has failed for lack of disk space is also ignored, because a defragmentation would free
 * that space.
 */
export async function isFullRunning(bus: Bus, cluster: string): Promise<boolean> {
  const attempt = await attempts(bus).get(attemptKey({ kind: 'full', cluster, id: '' }));
  if (attempt?.value.waitingFor !== undefined || attempt?.value.failure?.code === 'SPOOL_FULL') return false;
  return await hasQueuedTask(bus, { kind: 'full', cluster });
}
