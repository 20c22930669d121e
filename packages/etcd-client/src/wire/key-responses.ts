import { asBuffer, scanKeyValue } from '@etcd-ops/core';
import { forEachField } from './byte-reader.ts';
import { decodeHeader } from './responses.ts';

/** Field numbers are those of etcd's api/etcdserverpb/rpc.proto. Unknown fields are skipped. */

export interface FoundKey {
  key: Buffer;
  value: Buffer;
  createRevision: number;
  modRevision: number;
  /** The lease id, or 0n for none. */
  lease: bigint;
}

export interface RangeAnswer {
  keys: FoundKey[];
  /** True if the response was cut off at the limit. */
  more: boolean;
  /** Number of keys in the whole requested range. */
  count: number;
}

/** Decodes a RangeResponse. The returned values are not copied, and point into `bytes`. */
export function decodeRange(bytes: Buffer): RangeAnswer {
  const answer: RangeAnswer = { keys: [], more: false, count: 0 };
  forEachField(bytes, (field, reader) => {
    if (field === 2) answer.keys.push(foundKey(reader.view()));
    else if (field === 3) answer.more = reader.boolean();
    else if (field === 4) answer.count = reader.signedNumber();
  });
  return answer;
}

function foundKey(bytes: Buffer): FoundKey {
  const { key, value, createRevision, modRevision, lease } = scanKeyValue(bytes);
  return { key: asBuffer(key), value: asBuffer(value), createRevision, modRevision, lease };
}

export interface TransactionAnswer {
  clusterId: bigint;
  /** The revision of etcd after the transaction. If the transaction wrote keys, this is the revision of those writes. */
  revision: number;
  succeeded: boolean;
  /** The answers to the reads in the transaction, in their order. */
  ranges: RangeAnswer[];
}

export function decodeTransaction(bytes: Buffer): TransactionAnswer {
  const answer: TransactionAnswer = { clusterId: 0n, revision: 0, succeeded: false, ranges: [] };
  forEachField(bytes, (field, reader) => {
    if (field === 1) ({ clusterId: answer.clusterId, revision: answer.revision } = decodeHeader(reader.view()));
    else if (field === 2) answer.succeeded = reader.boolean();
    else if (field === 3) {
      // Each ResponseOp has the result of one operation. Its field 1 is the result of a read.
      forEachField(reader.view(), (inner, operation) => {
        if (inner === 1) answer.ranges.push(decodeRange(operation.view()));
      });
    }
  });
  return answer;
}

/** Returns the id of the new lease. */
export function decodeLeaseGrant(bytes: Buffer): bigint {
  let id = 0n;
  forEachField(bytes, (field, reader) => {
    if (field === 2) id = reader.int64();
  });
  return id;
}

/** Returns the id and the remaining TTL of a LeaseKeepAliveResponse; a TTL of 0 means that the lease does not exist. */
export function decodeKeepAlive(bytes: Buffer): { id: bigint; ttlSeconds: number } {
  const answer = { id: 0n, ttlSeconds: 0 };
  forEachField(bytes, (field, reader) => {
    if (field === 2) answer.id = reader.int64();
    else if (field === 3) answer.ttlSeconds = reader.signedNumber();
  });
  return answer;
}
