import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { isTimedOut } from '../../base/response-timer.ts';

/**
 * Returns the error of a call to a store. If the caller's deadline has cancelled the call, that is a failure of the store. The circuit
 * breaker sits below this, so a short deadline does not count as an outage there.
 */
export function explainDeadline(
  error: unknown,
  store: { description: string },
  signal: AbortSignal | undefined,
): unknown {
  if (!isEtcdOpsError(error, 'CANCELLED') || !isTimedOut(signal)) return error;
  return new EtcdOpsError('STORE_UNREACHABLE', {
    message: { en: `${store.description} did not answer in time`, zh: `${store.description} 未及时响应` },
  });
}
