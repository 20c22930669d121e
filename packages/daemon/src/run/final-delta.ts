import { flushEvents, type Bus } from '@etcd-ops/bus';
import { whenAborted, type Logger, type Service } from '@etcd-ops/service-kit';
import { UnflushedMark } from './unflushed-mark.ts';

const FLUSH_TIMEOUT_MS = 15_000;

interface FinalDeltaOptions {
  bus: Bus;
  clusters: () => string[];
  logger: Logger;
  /** The state directory, if it contains the event streams (that is, with a private NATS). */
  stateDir?: string | undefined;
  /** This signal is aborted when the stopping daemon gives up waiting for its stores. */
  signal?: AbortSignal;
}

/**
 * Creates a service that uploads all captured events of each cluster as a last delta on shutdown. This service is started after the
 * uploader and before the watcher. Services stop in reverse order, so during the last upload the watcher has stopped and the uploader is
 * still running. If the upload fails, nothing is lost: the events stay in the stream and become a delta when the daemon starts again. Until
 * then, a marker (`UnflushedMark`) lets a restore detect that some changes are not uploaded.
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
      return { reason: 'the upload to the store timed out' };
    },
  );
  if (unstored === undefined) {
    await mark?.clear();
    return logger.info('last-delta-stored', { cluster });
  }
  logger.warn('last-delta-failed', { cluster, reason: unstored.reason });
}
