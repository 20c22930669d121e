import {
  backoffMs,
  DamagedObjectError,
  monotonicMs,
  windowName,
  type MergeDoubts,
  type MergeJob,
} from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';

interface Backoff {
  failures: number;
  untilMs: number;
}

const PAUSE_MS = 3_600_000;
const PAUSE_MS_MAX = 24 * 3_600_000;
/** A failure is forgotten this long after its backoff has ended, and the next failure starts with the shortest backoff again. */
const FORGOTTEN_AFTER_MS = 2 * PAUSE_MS_MAX;

/**
 * Delays the retry of failed merges, so that their deltas are not downloaded again at every run. A merge joins the small deltas of one time
 * window into one object. The backoff is kept only in memory, because a new process needs just one attempt to detect the same failure.
 */
export class FailedMerges {
  readonly #clock: Pick<Clock, 'now'>;
  /** The backoffs by cluster, and then by the object key of a delta (`keys`) or by the name of a window (`windows`). */
  readonly #backoffs = {
    keys: new Map<string, Map<string, Backoff>>(),
    windows: new Map<string, Map<string, Backoff>>(),
  };

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /**
   * Records a failed merge, and starts or doubles the delay before the next attempt. If the error identifies a damaged delta, the delay
   * applies only to that delta. Otherwise it applies to all deltas in the merge's time window.
   */
  note(job: MergeJob, error: unknown): void {
    const isDamagedInput = error instanceof DamagedObjectError && job.inputs.some(({ key }) => key === error.objectKey);
    const kind = isDamagedInput ? 'keys' : 'windows';
    const name = isDamagedInput ? error.objectKey : windowName(job);
    const clusterBackoffs = this.#backoffs[kind].get(job.cluster) ?? new Map<string, Backoff>();
    this.#backoffs[kind].set(job.cluster, clusterBackoffs);
    const nowMs = monotonicMs(this.#clock);
    for (const [oldName, { untilMs }] of clusterBackoffs) {
      if (untilMs + FORGOTTEN_AFTER_MS < nowMs) clusterBackoffs.delete(oldName);
    }
    const failures = (clusterBackoffs.get(name)?.failures ?? 0) + 1;
    clusterBackoffs.set(name, {
      failures,
      untilMs: nowMs + backoffMs(failures, { firstMs: PAUSE_MS, maxMs: PAUSE_MS_MAX }),
    });
  }

  /** Clears the backoff of a time window that has been merged successfully. */
  forget(job: MergeJob): void {
    this.#backoffs.windows.get(job.cluster)?.delete(windowName(job));
    for (const { key } of job.inputs) this.#backoffs.keys.get(job.cluster)?.delete(key);
  }

  /** Returns the time windows and deltas that are currently in backoff. */
  of(cluster: string): MergeDoubts {
    const nowMs = monotonicMs(this.#clock);
    const activeNames = (byCluster: Map<string, Map<string, Backoff>>): Set<string> =>
      new Set([...(byCluster.get(cluster) ?? [])].filter(([, { untilMs }]) => untilMs > nowMs).map(([name]) => name));
    return { keys: activeNames(this.#backoffs.keys), windows: activeNames(this.#backoffs.windows) };
  }
}
