import { scanKeyValue } from '@etcd-ops/core';
import { ByteReader } from './byte-reader.ts';
import { decodeHeader } from './responses.ts';

/** Field numbers are those of etcd's api/etcdserverpb/rpc.proto. Unknown fields are skipped. */

export interface FoundKey {
  key: Buffer;
  value: Buffer;
  createRevision: number;
  modRevision: number;
  /** 0n: none. */
  lease: bigint;
}

export interface RangeAnswer {
  keys: FoundKey[];
  /** True when the answer ended at the limit. */
  more: boolean;
  /** All keys in the requested range. */
  count: number;
}

/** Decodes a RangeResponse. The values are views into the answer. */
export function decodeRange(bytes: Buffer): RangeAnswer {
  const answer: RangeAnswer = { keys: [], more: false, count: 0 };
  const reader = new ByteReader(bytes);
  while (!reader.done) {
    const tag = reader.tag();
    if (tag >>> 3 === 2) answer.keys.push(foundKey(reader.view()));
    else if (tag >>> 3 === 3) answer.more = reader.boolean();
    else if (tag >>> 3 === 4) answer.count = reader.signedNumber();
    else reader.skip(tag);
  }
  return answer;
}

function foundKey(bytes: Buffer): FoundKey {
  const { key, value, createRevision, modRevision, lease } = scanKeyValue(bytes);
  return { key: bufferOf(key), value: bufferOf(value), createRevision, modRevision, lease };
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

export interface TransactionAnswer {
  clusterId: bigint;
  /** The store's revision after the transaction; that of its writes, if it made any. */
  revision: number;
  succeeded: boolean;
  /** The answers to the reads in the transaction, in their order. */
  ranges: RangeAnswer[];
}

export function decodeTransaction(bytes: Buffer): TransactionAnswer {
  const answer: TransactionAnswer = { clusterId: 0n, revision: 0, succeeded: false, ranges: [] };
  const reader = new ByteReader(bytes);
  while (!reader.done) {
    const tag = reader.tag();
    if (tag >>> 3 === 1) ({ clusterId: answer.clusterId, revision: answer.revision } = decodeHeader(reader.view()));
    else if (tag >>> 3 === 2) answer.succeeded = reader.boolean();
    else if (tag >>> 3 === 3) {
      const operation = new ByteReader(reader.view());
      while (!operation.done) {
        const inner = operation.tag();
        if (inner >>> 3 === 1) answer.ranges.push(decodeRange(operation.view()));
        else operation.skip(inner);
      }
    } else reader.skip(tag);
  }
  return answer;
}

/** Returns the id of the new lease. */
export function decodeLeaseGrant(bytes: Buffer): bigint {
  let id = 0n;
  const reader = new ByteReader(bytes);
  while (!reader.done) {
    const tag = reader.tag();
    if (tag >>> 3 === 2) id = reader.int64();
    else reader.skip(tag);
  }
  return id;
}

/** Returns the id and the remaining TTL of a LeaseKeepAliveResponse; a TTL of 0 means that the lease does not exist. */
export function decodeKeepAlive(bytes: Buffer): { id: bigint; ttlSeconds: number } {
  const answer = { id: 0n, ttlSeconds: 0 };
  const reader = new ByteReader(bytes);
  while (!reader.done) {
    const tag = reader.tag();
    if (tag >>> 3 === 2) answer.id = reader.int64();
    else if (tag >>> 3 === 3) answer.ttlSeconds = reader.signedNumber();
    else reader.skip(tag);
  }
  return answer;
}
