import { ProtoError, readProto, type ProtoField } from '../../formats/datadir/proto-reader.ts';

/** A write of the v2 API, as a raft entry holds it. Source: etcdserver/etcdserverpb/etcdserver.proto of etcd 3.4. */
export interface V2Request {
  method: 'PUT' | 'POST' | 'DELETE' | 'SYNC';
  path: string;
  value: string;
  isDirectory: boolean;
  previousValue: string;
  /** The index that the key must have, or 0 for any. */
  previousIndex: number;
  /** Whether the key must exist or must not exist, or undefined if either is accepted. */
  mustExist: boolean | undefined;
  /** The time at which the key expires, or undefined if it never does. */
  expiresMs: number | undefined;
  isRecursive: boolean;
  /** True if the request only renews the key's TTL, and keeps its value. */
  isRefresh: boolean;
  /** The time of a SYNC request, which deletes the keys that have expired by then. */
  timeMs: number;
}

const METHODS: ReadonlySet<string> = new Set(['PUT', 'POST', 'DELETE', 'SYNC']);
const NS_PER_MS = 1_000_000n;

/** Returns the v2 request in a raft entry, if any. It is either the whole entry, or field 2 of an InternalRaftRequest. */
export function readV2Request(data: Buffer): V2Request | undefined {
  const fields = fieldsOf(data);
  const direct = requestOf(fields);
  if (direct !== undefined) return direct;
  const inner = fields.find(({ field, value }) => field === 2 && typeof value !== 'bigint')?.value;
  return inner === undefined ? undefined : requestOf(fieldsOf(inner as Buffer));
}

/**
 * Returns the number of writes that a v3 raft entry causes in the v2 store. Since 3.5, etcd copies the cluster version (field 1300) and the
 * attributes of a member (field 1301) into the v2 store. Source: api/etcdserverpb/raft_internal.proto.
 */
export function mirroredWrites(data: Buffer): number {
  return fieldsOf(data).filter(({ field }) => field === 1300 || field === 1301).length;
}

/** Decodes an etcdserverpb.Request by its field numbers. Returns undefined if the method is not a write. */
function requestOf(fields: readonly ProtoField[]): V2Request | undefined {
  const find = (fieldNumber: number): bigint | Buffer | undefined =>
    fields.find(({ field }) => field === fieldNumber)?.value;
  const text = (fieldNumber: number): string => {
    const value = find(fieldNumber);
    return value === undefined || typeof value === 'bigint' ? '' : value.toString('utf8');
  };
  const number = (field: number): bigint => {
    const value = find(field);
    return typeof value === 'bigint' ? value : 0n;
  };
  const method = text(2);
  if (!METHODS.has(method)) return undefined;
  const expires = BigInt.asIntN(64, number(9));
  return {
    method: method as V2Request['method'],
    path: text(3),
    value: text(4),
    isDirectory: number(5) !== 0n,
    previousValue: text(6),
    previousIndex: Number(number(7)),
    mustExist: find(8) === undefined ? undefined : number(8) !== 0n,
    expiresMs: expires === 0n ? undefined : Number(expires / NS_PER_MS),
    isRecursive: number(12) !== 0n,
    isRefresh: number(17) !== 0n,
    timeMs: Number(BigInt.asIntN(64, number(15)) / NS_PER_MS),
  };
}

/** Returns no fields if the data is not a protobuf message. */
function fieldsOf(data: Buffer): ProtoField[] {
  try {
    return readProto(data);
  } catch (error) {
    if (error instanceof ProtoError) return [];
    throw error;
  }
}
