import { setMaxListeners } from 'node:events';
import type { ClusterSpec } from '@etcd-ops/bus';
import { clusterRecordKey, EtcdOpsError, isStoreOutage, storeLocationKey, type ObjectStore } from '@etcd-ops/core';
import type { Clock } from './clock.ts';
import type { Logger } from './logger.ts';
import { StoreBreaker } from './store-breaker.ts';

type StoreSpec = ClusterSpec['store'];

interface BreakersOptions {
  /** Opens a store for probes. Requests to this store are not reported to any circuit breaker. */
  openStore: (spec: StoreSpec) => Promise<ObjectStore>;
  logger: Logger;
  clock: Clock;
}

/** Returns a name for the bucket or folder of a store. Clusters whose stores differ only in the prefix get the same name. */
export function bucketName(spec: StoreSpec): string {
  // The key joins its parts with spaces, so an empty prefix or endpoint leaves spaces that must be removed.
  return storeLocationKey(spec.provider === 'Local' ? spec : { ...spec, prefix: '' })
    .replace(/ {2}/, ' ')
    .trim();
}

/**
 * The circuit breakers of one process. Clusters share a breaker if they reach the same bucket with the same settings. Clusters with
 * different credentials get separate breakers, because credentials may specify their own endpoint, or depend on a token service that is
 * down.
 */
export class StoreBreakers implements Disposable {
  readonly #options: BreakersOptions;
  readonly #breakersByKey = new Map<string, StoreBreaker>();
  readonly #keys = new WeakMap<StoreSpec, string>();
  readonly #stop = new AbortController();

  constructor(options: BreakersOptions) {
    this.#options = options;
    // Every breaker listens to this signal, so Node's warning about many listeners is turned off (0).
    setMaxListeners(0, this.#stop.signal);
  }

  /**
   * Returns the circuit breaker of the store that a task of this cluster needs. A local directory has a breaker too, which opens when the
   * directory's mount hangs.
   */
  of(spec: StoreSpec, cluster: string): StoreBreaker {
    const found = this.find(spec);
    if (found !== undefined) return found;
    const { openStore, logger, clock } = this.#options;
    const store = bucketName(spec);
    const breaker = new StoreBreaker({
      store,
      // The probe request opens the store separately, with its own options. The probe thus also gets its own connection, and does not wait
      // behind the requests of tasks.
      probe: async () => {
        const opened = await openStore(
          spec.provider === 'Local' ? spec : { ...spec, retryDeadlineMs: 0, requestsInFlightMax: 1 },
        );
        await opened.stat(clusterRecordKey(cluster)).catch((error: unknown) => {
          // This error is shown for every cluster in the store, so it must not name an object of one particular cluster.
          if (isStoreOutage(error)) {
            throw new EtcdOpsError(error.code === 'STORE_BUSY' ? error.code : 'STORE_UNREACHABLE', {
              message: `${store} is unavailable`,
              cause: error.cause,
            });
          }
          throw error;
        });
      },
      onChange(error) {
        if (error === undefined) logger.info('store-breaker-closed', { store });
        else logger.warn('store-breaker-opened', { store, error });
      },
      clock,
      signal: this.#stop.signal,
    });
    this.#breakersByKey.set(this.#keyOf(spec), breaker);
    return breaker;
  }

  /**
   * Returns the store's breaker, or undefined if no task has used the store. This method never creates a breaker, so a process without
   * tasks sends no probes.
   */
  find(spec: StoreSpec): StoreBreaker | undefined {
    return this.#breakersByKey.get(this.#keyOf(spec));
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  /** Returns the store's settings without the prefix, as text. The text is cached for each spec object. */
  #keyOf(spec: StoreSpec): string {
    const key = this.#keys.get(spec) ?? JSON.stringify({ ...spec, prefix: undefined });
    this.#keys.set(spec, key);
    return key;
  }
}
