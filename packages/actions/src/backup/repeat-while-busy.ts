import { isNotPermitted, isNotServed } from '@etcd-ops/bus';
import { isEtcdOpsError, retry, type RetryOptions } from '@etcd-ops/core';

const ATTEMPTS_MAX = 4;
const FIRST_DELAY_MS = 2_000;

/** Returns whether a request timed out, in the caller or in the service, or failed because of a temporary NATS error. */
export function isBusy(error: unknown): boolean {
  const isOfBus = isEtcdOpsError(error, 'BUS_UNREACHABLE') || isEtcdOpsError(error, 'BUS_FAILED');
  return isOfBus && !isNotServed(error) && !isNotPermitted(error);
}

/** Repeats a request that the services have not answered in time. */
export async function repeatWhileBusy<Answer>(ask: () => Promise<Answer>, options: RetryOptions): Promise<Answer> {
  return await retry(ask, { attemptsMax: ATTEMPTS_MAX, delayMs: FIRST_DELAY_MS, shouldRetry: isBusy, ...options });
}
