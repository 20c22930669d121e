import { latin1 } from '../../base/key-text.ts';
import { ProtoScanner } from '../../formats/mvcc/key-value.ts';
import { bytesOf, numbersOf } from '../../formats/mvcc/proto-fields.ts';

/** The sender of a request, from the entry's header. etcd checks permissions when it applies an entry, not when the entry is proposed. */
export interface Caller {
  user: string;
  authRevision: number;
}

export interface PutOp {
  kind: 'put';
  key: string;
  value: Uint8Array;
  lease: bigint;
  prevKv: boolean;
  ignoreValue: boolean;
  ignoreLease: boolean;
}

export interface DeleteOp {
  kind: 'delete';
  key: string;
  rangeEnd: string;
  prevKv: boolean;
}

export interface RangeOp {
  kind: 'range';
  key: string;
  rangeEnd: string;
  revision: number;
}

export interface Compare {
  /** The comparison operator: 0 equal, 1 greater, 2 less, 3 not equal. */
  result: number;
  /** The field of the key that is compared: 0 version, 1 create revision, 2 mod revision, 3 value, 4 lease. */
  target: number;
  key: string;
  rangeEnd: string;
  number: bigint;
  value: Uint8Array;
}

export interface TxnOp {
  kind: 'txn';
  compares: Compare[];
  success: RequestOp[];
  failure: RequestOp[];
}

export type RequestOp = PutOp | DeleteOp | RangeOp | TxnOp;

/**
 * The request in a normal raft entry. The kind `auth` changes users, roles or permissions, and its `field` is the request's field number in
 * InternalRaftRequest. The kind `none` changes no keys, but may set the cluster version.
 */
export type RaftRequest = { caller: Caller } & (
  | PutOp
  | DeleteOp
  | TxnOp
  | { kind: 'compact'; revision: number }
  | { kind: 'grant'; lease: bigint; ttlSeconds: number }
  | { kind: 'revoke'; lease: bigint }
  | { kind: 'alarm'; action: number; memberId: bigint; alarm: number }
  | { kind: 'auth'; field: number; body: Uint8Array }
  | { kind: 'none'; clusterVersion?: string }
);

/** Methods of the v2 API. Their requests are plain etcdserverpb.Request messages with the method in field 2. */
const V2_METHODS = new Set(['GET', 'QGET', 'PUT', 'POST', 'DELETE', 'SYNC']);
/** Read-only requests of the auth API: status, authenticate, user get, user list, role list, role get. */
const AUTH_READS = new Set([1012, 1013, 1102, 1106, 1107, 1202]);
const EMPTY = new Uint8Array(0);

/**
 * Decodes the data of an ordinary raft entry. Source: etcd api/etcdserverpb/raft_internal.proto and rpc.proto. Keys are latin1 strings,
 * which sort like their bytes. Other bytes are views of `data`, not copies.
 * @throws EtcdOpsError MVCC_DAMAGED when it is no protobuf message.
 */
export function decodeRaftRequest(data: Uint8Array): RaftRequest {
  const caller: Caller = { user: '', authRevision: 0 };
  let request: RaftRequest = { caller, kind: 'none' };
  const scanner = new ProtoScanner(data);
  while (scanner.nextField()) {
    // The low 3 bits of a tag are the wire type. Only length-delimited fields (type 2) matter here.
    const field = Math.floor(scanner.tag / 8);
    if (scanner.tag % 8 !== 2) {
      scanner.skip();
      continue;
    }
    const bytes = scanner.takeBytes();
    if (field === 2 && V2_METHODS.has(latin1(bytes))) return { caller, kind: 'none', ...versionOfV2(data) };
    // InternalRaftRequest has the header in field 100, the auth requests from 1000 on, and the new cluster version in 1300.
    if (field === 100) Object.assign(caller, decodeCaller(bytes));
    else if (field === 4) request = { caller, ...decodePut(bytes) };
    else if (field === 5) request = { caller, ...decodeDelete(bytes) };
    else if (field === 6) request = { caller, ...decodeTxn(bytes) };
    else if (field === 7) request = { caller, kind: 'compact', revision: Number(numbersOf(bytes)[1] ?? 0n) };
    else if (field === 8) request = { caller, ...decodeGrant(bytes) };
    else if (field === 9) request = { caller, kind: 'revoke', lease: signed(numbersOf(bytes)[1]) };
    else if (field === 10) request = { caller, ...decodeAlarm(bytes) };
    else if (field === 1300) request = { caller, kind: 'none', clusterVersion: latin1(bytesOf(bytes)[1]) };
    else if (field >= 1000 && field < 1300 && !AUTH_READS.has(field)) {
      request = { caller, kind: 'auth', field, body: bytes };
    }
  }
  return request;
}

