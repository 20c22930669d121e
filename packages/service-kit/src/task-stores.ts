import { failureOf, type ClusterSpec, type Obstacle, type Task } from '@etcd-ops/bus';
import type { ServiceContext } from './service-context.ts';
import { isOutage, type StoreBreaker } from './store-breaker.ts';
import { bucketName } from './store-breakers.ts';

type Context = Pick<ServiceContext, 'clusters' | 'breakers' | 'clock'>;

const RECOUNT_MS = 1_000;

/** Tells the task loop which stores a task depends on, and whether they answer. It follows changes of a spec while the task waits. */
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
    for (const spec of this.#storesOf(task)) {
      const outage = this.#context.breakers.of(spec, task.cluster)?.outage();
      if (outage === undefined) continue;
      const store = bucketName(spec);
      const failure = { ...failureOf(outage), facts: { store } };
      return { reason: 'store', message: `The store ${store} is unreachable.`, failure };
    }
    return undefined;
  }

  async confirmOutage(task: Task, error: unknown): Promise<boolean> {
    if (!isOutage(error)) return false;
    const breakers = this.#storesOf(task).flatMap((spec): StoreBreaker | [] => this.#context.breakers.find(spec) ?? []);
    return (await Promise.all(breakers.map((breaker) => breaker.confirmOutage()))).includes(true);
  }

  hasSeveral(what: 'clusters' | 'stores', kind: Task['kind']): boolean {
    const { clusters, clock } = this.#context;
    if (what === 'clusters') return clusters.size > 1;
    if (Math.abs(clock.now() - this.#counted.atMs) > RECOUNT_MS) {
      const users = kind === 'copy' ? clusters.all().flatMap(({ destinations = [] }) => destinations) : clusters.all();
      this.#counted = { atMs: clock.now(), stores: new Set(users.map(({ store }) => bucketName(store))).size };
    }
    return this.#counted.stores > 1;
  }

  /** The first store is the one that the task's slot is counted for. */
  #storesOf(task: Task): ClusterSpec['store'][] {
    const spec = this.#context.clusters.get(task.cluster);
    if (spec === undefined || task.kind === 'defrag') return [];
    // This task also compacts etcd, which would otherwise fill up during an outage of the store.
    if (task.kind === 'witness' && spec.compaction !== undefined) return [];
    if (!('destination' in task)) return [spec.store];
    const destination = spec.destinations?.find(({ name }) => name === task.destination);
    if (destination === undefined) return [];
    return task.kind === 'copy' ? [destination.store, spec.store] : [destination.store];
  }
}
