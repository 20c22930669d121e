import type { LiveKey } from './undelete-types.ts';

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
export type ReadableStore = Pick<TargetStore, 'read' | 'scan' | 'names'>;
