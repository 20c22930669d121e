import { readSuccess, readSummary, type TaskResult } from '@etcd-ops/bus';
import { areMostKeysLost, type Origin } from '@etcd-ops/core';
import type { HistoryMetrics } from './alert-metrics.ts';
import { findBump, FULL_WAIT_MS } from '../notify/explain-gap.ts';

/** A jump from the revision `after` to the higher revision `before`. Either there is a gap, or a restore bumped the revision. */
interface Jump {
  timeline: number;
  after: number;
  before: number;
  atMs: number;
}

interface StoredFull {
  timeline: number;
  revision: number;
  origins: Origin[];
}

interface ClusterLosses {
  /** The revision jumps that are not classified yet. Only the next full snapshot shows whether a jump is a gap or a restore. */
  jumps: Jump[];
  newestFull?: StoredFull;
  /**
   * Set after most keys were lost. `keys` is the number of keys before the loss. If etcd's history diverged with the loss, `forkedTo` is
   * the number of the new timeline.
   */
  lostKeys?: { keys: number; forkedTo: number | undefined } | undefined;
  /** The number of the timeline that began when a different etcd cluster was found at the endpoints. */
  replacedIn?: number | undefined;
}

/**
 * Sets the metrics of lost revisions and lost keys. These metrics depend on several entries of the task
 * history. Only the next full snapshot distinguishes a gap from a restore, and a later restore resolves a loss.
 */
export class LossMetrics {
  readonly #clusters = new Map<string, ClusterLosses>();
  readonly #metrics: Pick<HistoryMetrics, 'started' | 'lost'>;

  constructor(metrics: Pick<HistoryMetrics, 'started' | 'lost'>) {
    this.#metrics = metrics;
  }

  clear(): void {
    this.#clusters.clear();
  }

  forget(cluster: string): void {
    this.#clusters.delete(cluster);
  }

  /** Processes one entry of the task history. Entries MUST come in order. */
  note(result: TaskResult): void {
    const losses = this.#clusters.get(result.cluster) ?? { jumps: [] };
    this.#clusters.set(result.cluster, losses);
    if (result.kind === 'full' && result.ok) this.#noteFull(result, losses);
    this.#noteJumps(result, losses);
  }

  /** Classifies the open jumps as a restore (dropped), as a gap (the metric is set), or as still unknown (kept for later). */
  #noteJumps(result: TaskResult, losses: ClusterLosses): void {
    const { cluster, kind, ok } = result;
    const atMs = Date.parse(result.finishedAt);
    // `readSuccess` returns an empty summary unless this is a successful delta task.
    const { starts = [] } = readSuccess('delta', result);
    const newJumps = starts
      .filter(({ cause }) => cause === 'gap')
      .map(({ timeline = 1, after = 0, revision: before = after }) => ({ timeline, after, before, atMs }));
    const { timeline = 0, revision = 0, origins = [] } = losses.newestFull ?? {};
    const unclassified: Jump[] = [];
    for (const jump of [...losses.jumps, ...newJumps]) {
      // The jump is the revision bump of a restore, so nothing was lost.
      if (timeline === jump.timeline && findBump(origins, jump) !== undefined) continue;
      const hasLaterFull = timeline > jump.timeline || (timeline === jump.timeline && revision > jump.after);
      // Stop waiting for a full snapshot if it has failed or takes too long.
      const isOverdue = (kind === 'full' && !ok) || atMs - jump.atMs >= FULL_WAIT_MS;
      if (hasLaterFull || isOverdue) this.#metrics.started.set({ cluster, cause: 'gap' }, atMs / 1_000);
      else unclassified.push(jump);
    }
    losses.jumps = unclassified;
  }

  /** Clears the losses that this full snapshot resolves, and records the new ones. `lost` is the time of the loss, or 0 for none. */
  #noteFull(result: TaskResult, losses: ClusterLosses): void {
    const { cluster, summary } = result;
    const { lost } = this.#metrics;
    const { timeline = 1, revision = 0, keys, origins = [], ...findings } = readSummary('full', summary);
    const isRestoredFromBefore = (laterTimeline: number): boolean =>
      origins.some((origin) => (origin.source ?? origin).timeline < laterTimeline);
    const { lostKeys, replacedIn } = losses;
    const areKeysBack = lostKeys !== undefined && keys !== undefined && !areMostKeysLost(lostKeys, { keys });
    // If the history diverged when the keys were lost, only a restore resolves the loss. A normal key count is not enough, because clients
    // may fill an empty etcd with new keys while the old keys stay lost.
    if (areKeysBack && (lostKeys.forkedTo === undefined || isRestoredFromBefore(lostKeys.forkedTo))) {
      losses.lostKeys = undefined;
      lost.set({ cluster, what: 'keys' }, 0);
    }
    if (replacedIn !== undefined && isRestoredFromBefore(replacedIn)) {
      losses.replacedIn = undefined;
      lost.set({ cluster, what: 'cluster' }, 0);
    }
    const atSeconds = Date.parse(result.finishedAt) / 1_000;
    if (findings.lostKeys !== undefined) {
      const isFork = timeline > 1 && losses.newestFull?.timeline !== timeline;
      losses.lostKeys = { keys: findings.lostKeys.before, forkedTo: isFork ? timeline : undefined };
      lost.set({ cluster, what: 'keys' }, atSeconds);
    }
    if (findings.otherCluster !== undefined) {
      losses.replacedIn = timeline;
      lost.set({ cluster, what: 'cluster' }, atSeconds);
    }
    losses.newestFull = { timeline, revision, origins };
  }
}
