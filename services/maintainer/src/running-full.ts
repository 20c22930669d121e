import { attemptKey, attempts, hasQueuedTask, type Bus } from '@etcd-ops/bus';

/**
 * Returns whether a full snapshot is being taken right now, so that a defragmentation can wait for it. Two kinds of snapshot task do not
 * count as running:
 * - A task that is waiting for an outage to end, because the outage may last for days.
 * - A task that has failed for lack of disk space, because a defragmentation would free disk space.
 */
export async function isFullRunning(bus: Bus, cluster: string): Promise<boolean> {
  const attempt = await attempts(bus).get(attemptKey({ kind: 'full', cluster, id: '' }));
  if (attempt?.value.waitingFor !== undefined || attempt?.value.failure?.code === 'SPOOL_FULL') return false;
  return await hasQueuedTask(bus, { kind: 'full', cluster });
}
