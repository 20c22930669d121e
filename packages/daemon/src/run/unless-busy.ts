import type { Bus } from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';

/**
 * Awaits a NATS request for a caller that polls. Returns undefined if the request times out while NATS is connected, because a busy host
 * may need longer than the timeout of two seconds.
 */
export async function unlessBusy<Answer>(
  bus: Pick<Bus, 'connected'>,
  answer: Promise<Answer>,
): Promise<Answer | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (bus.connected && isEtcdOpsError(error, 'BUS_UNREACHABLE')) return undefined;
    throw error;
  }
}