/** Reads the cluster version, which etcd up to 3.5 sets as a v2 key. Source: updateClusterVersionV2 in server/etcdserver/server.go. */
function versionOfV2(data: Uint8Array): { clusterVersion?: string } {
  const fields = bytesOf(data);
  return latin1(fields[3]) === '/0/version' ? { clusterVersion: latin1(fields[4]) } : {};
}

function decodeCaller(bytes: Uint8Array): Caller {
  return {
    user: latin1(bytesOf(bytes)[2]),
    authRevision: Number(numbersOf(bytes)[3] ?? 0n),
  };
}

function decodePut(bytes: Uint8Array): PutOp {
  const [blobs, numbers] = [bytesOf(bytes), numbersOf(bytes)];
  return {
    kind: 'put',
    key: latin1(blobs[1]),
    value: blobs[2] ?? EMPTY,
    lease: signed(numbers[3]),
    prevKv: isSet(numbers[4]),
    ignoreValue: isSet(numbers[5]),
    ignoreLease: isSet(numbers[6]),
  };
}

function decodeDelete(bytes: Uint8Array): DeleteOp {
  const blobs = bytesOf(bytes);
  return { kind: 'delete', key: latin1(blobs[1]), rangeEnd: latin1(blobs[2]), prevKv: isSet(numbersOf(bytes)[3]) };
}

function decodeRange(bytes: Uint8Array): RangeOp {
  const blobs = bytesOf(bytes);
  return {
    kind: 'range',
    key: latin1(blobs[1]),
    rangeEnd: latin1(blobs[2]),
    revision: Number(signed(numbersOf(bytes)[4])),
  };
}

function decodeTxn(bytes: Uint8Array): TxnOp {
  const txn: TxnOp = { kind: 'txn', compares: [], success: [], failure: [] };
  const scanner = new ProtoScanner(bytes);
  while (scanner.nextField()) {
    // These are the tags of the length-delimited fields 1, 2 and 3.
    if (scanner.tag === 0x0a) txn.compares.push(decodeCompare(scanner.takeBytes()));
    else if (scanner.tag === 0x12) txn.success.push(...decodeOp(scanner.takeBytes()));
    else if (scanner.tag === 0x1a) txn.failure.push(...decodeOp(scanner.takeBytes()));
    else scanner.skip();
  }
  return txn;
}

/** Decodes one operation of a transaction. Returns an empty list if no field of its oneof is set. */
function decodeOp(bytes: Uint8Array): RequestOp[] {
  const blobs = bytesOf(bytes);
  if (blobs[1] !== undefined) return [decodeRange(blobs[1])];
  if (blobs[2] !== undefined) return [decodePut(blobs[2])];
  if (blobs[3] !== undefined) return [decodeDelete(blobs[3])];
  return blobs[4] === undefined ? [] : [decodeTxn(blobs[4])];
}

function decodeCompare(bytes: Uint8Array): Compare {
  const [blobs, numbers] = [bytesOf(bytes), numbersOf(bytes)];
  return {
    result: Number(numbers[1] ?? 0n),
    target: Number(numbers[2] ?? 0n),
    key: latin1(blobs[3]),
    rangeEnd: latin1(blobs[64]),
    // The fields form a oneof: version, create revision, mod revision or lease.
    number: signed(numbers[4] ?? numbers[5] ?? numbers[6] ?? numbers[8]),
    value: blobs[7] ?? EMPTY,
  };
}

function decodeGrant(bytes: Uint8Array): { kind: 'grant'; lease: bigint; ttlSeconds: number } {
  const numbers = numbersOf(bytes);
  return { kind: 'grant', ttlSeconds: Number(signed(numbers[1])), lease: signed(numbers[2]) };
}

function decodeAlarm(bytes: Uint8Array): { kind: 'alarm'; action: number; memberId: bigint; alarm: number } {
  const numbers = numbersOf(bytes);
  return {
    kind: 'alarm',
    action: Number(numbers[1] ?? 0n),
    memberId: numbers[2] ?? 0n,
    alarm: Number(numbers[3] ?? 0n),
  };
}

/** Interprets a varint as an int64. A missing field is 0. */
function signed(value: bigint | undefined): bigint {
  return BigInt.asIntN(64, value ?? 0n);
}

function isSet(value: bigint | undefined): boolean {
  return value !== undefined && value !== 0n;
}
