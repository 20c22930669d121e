import { lastEvent, type Bus, type ClusterSpec } from '@etcd-ops/bus';
import { describeError, pollUntil, responseTimeout } from '@etcd-ops/core';
import { whenAborted, type Service, type ServiceContext } from '@etcd-ops/service-kit';
import { unlessBusy } from './unless-busy.ts';

const POLL_MS = 50;
/** How long a shutdown waits for etcd's latest writes to be captured, for all clusters together. It is short, to keep shutdowns fast. */
const CAPTURE_TIMEOUT_MS = 2_000;

/**
 * Creates a service that waits on shutdown until all writes that etcd has acknowledged so far are captured. Without this wait, the watcher
 * could stop while a write is still on its way from etcd. Writes that arrive after the timeout are captured at the next start.
 */
export function createLastWrites(context: ServiceContext): Service {
  return {
    name: 'last-writes',
    health: () => ({ live: true, ready: true, detail: 'waits for the end' }),
    async run(signal) {
      await whenAborted(signal);
      const timeout = responseTimeout(CAPTURE_TIMEOUT_MS);
      await Promise.all(context.clusters.all().map((spec) => awaitHead(spec, context, timeout)));
    },
  };
}

async function awaitHead(spec: ClusterSpec, { bus, etcd, logger }: ServiceContext, signal: AbortSignal): Promise<void> {
  if (spec.snapshots.deltaPeriodMs === 0) return;
  try {
    await using loan = await etcd.borrow(spec, { signal });
    const { head } = await loan.cluster.chooseForWatch({ signal });
    await isCaptured(bus, { cluster: spec.name, revision: head.revision }, signal);
  } catch (error) {
    logger.debug('last-writes-unknown', { cluster: spec.name, reason: describeError(error) });
  }
}

/** Waits until everything up to the revision is in the event stream; returns false when the signal is aborted before that. */
export async function isCaptured(
  bus: Bus,
  { cluster, revision }: { cluster: string; revision: number },
  signal: AbortSignal,
): Promise<boolean> {
  const hasArrived = async () => ((await unlessBusy(bus, lastEvent(bus, cluster)))?.last ?? -Infinity) >= revision;
  const probe = async () => (signal.aborted ? 'stopped' : await hasArrived());
  return (await pollUntil(probe, { everyMs: POLL_MS, timeoutMs: Infinity })) === true;
}
