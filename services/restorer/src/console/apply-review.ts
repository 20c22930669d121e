import { BUS_READS, clusterKey, clusterSpecs, readLastApply, type FleetAnswer } from '@etcd-ops/bus';
import { fetchAll, monotonicMs, responseTimeout, storeLocationKey, stretched, withTimeout } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { readable } from '../readable.ts';
import { findForgotten } from './forgotten-clusters.ts';

/**
 * The shortest and longest interval between two searches for clusters that have backups but are missing from the fleet. The interval starts
 * short, because the first search may miss the clusters of a machine that was just lost. For a minute after the loss, the repositories
 * still show that machine's daemons as active.
 */
const PAUSE_MS = { min: 15_000, max: 3_600_000 };
const SEARCH_TIMEOUT_MS = 60_000;
/** How long a fleet report waits for the search for missing clusters. If the search takes longer, its result appears in the next report. */
const WAIT_MS = 500;

/**
 * Reports what the last `etcd-ops apply` could not do. Users would otherwise miss it, because `docker compose up` does not show the output
 * of `apply`.
 */
export class ApplyReview {
  readonly #context: ServiceContext;
  readonly #stop: AbortSignal;
  /** For each store, the clusters that have backups there but are missing from the fleet. If a store fails, its last result is kept. */
  readonly #forgotten = new Map<string, string[]>();
  #schedule = { appliedAt: '', beganMs: 0, dueMs: 0 };

  constructor(context: ServiceContext, stop: AbortSignal) {
    this.#context = context;
    this.#stop = stop;
  }

  async read(): Promise<Pick<FleetAnswer, 'lastApply'>> {
    const { bus, clusters } = this.#context;
    const last = await readable(readLastApply(bus));
    if (last === undefined) return {};
    if (this.#isDue(last.at)) await withTimeout(this.#search(), stretched(WAIT_MS), { ref: false });
    if (this.#forgotten.size === 0) return { lastApply: last };
    const found = [...this.#forgotten.values()].flat().filter((name) => clusters.get(name) === undefined);
    const removed = await fetchAll(found, (name) => clusterSpecs(bus).wasDeleted(clusterKey(name)), BUS_READS);
    return { lastApply: { ...last, forgotten: found.filter((_, index) => !removed[index]) } };
  }

  /** Returns whether a search is due, and if so schedules the next search. The interval grows with the time since `apply`. */
  #isDue(appliedAt: string): boolean {
    const nowMs = monotonicMs();
    if (appliedAt !== this.#schedule.appliedAt) this.#schedule = { appliedAt, beganMs: nowMs, dueMs: nowMs };
    if (nowMs < this.#schedule.dueMs) return false;
    this.#schedule.dueMs = nowMs + Math.min(PAUSE_MS.min + (nowMs - this.#schedule.beganMs) / 4, PAUSE_MS.max);
    return true;
  }

  /**
   * Searches the stores for forgotten clusters, which have backups but are missing from the fleet. It ignores errors, because the periodic
   * repository inspections already report a failing store.
   */
  async #search(): Promise<void> {
    const { clusters, openStore, clock } = this.#context;
    const options = { nowMs: clock.now(), signal: AbortSignal.any([this.#stop, responseTimeout(SEARCH_TIMEOUT_MS)]) };
    const stores = [...Map.groupBy(clusters.all(), ({ store }) => storeLocationKey(store))];
    await Promise.allSettled(
      stores.map(async ([location, specs]) => {
        const own = specs.map(({ name }) => name);
        this.#forgotten.set(location, await findForgotten(await openStore(specs[0]!.store), own, options));
      }),
    );
  }
}
