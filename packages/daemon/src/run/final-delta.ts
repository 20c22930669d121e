import { flushEvents, type Bus } from '@etcd-ops/bus';
import { whenAborted, type Logger, type Service } from '@etcd-ops/service-kit';
import { UnflushedMark } from './unflushed-mark.ts';

const FLUSH_TIMEOUT_MS = 15_000;

interface FinalDeltaOptions {
  bus: Bus;
  clusters: () => string[];
  logger: Logger;
  /** The state directory, if it has the event streams. */
  stateDir?: string | undefined;
  /** It is aborted when the daemon no longer waits for its stores. */
  signal?: AbortSignal;
}

/**
 * On shutdown, makes a last delta of each cluster with all captured events. It is ordered between watcher and uploader: services stop in
 * reverse order, so the watcher has ended by then and the uploader still works. If it fails, nothing is lost: the events stay in the stream
 * and become a delta when the daemon starts again. Until then, an `UnflushedMark` tells restores of them.
 */
export function createFinalDelta(options: FinalDeltaOptions): Service {
  const { clusters } = options;
  return {
    name: 'final-delta',
    health: () => ({ live: true, ready: true, detail: 'waits for the end' }),
    async run(signal) {
      for (const cluster of clusters()) await markOf(cluster, options)?.set();
      await whenAborted(signal);
      await Promise.all(clusters().map((cluster) => flushOne(cluster, options)));
    },
  };
}

function markOf(cluster: string, { stateDir }: FinalDeltaOptions): UnflushedMark | undefined {
  return stateDir === undefined ? undefined : new UnflushedMark(stateDir, cluster);
}

async function flushOne(cluster: string, options: FinalDeltaOptions): Promise<void> {
  const { bus, logger, signal } = options;
  const mark = markOf(cluster, options);
  await mark?.set();
  const unstored = await flushEvents(bus, cluster, { timeoutMs: FLUSH_TIMEOUT_MS, isStopping: true, signal }).catch(
    (error: unknown) => {
      if (signal?.aborted !== true) throw error;
      return { reason: 'the store did not take it in time' };
    },
  );
  if (unstored === undefined) {
    await mark?.clear();
    return logger.info({ cluster }, 'The last delta is stored');
  }
  logger.warn({ cluster, reason: unstored.reason }, 'Could not create the last delta; its events stay in the stream');
}
