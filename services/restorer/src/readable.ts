import { isEtcdOpsError } from '@etcd-ops/core';

/** Awaits a read from NATS. Returns undefined for a missing stream or an unreadable document, so that neither can fail a status request. */
export async function readable<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    const isPassedOver = (['BUS_FAILED', 'BUS_MESSAGE_INVALID', 'BUS_VERSION_UNKNOWN'] as const).some((code) =>
      isEtcdOpsError(error, code),
    );
    if (isPassedOver) return undefined;
    throw error;
  }
}
