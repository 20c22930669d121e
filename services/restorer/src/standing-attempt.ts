import { WAIT_RECORD_MS, type Attempt, type StandingFailure } from '@etcd-ops/bus';

/** A worker of 0.5 that finishes a task which had waited leaves its record behind. The limit allows for clocks that differ. */
const WAIT_RECORD_AGE_MS_MAX = 10 * WAIT_RECORD_MS;

/** Returns the failure of a task that is retried, or that waits for its store. */
export function standingAttempt(
  kind: string,
  { failure, failingSince: since, attempts, waitingFor, updatedAt }: Attempt,
): StandingFailure[] {
  const isLeftOver =
    attempts === 0 && waitingFor !== undefined && Date.now() - Date.parse(updatedAt) > WAIT_RECORD_AGE_MS_MAX;
  if (failure === undefined || isLeftOver) return [];
  return [{ of: kind, ...failure, at: updatedAt, ...(since && { since }), ...(attempts > 0 ? { attempts } : {}) }];
}
