import type { Bus } from '@etcd-ops/bus';
import { isEtcdOpsError, stretched, withTimeout } from '@etcd-ops/core';
import type { FleetConnection } from '@etcd-ops/gateway';
import { systemClock, type Clock } from '@etcd-ops/service-kit';

/**
 * How long to wait for the NATS connection that carries the web console's requests to live etcd clusters. The connection is usually ready
 * within this time, so the console can show live etcd data as soon as it starts serving.
 */
const WAIT_MS = 10_000;

/**
 * Sets `fleet.writer`, the web console's second NATS connection. This connection has its own NATS user, and carries the requests to live
 * etcd clusters. The function waits at most `WAIT_MS` for the connection, which then continues to connect in the background. The console
 * can show backups without this connection.
 * @throws the error of `connecting` during the wait, such as CONFIG_INVALID for a wrong setting.
 * @returns `failure`, a promise that never resolves, and that rejects if `connecting` fails after the wait.
 */
export async function addWriter(
  fleet: Pick<FleetConnection, 'writer'>,
  connecting: Promise<Bus | undefined>,
  { signal, clock = systemClock }: { signal: AbortSignal; clock?: Clock },
): Promise<{ failure: Promise<never> }> {
  const { promise: failure, reject } = Promise.withResolvers<never>();
  failure.catch(() => undefined);
  const added = connecting.then(
    (writer) => void (fleet.writer = writer),
    (error: unknown) => {
      // CANCELLED means that the process is shutting down.
      if (!isEtcdOpsError(error, 'CANCELLED')) reject(error);
    },
  );
  await withTimeout(Promise.race([added, failure]), stretched(WAIT_MS), { signal, clock });
  return { failure };
}
