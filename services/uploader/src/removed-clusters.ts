import { releaseStream, type ClusterSpec, type DeltaTask } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { retry, whenAborted, type ServiceContext } from '@etcd-ops/service-kit';
import { flushTask } from './delta-task.ts';

/** How long to wait for the watcher to publish the changes that it has already received. */
const WATCHER_STOP_MS = 3_000;
/** The retries continue long enough to survive a one-hour outage of the store. */
const RETRIES = { delayMs: 5_000, delayMsMax: 60_000, deadlineMs: 3_600_000 };

type StoreDelta = (task: DeltaTask, spec: ClusterSpec) => Promise<unknown>;

/**
 * Uploads the remaining changes of each cluster that is removed from the configuration, and then deletes the cluster's event stream. A
 * queued task cannot do this, because its worker would no longer find the cluster's settings. Every uploader attempts the upload. That is
 * safe, because repeating an upload is harmless, just as when a task is retried.
 */
export async function drainRemovedClusters(
  context: ServiceContext,
  storeDelta: StoreDelta,
  signal: AbortSignal,
): Promise<void> {
  const { clusters, clock, logger } = context;
  const draining = new Set<Promise<void>>();
  // Handle one cluster at a time, because a whole fleet may be removed at once, and each delta is built in memory.
  let turn: Promise<unknown> = Promise.resolve();
  const drain = async (spec: ClusterSpec): Promise<void> => {
    const attempt = async (): Promise<void> => {
      if (!signal.aborted) await drainOnce(spec, context, storeDelta);
    };
    try {
      await clock.sleep(WATCHER_STOP_MS, signal);
      await retry(() => (turn = turn.then(attempt, attempt)), { ...RETRIES, clock, signal });
    } catch (error) {
      if (!signal.aborted) logger.warn('stream-kept', { cluster: spec.name, error });
    }
  };
  const unsubscribe = clusters.subscribe(({ kind, spec }) => {
    if (kind !== 'removed') return;
    const done: Promise<void> = drain(spec).finally(() => draining.delete(done));
    draining.add(done);
  });
  await whenAborted(signal);
  unsubscribe();
  await Promise.all(draining);
}

async function drainOnce(spec: ClusterSpec, { bus, clock }: ServiceContext, storeDelta: StoreDelta): Promise<void> {
  const cluster = spec.name;
  const unstored = await releaseStream(bus, cluster);
  if (unstored === undefined) return;
  await storeDelta(flushTask(cluster, unstored.lastSequence, clock), spec);
  if ((await releaseStream(bus, cluster)) === undefined) return;
  throw new EtcdOpsError('BUS_FAILED', {
    message: `NATS still holds changes of ${cluster} that have not been uploaded to the backup store`,
  });
}
