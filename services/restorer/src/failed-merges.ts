import {
  backoffMs,
  DamagedObjectError,
  monotonicMs,
  windowName,
  type MergeDoubts,
  type MergeJob,
} from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';

interface Failed {
  failures: number;
  untilMs: number;
}

const PAUSE_MS = 3_600_000;
const PAUSE_MS_MAX = 24 * 3_600_000;
/** This long after its pause, a failure is forgotten, and the next one counts as the first. */
const FORGOTTEN_AFTER_MS = 2 * PAUSE_MS_MAX;

/**
 * Backs off from merges that have failed, so that their inputs are not downloaded again at every run. A merge joins the small deltas of one
 * time window into one object. The backoff is kept in memory only: another process finds out with one attempt.
 */
export class FailedMerges {
  readonly #clock: Pick<Clock, 'now'>;
  readonly #failed = { keys: new Map<string, Map<string, Failed>>(), windows: new Map<string, Map<string, Failed>>() };

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** Starts or doubles a backoff: for the object key of a damaged delta if the error names one, and otherwise for the whole window. */
  note(job: MergeJob, error: unknown): void {
    const isOfInput = error instanceof DamagedObjectError && job.inputs.some(({ key }) => key === error.objectKey);
    const kind = isOfInput ? 'keys' : 'windows';
    const name = isOfInput ? error.objectKey : windowName(job);
    const known = this.#failed[kind].get(job.cluster) ?? new Map<string, Failed>();
    this.#failed[kind].set(job.cluster, known);
    const nowMs = monotonicMs(this.#clock);
    for (const [old, { untilMs }] of known) if (untilMs + FORGOTTEN_AFTER_MS < nowMs) known.delete(old);
    const failures = (known.get(name)?.failures ?? 0) + 1;
    known.set(name, { failures, untilMs: nowMs + backoffMs(failures, { firstMs: PAUSE_MS, maxMs: PAUSE_MS_MAX }) });
  }

  /** Removes a window that was merged after all. */
  forget(job: MergeJob): void {
    this.#failed.windows.get(job.cluster)?.delete(windowName(job));
    for (const { key } of job.inputs) this.#failed.keys.get(job.cluster)?.delete(key);
  }

  /** Returns the windows and deltas that are paused now. */
  of(cluster: string): MergeDoubts {
    const nowMs = monotonicMs(this.#clock);
    const namesOf = (found: Map<string, Map<string, Failed>>): Set<string> =>
      new Set([...(found.get(cluster) ?? [])].filter(([, { untilMs }]) => untilMs > nowMs).map(([name]) => name));
    return { keys: namesOf(this.#failed.keys), windows: namesOf(this.#failed.windows) };
  }
}
