import { retry } from '@etcd-ops/core';
import { isDefiniteRefusal, toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';

/** The concurrency limit of `fetchAll` for reads from NATS. A thousand sequential reads would take a second. */
export const BUS_READS = { readsAhead: 16 };
const DEADLINE_MS = { election: 30_000, loneServer: 10_000 };

/**
 * Retries a read until NATS returns a result, NATS refuses the read, or the connection is lost. Retries are needed because a stream does
 * not answer during its leader election.
 * @throws EtcdOpsError BUS_FAILED, BUS_UNREACHABLE.
 */
export async function retryRead<T>(
  bus: Bus,
  what: string,
  read: () => Promise<T>,
  deadlineMs = bus.isClustered ? DEADLINE_MS.election : DEADLINE_MS.loneServer,
): Promise<T> {
  const shouldRetry = (error: unknown): boolean => {
    const { code, cause } = toBusError(error, what);
    return bus.connected && ['BUS_UNREACHABLE', 'BUS_FAILED'].includes(code) && !isDefiniteRefusal(cause);
  };
  try {
    return await retry(read, { deadlineMs, delayMsMax: 1_000, shouldRetry });
  } catch (error) {
    throw toBusError(error, what);
  }
}
