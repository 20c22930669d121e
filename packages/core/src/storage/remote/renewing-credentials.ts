import { nextBackoffMs } from '../../base/backoff.ts';
import { monotonicMs, type Clock } from '../../base/clock.ts';
import { isEtcdOpsError } from '../../base/errors.ts';
import { answerWithin } from '../../base/response-timer.ts';
import { unlessAborted } from '../common/part-reader.ts';
import { NoCredentialsError } from '../common/store-failures.ts';
import { aroundEachRequest } from './each-request.ts';
import type { RemoteBucket } from './remote-bucket.ts';

/**
 * The initial delay between two renewals of the credentials. A delay is needed because each renewal may call a token service. It doubles as
 * long as the store keeps rejecting the credentials.
 */
const PAUSE_MS_MIN = 1_000;
const PAUSE_MS_MAX = 60_000;
/** The timeout of a renewal, so that a hanging source, such as a `credential_process`, does not block the rejected requests forever. */
const RENEWAL_MS_MAX = 30_000;

/**
 * Reloads the credentials when the store rejects them, and repeats the request once if they have changed. Requests that are rejected at the
 * same time share one renewal.
 */
export function renewingCredentials(inner: RemoteBucket, clock: Clock): RemoteBucket {
  const { credentials } = inner;
  if (credentials === undefined) return inner;
  // Increases whenever a renewal has changed the credentials.
  let generation = 0;
  let pauseMs = 0;
  let nextRenewalMs = -Infinity;
  let renewal = Promise.resolve();

  const renew = async (): Promise<void> => {
    // After a long time without a rejection, the delay starts from its minimum again.
    const isNewTrouble = monotonicMs(clock) - nextRenewalMs > PAUSE_MS_MAX;
    pauseMs = isNewTrouble ? PAUSE_MS_MIN : nextBackoffMs(pauseMs, PAUSE_MS_MAX);
    // No second renewal starts while this one runs.
    nextRenewalMs = Infinity;
    // If the renewal fails, the caller gets the store's original error.
    if (await answerWithin(credentials.renew(), RENEWAL_MS_MAX).catch(() => false)) generation++;
    nextRenewalMs = monotonicMs(clock) + pauseMs;
  };
  const isRefusal = (error: unknown): boolean =>
    !(error instanceof NoCredentialsError) && credentials.refusals.some((code) => isEtcdOpsError(error, code));

  return aroundEachRequest(inner, async ({ signal, isStream }, send) => {
    const sentWith = generation;
    try {
      return await send();
    } catch (error) {
      if (!isRefusal(error)) throw error;
      if (generation === sentWith && monotonicMs(clock) >= nextRenewalMs) renewal = renew();
      await unlessAborted(renewal, signal);
      // Do not repeat the request with the same credentials, or with a body that can be sent only once.
      if (generation === sentWith || isStream) throw error;
      return await send();
    }
  });
}
