import { rm } from 'node:fs/promises';
import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import { displacedStore, monotonicMs, orError, repeatEvery } from '@etcd-ops/core';
import { FenceFiles, reviewCluster } from '@etcd-ops/writer';
import { startLastingDaemon } from './lasting-daemon.ts';
import type { Daemon, DaemonOptions } from './start-daemon.ts';
import { logUnreadableFence } from './unreadable-fence.ts';

type Options = Pick<DaemonOptions, 'stateDir' | 'logger'> & { pollPeriodMs?: number };

const POLL_MS = 5_000;
/** How often a fenced daemon checks whether it may write again. The interval is long, because each check has to list the repository. */
const REVIEW_PERIOD_MS = 30_000;

/**
 * Regularly checks whether this process must stay fenced, until the signal is aborted. During a dispute, a second set of services backs up
 * the fenced host's etcd to a separate directory. So neither host loses changes before an operator chooses one of the two histories.
 */
export async function attendFences(
  clusters: () => readonly ClusterSpec[],
  options: Options,
  signal: AbortSignal,
): Promise<void> {
  const reviewDueMs = new Map<string, number>();
  /** The services that run for open disputes, by their state directory. */
  const displacedDaemons = new Map<string, Daemon>();
  /** The clusters whose fence file could not be read at the previous poll. */
  const unreadable = new Set<string>();
  const attendCluster = async (spec: ClusterSpec, unneeded: Map<string, Daemon>): Promise<void> => {
    const files = new FenceFiles(options.stateDir, spec);
    if ((await files.readFencing()) === undefined) return;
    const isReviewDue = monotonicMs() >= (reviewDueMs.get(spec.name) ?? -Infinity);
    if (isReviewDue) reviewDueMs.set(spec.name, monotonicMs() + REVIEW_PERIOD_MS);
    if (isReviewDue) await reviewCluster(spec, files, signal);
    // The file is read again, because the review may have changed or ended the fence.
    const disputedTimeline = (await files.readFencing())?.disputes;
    // Each dispute has its own state directory, which is named after the fence file and the disputed timeline.
    const stateDir = files.fencePath.replace(/\.json$/, `-${disputedTimeline}`);
    // `delete` returns true if the services for this dispute already run, and keeps them running. A start is tried once per review.
    if (disputedTimeline === undefined || unneeded.delete(stateDir) || !isReviewDue) return;
    await startDisplacedDaemon(spec, disputedTimeline, { ...options, stateDir }).then(
      (daemon) => displacedDaemons.set(stateDir, daemon),
      (error: unknown) => options.logger.error('repository-in-use', { cluster: spec.name, error }),
    );
  };
  const attend = async (): Promise<void> => {
    // `attendCluster` removes the services that are still needed from this map. The others are stopped below.
    const unneeded = new Map(displacedDaemons);
    for (const spec of clusters()) {
      const error = await orError(() => attendCluster(spec, unneeded));
      if (error === undefined) unreadable.delete(spec.name);
      else {
        if (!unreadable.has(spec.name)) logUnreadableFence(options.logger, error);
        unreadable.add(spec.name);
        // Stop nothing in this round, because a dispute may still be open, and its state directory may have a backlog.
        unneeded.clear();
      }
    }
    for (const [stateDir, daemon] of unneeded) {
      displacedDaemons.delete(stateDir);
      await daemon
        .stop()
        .then(() => rm(stateDir, { recursive: true }))
        .catch(() => undefined);
    }
  };
  await repeatEvery(attend, { everyMs: options.pollPeriodMs ?? POLL_MS, signal });
  await Promise.allSettled([...displacedDaemons.values()].map((daemon) => daemon.stop()));
}

/**
 * Starts the services that back up a cluster to a separate directory, while this daemon is fenced. These services send no notifications,
 * make no copies, and do not defragment or compact etcd.
 */
async function startDisplacedDaemon(
  spec: ClusterSpec,
  timeline: number,
  { stateDir, logger }: Options,
): Promise<Daemon> {
  const { destinations: _destinations, defrag: _defrag, compaction: _compaction, ...kept } = spec;
  return await startLastingDaemon({
    clusters: [clusterSpecSchema.parse({ ...kept, store: displacedStore(spec.store, spec.name, timeline) })],
    stateDir,
    logger: logger.child({ destination: `displaced-${timeline}` }),
    restoreRoots: [],
    http: { host: '127.0.0.1', port: 0 },
  });
}
