import { cancelled } from './clock.ts';

/**
 * The default number of concurrent reads, which equals a store's default limit of concurrent requests. Small reads from a remote store are
 * dominated by latency, so this many reads take about as long as one.
 */
export const READS_AHEAD = 64;
const BYTES_AHEAD_MAX = 16 * 1024 * 1024;

export interface PrefetchOptions<Item, Value> {
  /** The number of items that are read in advance while the caller processes the current item. */
  readsAhead?: number | undefined;
  /** Returns how much memory an item takes once it is read. If this function is not given, only the number of items is limited. */
  bytesOf?: (item: Item) => number;
  /** The memory limit for the current item plus the items that are read ahead. An item that exceeds the limit is read by itself. */
  bytesMax?: number;
  /** Closes a value that was read ahead but never yielded, because the caller's loop ended early. */
  discard?: (value: Value) => PromiseLike<void>;
  signal?: AbortSignal | undefined;
}

/**
 * Reads items concurrently, and yields their values in order. An item's error is thrown when the loop reaches that item. However the loop
 * ends, the remaining reads are aborted through their signal and awaited, so no read outlives the loop.
 */
export async function* prefetch<Item, Value>(
  items: readonly Item[],
  read: (item: Item, signal: AbortSignal, index: number) => Promise<Value>,
  options: PrefetchOptions<Item, Value> = {},
): AsyncGenerator<Value, void, undefined> {
  const { readsAhead = READS_AHEAD, bytesOf = () => 0, bytesMax = BYTES_AHEAD_MAX, discard } = options;
  const stop = new AbortController();
  const signal = options.signal === undefined ? stop.signal : AbortSignal.any([options.signal, stop.signal]);
  const ahead: Promise<Value>[] = [];
  let [nextIndex, bytesInMemory] = [0, 0];
  const startReads = (): void => {
    for (; nextIndex < items.length && ahead.length < readsAhead; nextIndex++) {
      const item = items[nextIndex]!;
      if (bytesInMemory > 0 && bytesInMemory + bytesOf(item) > bytesMax) return;
      bytesInMemory += bytesOf(item);
      const reading = read(item, signal, nextIndex);
      // Avoid an unhandled rejection. The error is thrown when the loop awaits this read.
      reading.catch(() => undefined);
      ahead.push(reading);
    }
  };
  try {
    for (const item of items) {
      // The first call uses the memory that the previous item freed. The second uses the place that this item leaves in `ahead`.
      startReads();
      const value = await ahead.shift()!;
      startReads();
      yield value;
      bytesInMemory -= bytesOf(item);
    }
  } finally {
    if (ahead.length > 0) stop.abort();
    for (const outcome of await Promise.allSettled(ahead)) {
      if (outcome.status === 'fulfilled') await discard?.(outcome.value);
    }
  }
}

/** Makes one small request per item concurrently, and returns the results in order. No request starts after the signal is aborted. */
export async function fetchAll<Item, Value>(
  items: readonly Item[],
  read: (item: Item, signal: AbortSignal) => Promise<Value>,
  { signal, readsAhead }: Pick<PrefetchOptions<Item, Value>, 'signal' | 'readsAhead'> = {},
): Promise<Value[]> {
  const readUnlessAborted: typeof read = (item, readSignal) =>
    readSignal.aborted ? Promise.reject(cancelled(readSignal.reason)) : read(item, readSignal);
  return await Array.fromAsync(prefetch(items, readUnlessAborted, { signal, readsAhead }));
}
