import { BackwardWriter, FIELD_BYTES_MAX } from './backward-writer.ts';
import { ByteWriter } from './byte-writer.ts';
import { encodeRange, type RangeQuestion } from './requests.ts';

/** Field numbers are those of etcd's api/etcdserverpb/rpc.proto. */

/**
 * A put, or a deletion if there is no value, on the condition that the key is at a given revision. Revision 0 means that the key must not
 * exist.
 */
export interface GuardedPut extends KeyWrite {
  expectedModRevision: number;
}

/** The value MOD of etcd's Compare.CompareTarget. The comparison result EQUAL is 0, so it is not encoded. */
const TARGET_MOD = 2;

/** The condition that a key is at a given revision. Revision 0 means that the key must not exist. */
export interface KeyGuard {
  key: Uint8Array;
  modRevision: number;
}

/** A put, or, without a value, a deletion. */
export interface KeyWrite {
  key: Uint8Array;
  value: Uint8Array | undefined;
  /** The lease id, or 0n for none. */
  lease: bigint;
}

/**
 * The maximum number of bytes that encoding one operation adds to its key and value. It allows for six fields: the operation, the put
 * inside it, three fields of the put, and the lease.
 */
const OPERATION_BYTES_MAX = 6 * FIELD_BYTES_MAX;

/** Encodes a transaction that makes all writes if each key in `guards` is at its given revision. Otherwise it writes nothing. */
export function encodeGuardedWrites(guards: readonly KeyGuard[], writes: readonly KeyWrite[]): Buffer {
  let capacity = 0;
  for (const { key } of guards) capacity += key.length + OPERATION_BYTES_MAX;
  for (const { key, value } of writes) capacity += key.length + (value?.length ?? 0) + OPERATION_BYTES_MAX;
  const transaction = new BackwardWriter(capacity);
  for (let index = writes.length - 1; index >= 0; index--) {
    const { key, value, lease } = writes[index]!;
    const end = transaction.start;
    if (value !== undefined) {
      transaction.integer(3, lease);
      transaction.bytes(2, value);
    }
    transaction.bytes(1, key);
    // In a RequestOp, field 2 is a put and field 3 is a deletion.
    transaction.enclose(value === undefined ? 3 : 2, end);
    transaction.enclose(2, end);
  }
  for (const { key, modRevision } of guards.toReversed()) {
    const end = transaction.start;
    transaction.integer(6, modRevision);
    transaction.bytes(3, key);
    transaction.integer(2, TARGET_MOD);
    transaction.enclose(1, end);
  }
  return transaction.finish();
}

/** Encodes one transaction of reads, all at the same revision. */
export function encodeRanges(questions: readonly RangeQuestion[]): Buffer {
  const transaction = new ByteWriter();
  for (const question of questions) {
    transaction.message(2, new ByteWriter().message(1, encodeRange(question)).finish());
  }
  return transaction.finish();
}

/** Encodes a LeaseGrant request. If `id` is 0, etcd chooses the lease ID. */
export function encodeLeaseGrant(ttlSeconds: number, id = 0n): Buffer {
  return new ByteWriter().integer(1, ttlSeconds).integer(2, id).finish();
}
