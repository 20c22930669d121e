import { fleetId, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { describeError, endWriter, openStore } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';

/** The store may be unreachable; the record then expires by itself. */
const TIMEOUT_MS = 3_000;

/**
 * Ends the writer record of a single backup without deltas. The uploader writes it for a few minutes, and the watcher of a daemon renews it;
 * here there is no watcher, and the next backup from another host or container would be refused meanwhile.
 */
export async function leaveRepository(bus: Bus, { name: cluster, store }: ClusterSpec, logger: Logger): Promise<void> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    await endWriter(await openStore(store), { cluster, writer: await fleetId(bus), signal });
  } catch (error) {
    logger.debug({ cluster, reason: describeError(error) }, 'Could not renew the writer record');
  }
}
