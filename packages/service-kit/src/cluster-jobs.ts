import type { ClusterSpec } from '@etcd-ops/bus';
import { firstFailure, isEtcdOpsError, monotonicMs } from '@etcd-ops/core';
import { systemClock, type Clock } from './clock.ts';
import type { ClusterRegistry } from './cluster-registry.ts';
import type { Logger } from './logger.ts';
import { retryDelayMs } from './retry.ts';
import { whenAborted } from './when-aborted.ts';

export interface ClusterJobsOptions {
  registry: ClusterRegistry;
  logger: Logger;
  signal: AbortSignal;
  /**
   * The job for one cluster. It receives the cluster's spec, which stays fixed while the job runs. When the spec changes, the job is
   * aborted. Once it has ended, it is started again with the new spec.
   */
  job: (spec: ClusterSpec, signal: AbortSignal) => Promise<void>;
  /** Selects the clusters for this process. By default, all clusters are selected. */
  accepts?: (spec: ClusterSpec) => boolean;
  clock?: Clock;
}

const RESTART_DELAY_MS = 1_000;
const RESTART_DELAY_MS_MAX = 60_000;

interface Job {
  stop: AbortController;
  ended: Promise<void>;
}

/**
 * Runs one job per cluster, and follows added, changed and removed clusters until the signal is aborted and all jobs have ended. A failed
 * job is logged and restarted with backoff. It never stops the other jobs.
 */
export async function runClusterJobs(options: ClusterJobsOptions): Promise<void> {
  const { registry, signal } = options;
  const jobs = new Map<string, Job>();
  const stop = (name: string): Promise<void> => {
    const job = jobs.get(name);
    jobs.delete(name);
    job?.stop.abort();
    return job?.ended ?? Promise.resolve();
  };
  // Shutdown also waits for the jobs that have been stopped, but have not ended yet.
  const stopping = new Set<Promise<void>>();
  const unsubscribe = registry.subscribe(({ kind, spec }) => {
    const previousJobEnded = stop(spec.name);
    stopping.add(previousJobEnded);
    void previousJobEnded.finally(() => stopping.delete(previousJobEnded));
    if (kind === 'removed' || signal.aborted || options.accepts?.(spec) === false) return;
    const controller = new AbortController();
    jobs.set(spec.name, {
      stop: controller,
      ended: previousJobEnded.then(() => keepRunning(spec, controller.signal, options)),
    });
  });
  await whenAborted(signal);
  unsubscribe();
  await Promise.all([...[...jobs.keys()].map(stop), ...stopping]);
}

async function keepRunning(
  spec: ClusterSpec,
  signal: AbortSignal,
  { job, logger, clock = systemClock }: ClusterJobsOptions,
): Promise<void> {
  for (let attempt = 1; !signal.aborted; attempt++) {
    const startedMs = monotonicMs(clock);
    try {
      await job(spec, signal);
      return;
    } catch (thrown) {
      const error = firstFailure(thrown);
      if (signal.aborted) {
        if (!isEtcdOpsError(error, 'CANCELLED')) {
          logger.warn('cluster-job-stop-failed', { cluster: spec.name, error });
        }
        return;
      }
      // Reset the backoff after a long successful run.
      if (monotonicMs(clock) - startedMs > RESTART_DELAY_MS_MAX) attempt = 1;
      const delayMs = retryDelayMs(attempt, { delayMs: RESTART_DELAY_MS, delayMsMax: RESTART_DELAY_MS_MAX });
      logger.error('cluster-job-failed', { cluster: spec.name, error, delayMs });
      await clock.sleep(delayMs, signal).catch(() => undefined);
    }
  }
}
