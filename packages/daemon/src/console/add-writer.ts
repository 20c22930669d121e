import type { Bus } from '@etcd-ops/bus';
import { isEtcdOpsError, stretched, withTimeout } from '@etcd-ops/core';
import type { FleetConnection } from '@etcd-ops/gateway';
import { systemClock, type Clock } from '@etcd-ops/service-kit';

/** How long to wait for the connection. This is usually enough for the first pages to show the running clusters. */
const WAIT_MS = 10_000;

/**
 * Sets `fleet.writer`, the web console's second NATS connection. It has its own NATS user and carries the requests to live etcd clusters.
 * Waits at most `WAIT_MS` and then lets it connect in the background, because the console can show backups without it.
 * @throws what `connecting` throws meanwhile: CONFIG_INVALID for a wrong setting.
 * @returns `failure`, which never resolves and rejects when `connecting` fails later.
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
