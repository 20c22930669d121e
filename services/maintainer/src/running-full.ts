import { attemptKey, attempts, hasQueuedTask, type Bus } from '@etcd-ops/bus';

/** A full that waits does not count, because an outage may last for days. Nor does one that lacks the very room. */
export async function isFullRunning(bus: Bus, cluster: string): Promise<boolean> {
  const attempt = await attempts(bus).get(attemptKey({ kind: 'full', cluster, id: '' }));
  if (attempt?.value.waitingFor !== undefined || attempt?.value.failure?.code === 'SPOOL_FULL') return false;
  return await hasQueuedTask(bus, { kind: 'full', cluster });
}
