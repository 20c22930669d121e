import { WAIT_RECORD_MS, type Attempt, type StandingFailure } from '@etcd-ops/bus';

/** A waiting task's record is ignored after this time, because no worker renews it any more. The limit allows for clock skew. */
const WAIT_RECORD_AGE_MS_MAX = 10 * WAIT_RECORD_MS;

/** Returns the current failure of a task that is being retried or waits for its store, for status reports. */
export function standingAttempt(
  kind: string,
  { failure, failingSince: since, attempts, waitingFor, updatedAt }: Attempt,
): StandingFailure[] {
  // A task that only waits has no failed attempt. Its record is left over if no worker has renewed it for a long time.
  const isLeftOver =
    attempts === 0 && waitingFor !== undefined && Date.now() - Date.parse(updatedAt) > WAIT_RECORD_AGE_MS_MAX;
  // A reboot or a SIGKILL interrupts one attempt, and this record is written as the next one begins. Only a second crash is a failure.
  const wasInterrupted = attempts === 1 && failure?.code === 'WORKER_VANISHED';
  if (failure === undefined || isLeftOver || wasInterrupted) return [];
  return [{ of: kind, ...failure, at: updatedAt, ...(since && { since }), ...(attempts > 0 ? { attempts } : {}) }];
}
