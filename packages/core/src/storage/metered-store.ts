import { isEtcdOpsError } from '../base/errors.ts';
import type { ObjectInfo, ObjectStore, ReadOptions } from './common/object-store.ts';
import type { StoreMeter, StoreOperation, StoreOutcome } from './common/store-meter.ts';

/** Wraps a store to record metrics for its operations. A read counts as successful even if the caller stops it early. */
export function meteredStore(inner: ObjectStore, meter: StoreMeter): ObjectStore {
  const timer = new OperationTimer(meter);
  const store: ObjectStore = {
    get description() {
      return inner.description;
    },
    get capabilities() {
      return inner.capabilities;
    },
    put: async (key, body, options) =>
      await timer.run(
        'put',
        async () => await inner.put(key, body, options),
        (outcome) => (outcome === 'created' ? body.length : 0),
      ),
    async putFile(key, path, options = {}) {
      let bytes = 0;
      const onProgress = (done: number): void => {
        bytes = done;
        options.onProgress?.(done);
      };
      await timer.run(
        'putFile',
        async () => await inner.putFile(key, path, { ...options, onProgress }),
        () => bytes,
      );
    },
    putStream: async (key, source, options) =>
      await timer.run(
        'putStream',
        async () => await inner.putStream(key, source, options),
        (bytes) => bytes,
      ),
    get: async (key, options) =>
      await timer.run(
        'get',
        async () => await inner.get(key, options),
        ({ length }) => length,
      ),
    stream: (key: string, options?: ReadOptions) =>
      timer.iterate('stream', inner.stream(key, options), ({ length }) => length),
    stat: async (key) => await timer.run('stat', async () => await inner.stat(key)),
    list: (prefix, options) => timer.iterate<ObjectInfo>('list', inner.list(prefix, options), ({ key }) => key.length),
    delete: async (keys) => await timer.run('delete', async () => await inner.delete(keys)),
    versions: inner.versions,
    folders: inner.folders,
    clockAheadMs: () => inner.clockAheadMs?.(),
  };
  addOptional(store, inner, timer);
  return store;
}

/** Adds the methods that only some stores have. */
function addOptional(store: ObjectStore, inner: ObjectStore, timer: OperationTimer): void {
  if (inner.sweepAbandoned !== undefined) {
    store.sweepAbandoned = async (prefix, options) =>
      await timer.run('sweep', async () => (await inner.sweepAbandoned?.(prefix, options)) ?? 0);
  }
  if (inner.objectLock !== undefined) store.objectLock = async (key, version) => await inner.objectLock?.(key, version);
  if (inner.extendLock !== undefined) {
    store.extendLock = async (key, lock, version) => await inner.extendLock?.(key, lock, version);
  }
  if (inner.bucketFacts !== undefined) {
    store.bucketFacts = async (options) => (await inner.bucketFacts?.(options)) ?? { unreadable: [] };
  }
  if (inner.localPath !== undefined) store.localPath = (key) => inner.localPath?.(key);
  if (inner.close !== undefined) store.close = async () => await inner.close?.();
}

class OperationTimer {
  readonly #meter: StoreMeter;

  constructor(meter: StoreMeter) {
    this.#meter = meter;
  }

  /** Times one call. `bytesOf` gives the number of transferred bytes from its result. */
  async run<Result>(
    operation: StoreOperation,
    work: () => Promise<Result>,
    bytesOf: (result: Result) => number = () => 0,
  ): Promise<Result> {
    const beganMs = performance.now();
    this.#meter.began?.();
    try {
      const result = await work();
      this.#meter.operated(operation, 'ok', { seconds: secondsSince(beganMs), bytes: bytesOf(result) });
      return result;
    } catch (error) {
      this.#meter.operated(operation, outcomeOfError(error), { seconds: secondsSince(beganMs), bytes: 0 });
      throw error;
    }
  }

  async *iterate<Item>(
    operation: StoreOperation,
    items: AsyncIterable<Item>,
    bytesOf: (item: Item) => number,
  ): AsyncGenerator<Item> {
    const beganMs = performance.now();
    this.#meter.began?.();
    let bytes = 0;
    let outcome: StoreOutcome = 'ok';
    try {
      for await (const item of items) {
        // The bytes of a listing are only the lengths of its keys, so they do not count as transferred data.
        if (operation !== 'list') bytes += bytesOf(item);
        this.#meter.received?.(bytesOf(item));
        yield item;
      }
    } catch (error) {
      outcome = outcomeOfError(error);
      throw error;
    } finally {
      this.#meter.operated(operation, outcome, { seconds: secondsSince(beganMs), bytes });
    }
  }
}

function outcomeOfError(error: unknown): StoreOutcome {
  // If one of several parallel reads fails, the others are cancelled. That says nothing about the store.
  if (isEtcdOpsError(error, 'CANCELLED')) return 'cancelled';
  return isEtcdOpsError(error, 'STORE_NOT_FOUND') ? 'not-found' : 'failed';
}

function secondsSince(beganMs: number): number {
  return (performance.now() - beganMs) / 1000;
}
