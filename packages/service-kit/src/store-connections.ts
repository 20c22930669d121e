import type { ClusterSpec } from '@etcd-ops/bus';
import {
  dropListingCache,
  openStore,
  STORE_OPERATIONS,
  STORE_PROVIDERS,
  type ObjectStore,
  type OpenStoreOptions,
  type StoreMeter,
} from '@etcd-ops/core';
import type { Clock } from './clock.ts';
import type { Metrics } from './metrics.ts';

/**
 * The stores of one process. Each store is opened only once, so that its connections and limits are shared, and its operations are recorded
 * in metrics.
 */
export class StoreConnections {
  readonly #meterFor: (provider: ClusterSpec['store']['provider']) => StoreMeter;
  readonly #clock: Clock;
  readonly #signal: AbortSignal | undefined;
  readonly #stores = new Map<string, Promise<ObjectStore>>();
  readonly #successes = new WeakMap<ObjectStore, { count: number }>();

  constructor({ metrics, clock, signal }: { metrics: Metrics; clock: Clock; signal?: AbortSignal | undefined }) {
    this.#signal = signal;
    this.#clock = clock;
    this.#meterFor = createStoreMeters(metrics);
  }

  /**
   * Opens a store, or returns it if it is already open. An open store keeps the `onRequest` callback with which it was opened. A call
   * without `onRequest` gets a separate instance of the store.
   */
  async open(spec: ClusterSpec['store'], onRequest?: OpenStoreOptions['onRequest']): Promise<ObjectStore> {
    const cacheKey = JSON.stringify([spec, onRequest !== undefined]);
    let store = this.#stores.get(cacheKey);
    if (store === undefined) {
      store = this.#connect(spec, onRequest);
      this.#stores.set(cacheKey, store);
      // Do not cache a failure, because the store may work later, when credentials or mounts become available.
      store.catch(() => this.#stores.delete(cacheKey));
    }
    return await store;
  }

  /**
   * Counts the successful operations on a store by all callers in this process. If the count is growing, the store is working, and a slow
   * request is merely queued behind other requests.
   */
  successesOf(store: ObjectStore): number {
    return this.#successes.get(store)?.count ?? 0;
  }

  /** Drops the cached listings of a cluster's repositories. */
  async forget(cluster: string): Promise<void> {
    for (const store of await Promise.allSettled(this.#stores.values())) {
      if (store.status === 'fulfilled') dropListingCache(store.value, cluster);
    }
  }

  async close(): Promise<void> {
    const stores = await Promise.allSettled(this.#stores.values());
    this.#stores.clear();
    for (const store of stores) if (store.status === 'fulfilled') await store.value.close?.();
  }

  async #connect(spec: ClusterSpec['store'], onRequest: OpenStoreOptions['onRequest']): Promise<ObjectStore> {
    const successes = { count: 0 };
    const meter = this.#meterFor(spec.provider);
    // Wraps the meter, to count the successes for `successesOf` as well.
    const operated: StoreMeter['operated'] = (operation, outcome, facts) => {
      if (outcome === 'ok') successes.count++;
      meter.operated(operation, outcome, facts);
    };
    const store = await openStore(spec, {
      meter: { ...meter, operated },
      onRequest,
      clock: this.#clock,
      signal: this.#signal,
    });
    this.#successes.set(store, successes);
    return store;
  }
}

/** Registers the metrics of store operations. Returns a function that creates the recorder of these metrics for a provider. */
export function createStoreMeters(metrics: Metrics): (provider: ClusterSpec['store']['provider']) => StoreMeter {
  const labels = { provider: STORE_PROVIDERS, operation: STORE_OPERATIONS } as const;
  const seconds = metrics.histogram({
    name: 'store_operation_seconds',
    help: 'Duration of store operations, including retries.',
    labels,
  });
  const failures = metrics.counter({
    name: 'store_failures_total',
    help: 'Store operations that failed after all retries. Reading a missing object does not count as a failure.',
    labels,
  });
  const bytes = metrics.counter({
    name: 'store_bytes_total',
    help: 'Object bytes written to or read from stores.',
    labels,
  });
  const retries = metrics.counter({
    name: 'store_retries_total',
    help: 'Store requests that were retried.',
    labels: { provider: STORE_PROVIDERS },
  });
  return (provider) => ({
    operated(operation, outcome, facts) {
      seconds.observe({ provider, operation }, facts.seconds);
      if (outcome === 'failed') failures.add({ provider, operation });
      if (facts.bytes > 0) bytes.add({ provider, operation }, facts.bytes);
    },
    retried: () => retries.add({ provider }),
  });
}
