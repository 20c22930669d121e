import type { Bus } from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';

/**
 * Returns undefined where NATS gave no answer in time although it is connected: a busy host may need longer than the timeout of two seconds.
 * For callers that ask again anyway.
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
