import { clusterPrefix, describeError, isEtcdOpsError, type ObjectStore } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';

/**
 * The interval between two searches for files that crashed processes left behind. These files cost storage but do no harm, so a rare search
 * is enough. If `olderThanMs` is shorter than this interval, searches run every `olderThanMs` instead.
 */
const SWEEP_PERIOD_MS = 3_600_000;

export interface SweepRequest {
  store: ObjectStore;
  cluster: string;
  /** The minimum age of the files to remove. A newer file may belong to an upload that is still running. */
  olderThanMs: number;
  nowMs: number;
  signal: AbortSignal;
}

/** Removes the partial uploads and temporary files that crashed processes have left behind. */
export class AbandonedSweep {
  readonly #logger: Logger;
  readonly #sweptAtMs = new Map<string, number>();

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /**
   * Removes the leftovers in one repository. If the store refuses, that is logged, and the garbage collection continues.
   * @returns the number of items removed.
   */
  async run({ store, cluster, olderThanMs, nowMs, signal }: SweepRequest): Promise<number> {
    const sweptAtMs = this.#sweptAtMs.get(cluster) ?? -Infinity;
    if (store.sweepAbandoned === undefined || nowMs - sweptAtMs < Math.min(SWEEP_PERIOD_MS, olderThanMs)) return 0;
    try {
      const swept = await store.sweepAbandoned(clusterPrefix(cluster), { olderThanMs, nowMs, signal });
      this.#sweptAtMs.set(cluster, nowMs);
      if (swept > 0) this.#logger.info('leftovers-removed', { cluster, swept });
      return swept;
    } catch (error) {
      if (isEtcdOpsError(error, 'CANCELLED')) throw error;
      this.#sweptAtMs.set(cluster, nowMs);
      const remedy = isEtcdOpsError(error) ? error.remedy : undefined;
      this.#logger.warn('leftovers-kept', { cluster, error: describeError(error), remedy });
      return 0;
    }
  }
}
