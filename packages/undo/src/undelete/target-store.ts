import { nameOfKey, type LiveKey } from './undelete-types.ts';

export interface ConditionalPut {
  key: Buffer;
  /** The value to write, or undefined to delete the key. */
  value: Buffer | undefined;
  /** The mod revision that the key must have, or 0 if it must not exist. */
  expectedModRevision: number;
  /** The lease id, or 0n for none. */
  lease: bigint;
}

/**
 * The result of a transaction:
 * - `done`: all keys were written, in one revision.
 * - `conflict`: nothing was written, because a key is not at its expected revision.
 * - `too-large`: nothing was written, because the request exceeds `--max-txn-ops` or `--max-request-bytes`.
 * - `no-lease`: nothing was written, because a lease has expired.
 */
export type PutOutcome = 'done' | 'conflict' | 'too-large' | 'no-lease';

/** Access to the running cluster. Every read is linearizable. Failures are EtcdOpsError, marked retriable where a retry helps. */
export interface TargetStore {
  /** Reads keys into a map by `nameOfKey`. Missing keys have no entry. */
  read(keys: readonly Buffer[]): Promise<Map<string, LiveKey>>;
  /** Works like `read`, but yields the keys page by page, so that they need not be in memory together. */
  readPages?(keys: readonly Buffer[]): AsyncIterable<ReadonlyMap<string, LiveKey>>;
  /** Yields all keys with a prefix in key order, page by page. With `keysOnly`, the values may be empty. */
  scan(prefix: Buffer, options?: { keysOnly?: boolean }): AsyncIterable<ReadonlyMap<string, LiveKey>>;
  /** Keys below a prefix, without values. */
  names(prefix: Buffer): Promise<Buffer[]>;
  /** Writes all changes in one transaction. */
  putAll(puts: readonly ConditionalPut[]): Promise<PutOutcome>;
  /** @returns the id of a new lease. */
  grantLease(ttlSeconds: number, id: bigint): Promise<bigint>;
}

/** The read-only methods of `TargetStore`, which are all that planning needs. */
export type ReadableStore = Pick<TargetStore, 'read' | 'readPages' | 'scan' | 'names'>;

export type PagedStore = Pick<TargetStore, 'read' | 'readPages'>;

/** Yields those of the keys that exist, page by page if the store can do so. */
export async function* livePages(
  store: PagedStore,
  keys: readonly Buffer[],
): AsyncGenerator<ReadonlyMap<string, LiveKey>, void, undefined> {
  yield* store.readPages?.(keys) ?? [await store.read(keys)];
}

/** Calls `visit` with the current state of each item's key, in no particular order. The keys must be distinct. No value is kept. */
export async function visitLive<Item extends { key: Buffer }>(
  store: PagedStore,
  items: readonly Item[],
  visit: (item: Item, current: LiveKey | undefined) => void,
): Promise<void> {
  const unseen = new Map<string, Item>();
  for (const item of items) unseen.set(nameOfKey(item.key), item);
  const keys = items.map(({ key }) => key);
  for await (const page of livePages(store, keys)) {
    for (const [name, current] of page) {
      const item = unseen.get(name);
      unseen.delete(name);
      if (item !== undefined) visit(item, current);
    }
  }
  for (const item of unseen.values()) visit(item, undefined);
}
