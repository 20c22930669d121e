import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { isTimedOut } from '../../base/response-timer.ts';

/**
 * Converts a call that the caller's deadline has cancelled into a timeout of the store, and returns other errors unchanged. The circuit
 * breaker is in a lower layer, so it does not count a short deadline as an outage.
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
