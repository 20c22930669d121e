import type { LiveKey } from './undelete-types.ts';

export interface ConditionalPut {
  key: Buffer;
  /** Undefined deletes the key. */
  value: Buffer | undefined;
  /** The mod revision that the key must have, or 0 if it must not exist. */
  expectedModRevision: number;
  /** The lease id, or 0n for none. */
  lease: bigint;
}

/**
 * - `done`: all were written, in one revision.
 * - `conflict`: none was written, because a key is no longer at its expected revision.
 * - `too-large`: none was written, because the server's limits (`--max-txn-ops`, `--max-request-bytes`) are lower.
 * - `no-lease`: none was written, because a lease expired.
 */
export type PutOutcome = 'done' | 'conflict' | 'too-large' | 'no-lease';

/**
 * Access to the running cluster for undelete. Every read is linearizable. Failures are EtcdOpsError, marked retriable where a retry helps.
 */
export interface TargetStore {
  /** Reads keys into a map by `nameOfKey`. Missing keys have no entry. */
  read(keys: readonly Buffer[]): Promise<Map<string, LiveKey>>;
  /** Everything below a prefix, in pages, in order. With `keysOnly`, the values may be empty. */
  scan(prefix: Buffer, options?: { keysOnly?: boolean }): AsyncIterable<ReadonlyMap<string, LiveKey>>;
  /** Keys below a prefix, without values. */
  names(prefix: Buffer): Promise<Buffer[]>;
  /** Writes all changes in one transaction. */
  putAll(puts: readonly ConditionalPut[]): Promise<PutOutcome>;
  /** @returns the id of a new lease. */
  grantLease(ttlSeconds: number, id: bigint): Promise<bigint>;
}

/** A plan only reads. */
export type ReadableStore = Pick<TargetStore, 'read' | 'scan' | 'names'>;
