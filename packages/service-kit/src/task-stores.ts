import { failureOf, type ClusterSpec, type Obstacle, type Task } from '@etcd-ops/bus';
import { isStoreOutage, monotonicMs } from '@etcd-ops/core';
import type { ServiceContext } from './service-context.ts';
import type { StoreBreaker } from './store-breaker.ts';
import { bucketName } from './store-breakers.ts';
import { WriterWait } from './writer-wait.ts';

type Context = Pick<ServiceContext, 'clusters' | 'breakers' | 'clock' | 'uploadPause'>;

const RECOUNT_MS = 1_000;

/**
 * Provides the task loop with the stores that a task needs, and whether their circuit breakers are open. It looks up the cluster's spec at
 * each call, because the spec may change while the task waits.
 */
export class TaskStores {
  readonly #context: Context;
  #counted = { atMs: -Infinity, stores: 0 };

  constructor(context: Context) {
    this.#context = context;
  }

  nameOf(task: Task): string | undefined {
    const [store] = this.#storesOf(task);
    return store && bucketName(store);
  }

  outageOf(task: Task): Obstacle | undefined {
    // While this daemon's uploads are paused, it runs no tasks except restores, which do not write to the store. Even a defragmentation
    // waits, because another daemon may be active.
    const pause = task.kind === 'restore' ? undefined : this.#context.uploadPause?.();
    if (pause instanceof WriterWait) return { reason: 'store', message: `${pause.message}.` };
    if (pause !== undefined && (task.kind === 'defrag' || this.#storesOf(task).length > 0)) {
      return { reason: 'store', message: `${pause.message}.`, failure: failureOf(pause) };
    }
    for (const spec of this.#storesOf(task)) {
      const outage = this.#context.breakers.of(spec, task.cluster).outage();
      if (outage === undefined) continue;
      const store = bucketName(spec);
      const failure = { ...failureOf(outage), facts: { store } };
      return { reason: 'store', message: `The store ${store} is unreachable.`, failure };
    }
    return undefined;
  }

  async confirmOutage(task: Task, error: unknown): Promise<boolean> {
    if (!isStoreOutage(error)) return false;
    const breakers = this.#storesOf(task).flatMap((spec): StoreBreaker | [] => this.#context.breakers.find(spec) ?? []);
    return (await Promise.all(breakers.map((breaker) => breaker.confirmOutage()))).includes(true);
  }

  /** Returns whether this worker runs tasks for several clusters, or for several buckets. If so, they compete for its capacity. */
  hasSeveral(what: 'clusters' | 'stores', kind: Task['kind']): boolean {
    const { clusters, clock } = this.#context;
    if (what === 'clusters') return clusters.size > 1;
    if (monotonicMs(clock) - this.#counted.atMs > RECOUNT_MS) {
      const storeOwners =
        kind === 'copy' ? clusters.all().flatMap(({ destinations = [] }) => destinations) : clusters.all();
      this.#counted = {
        atMs: monotonicMs(clock),
        stores: new Set(storeOwners.map(({ store }) => bucketName(store))).size,
      };
    }
    return this.#counted.stores > 1;
  }

  /** Returns the stores that a task needs. For the concurrency limits, the task is counted against the first store in the list. */
  #storesOf(task: Task): ClusterSpec['store'][] {
    const spec = this.#context.clusters.get(task.cluster);
    if (spec === undefined || task.kind === 'defrag') return [];
    // A `witness` task records etcd's hashes in the store. If compaction is configured, the task also compacts etcd. It must then run even
    // while the store is unreachable, or etcd's database would fill up.
    if (task.kind === 'witness' && spec.compaction !== undefined) return [];
    if (!('destination' in task)) return [spec.store];
    const destination = spec.destinations?.find(({ name }) => name === task.destination);
    if (destination === undefined) return [];
    return task.kind === 'copy' ? [destination.store, spec.store] : [destination.store];
  }
}
