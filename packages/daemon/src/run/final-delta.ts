import { flushEvents, type Bus } from '@etcd-ops/bus';
import { whenAborted, type Logger, type Service } from '@etcd-ops/service-kit';

const FLUSH_TIMEOUT_MS = 15_000;

/**
 * On shutdown, makes a last delta of each cluster with all captured events. It is ordered between watcher and uploader: services stop in
 * reverse order, so the watcher has ended by then and the uploader still works. If it fails, nothing is lost: the events stay in the stream
 * and become a delta when the daemon starts again.
 */
export function createFinalDelta(options: { bus: Bus; clusters: () => string[]; logger: Logger }): Service {
  const { bus, clusters, logger } = options;
  return {
    name: 'final-delta',
    health: () => ({ live: true, ready: true, detail: 'waits for the end' }),
    async run(signal) {
      await whenAborted(signal);
      await Promise.all(clusters().map((cluster) => flushOne(bus, cluster, logger)));
    },
  };
}

async function flushOne(bus: Bus, cluster: string, logger: Logger): Promise<void> {
  const unstored = await flushEvents(bus, cluster, { timeoutMs: FLUSH_TIMEOUT_MS, isStopping: true });
  if (unstored === undefined) return logger.info({ cluster }, 'The last delta is stored');
  logger.warn({ cluster, reason: unstored.reason }, 'Could not create the last delta; its events stay in the stream');
}
