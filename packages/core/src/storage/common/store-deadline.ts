import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { isTimedOut } from '../../base/response-timer.ts';

/**
 * If a call was cancelled because the caller's deadline expired, converts the error into a store timeout. Returns other errors unchanged.
 * The store's circuit breaker sees only the unconverted error, so it does not mistake a short deadline for an outage.
 */
export function explainDeadline(
  error: unknown,
  store: { description: string },
  signal: AbortSignal | undefined,
): unknown {
  if (!isEtcdOpsError(error, 'CANCELLED') || !isTimedOut(signal)) return error;
  return new EtcdOpsError('STORE_UNREACHABLE', {
    message: { en: `${store.description} did not respond in time`, zh: `${store.description} 未及时响应` },
  });
}
