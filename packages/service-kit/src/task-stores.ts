import { failureOf, type ClusterSpec, type Obstacle, type Task } from '@etcd-ops/bus';
import { isStoreOutage, monotonicMs } from '@etcd-ops/core';
import type { ServiceContext } from './service-context.ts';
import type { StoreBreaker } from './store-breaker.ts';
import { bucketName } from './store-breakers.ts';
import { WriterWait } from './writer-wait.ts';

type Context = Pick<ServiceContext, 'clusters' | 'breakers' | 'clock' | 'uploadPause'>;

/** The number of buckets is cached for this long. */
const RECOUNT_MS = 1_000;

/**
 * Provides the task loop with the stores that a task needs, and whether their circuit breakers are open. It looks up the cluster's spec at
 * each call, because the spec may change while the task waits.
 */
export class TaskStores {
  readonly #context: Context;
  #bucketCount = { atMs: -Infinity, stores: 0 };

  constructor(context: Context) {
    this.#context = context;
  }

  /** Returns the name of the bucket against whose concurrency limit the task counts. */
  nameOf(task: Task): string | undefined {
    const [store] = this.#storesOf(task);
    return store && bucketName(store);
  }

  /** Returns why a task must wait, which is a pause of uploads or an open circuit breaker. Returns undefined if it may run. */
  outageOf(task: Task): Obstacle | undefined {
    // A restore does not write to the store, so a pause of uploads never delays it.
    const pause = task.kind === 'restore' ? undefined : this.#context.uploadPause?.();
    // This pause follows a power failure and ends by itself, so it delays every task but is not reported as a failure.
    if (pause instanceof WriterWait) return { reason: 'store', message: `${pause.message}.` };
    // Any other pause delays the tasks that need a store. Even a defragmentation waits, because another daemon may be active.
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

  /** Returns whether a task failed because one of its stores is unreachable. It waits for the breakers' probes to decide this. */
  async confirmOutage(task: Task, error: unknown): Promise<boolean> {
    if (!isStoreOutage(error)) return false;
    const breakers = this.#storesOf(task).flatMap((spec): StoreBreaker | [] => this.#context.breakers.find(spec) ?? []);
    return (await Promise.all(breakers.map((breaker) => breaker.confirmOutage()))).includes(true);
  }

  /** Returns whether this worker runs tasks for several clusters, or for several buckets. If so, they compete for its capacity. */
  hasSeveral(what: 'clusters' | 'stores', kind: Task['kind']): boolean {
    const { clusters, clock } = this.#context;
    if (what === 'clusters') return clusters.size > 1;
    if (monotonicMs(clock) - this.#bucketCount.atMs > RECOUNT_MS) {
      const storeOwners =
        kind === 'copy' ? clusters.all().flatMap(({ destinations = [] }) => destinations) : clusters.all();
      this.#bucketCount = {
        atMs: monotonicMs(clock),
        stores: new Set(storeOwners.map(({ store }) => bucketName(store))).size,
      };
    }
    return this.#bucketCount.stores > 1;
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
