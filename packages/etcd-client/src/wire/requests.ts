import { ByteWriter } from './byte-writer.ts';

/** Field numbers are those of etcd's api/etcdserverpb/rpc.proto. */

/** Any request without fields: Status, Defragment, Snapshot, LeaseLeases, AuthStatus. */
export const EMPTY_REQUEST = Buffer.alloc(0);

/** The key `\0`. As both key and range end, it selects every key. On its own, it selects a single key that is not in use. */
export const LOWEST_KEY = Buffer.of(0);

export interface RangeQuestion {
  key: Uint8Array;
  rangeEnd?: Uint8Array;
  limit?: number;
  /** The revision to read. 0 means the newest. */
  revision?: number;
  serializable?: boolean;
  keysOnly?: boolean;
  countOnly?: boolean;
}

export function encodeRange(question: RangeQuestion): Buffer {
  return new ByteWriter()
    .bytes(1, question.key)
    .bytes(2, question.rangeEnd ?? EMPTY_REQUEST)
    .integer(3, question.limit ?? 0)
    .integer(4, question.revision ?? 0)
    .integer(7, question.serializable ?? false)
    .integer(8, question.keysOnly ?? false)
    .integer(9, question.countOnly ?? false)
    .finish();
}

/** The keys from `key` (inclusive) to `rangeEnd` (exclusive). A range end of `\0` means up to the last key. */
export interface WatchRange {
  key: Uint8Array;
  rangeEnd: Uint8Array;
}

const ALL_KEYS: WatchRange = { key: LOWEST_KEY, rangeEnd: LOWEST_KEY };

export interface WatchCreation {
  /** The first revision to deliver, at least 1. */
  startRevision: number;
  /** Lets etcd split large responses. */
  fragment: boolean;
  /** Default: all keys. */
  range?: WatchRange | undefined;
  /** The watch's number on its stream; 0 lets etcd choose one. */
  watchId?: number;
}

/** Encodes a request to create a watch. The watch does not request previous values (`prev_kv`). */
export function encodeWatchCreate({ startRevision, fragment, range, watchId = 0 }: WatchCreation): Buffer {
  const { key, rangeEnd } = range ?? ALL_KEYS;
  const creation = new ByteWriter()
    .bytes(1, key)
    .bytes(2, rangeEnd)
    .integer(3, startRevision)
    .integer(7, watchId)
    .integer(8, fragment)
    .finish();
  return new ByteWriter().message(1, creation).finish();
}

export function encodeWatchCancel(watchId: number): Buffer {
  return new ByteWriter().message(2, new ByteWriter().integer(1, watchId).finish()).finish();
}

export function encodeWatchProgress(): Buffer {
  return new ByteWriter().message(3, EMPTY_REQUEST).finish();
}

export function encodeHashKv(revision: number): Buffer {
  return new ByteWriter().integer(1, revision).finish();
}

export function encodeMoveLeader(targetId: bigint): Buffer {
  return new ByteWriter().integer(1, targetId).finish();
}

/** An AlarmRequest with the action GET (0) and no member, which lists every alarm. */
export const ALARM_LIST_REQUEST = EMPTY_REQUEST;

/** Encodes a LeaseTimeToLive request. The attached keys need a separate permission and can be many, so they come only with `keys`. */
export function encodeLeaseTimeToLive(id: bigint, { keys = false } = {}): Buffer {
  return new ByteWriter().integer(1, id).integer(2, keys).finish();
}

export function encodeLeaseRevoke(id: bigint): Buffer {
  return new ByteWriter().integer(1, id).finish();
}

export function encodeMemberList({ linearizable }: { linearizable: boolean }): Buffer {
  return new ByteWriter().integer(1, linearizable).finish();
}

export type MemberChange =
  | { kind: 'add-learner' | 'add-voter'; peerUrls: readonly string[] }
  | { kind: 'promote' | 'remove'; id: bigint }
  | { kind: 'update'; id: bigint; peerUrls: readonly string[] };

/** Returns the name of the method in etcd's `Cluster` service that makes a membership change, and the encoded request. */
export function encodeMemberChange(change: MemberChange): { name: string; request: Buffer } {
  const request = new ByteWriter();
  switch (change.kind) {
    case 'add-learner':
    case 'add-voter':
      for (const url of change.peerUrls) request.bytes(1, url);
      return { name: 'MemberAdd', request: request.integer(2, change.kind === 'add-learner').finish() };
    case 'promote':
      return { name: 'MemberPromote', request: request.integer(1, change.id).finish() };
    case 'remove':
      return { name: 'MemberRemove', request: request.integer(1, change.id).finish() };
    case 'update':
      request.integer(1, change.id);
      for (const url of change.peerUrls) request.bytes(2, url);
      return { name: 'MemberUpdate', request: request.finish() };
  }
}

/** AlarmRequest with action DEACTIVATE (2) for one alarm: NOSPACE is 1, CORRUPT is 2. */
export function encodeDisarm({ memberId, kind }: { memberId: bigint; kind: 'NOSPACE' | 'CORRUPT' }): Buffer {
  return new ByteWriter()
    .integer(1, 2)
    .integer(2, memberId)
    .integer(3, kind === 'NOSPACE' ? 1 : 2)
    .finish();
}

export function encodeCompact(revision: number, physical: boolean): Buffer {
  return new ByteWriter().integer(1, revision).integer(2, physical).finish();
}

export function encodeAuthenticate(username: string, password: string): Buffer {
  return new ByteWriter().bytes(1, username).bytes(2, password).finish();
}

/** A transaction without operations, whose only comparison has no key. */
export function encodeTxnWithoutKey(): Buffer {
  return new ByteWriter().message(1, EMPTY_REQUEST).finish();
}
