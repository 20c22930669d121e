import { readFileSync, statSync } from 'node:fs';
import { crc32c } from '../../base/crc32c.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { ProtoError, ProtoMessage, readProto } from './proto-reader.ts';

/**
 * The size limit for a raft snapshot file. Such a file can be large if it contains the keys of etcd's v2 API, but no cluster that is still
 * maintained has this much v2 data.
 */
const RAFT_SNAPSHOT_BYTES_MAX = 256 * 1024 * 1024;
const MEMBER_ID = /^([0-9a-f]{1,16})$/;

export interface RaftSnapshot {
  index: number;
  term: number;
  /** Ids of the voting members. */
  voters: bigint[];
  /** The members listed in the v2 store. etcd 3.5 and earlier read their membership from there at startup. */
  members: { id: bigint; peerUrls: string[] }[];
}

/** Reads and validates a raft snapshot (`.snap`) file. A failed check throws RAFT_SNAPSHOT_DAMAGED. */
export function readRaftSnapshot(path: string): RaftSnapshot {
  const bytes = statSync(path).size;
  if (bytes > RAFT_SNAPSHOT_BYTES_MAX) throw damaged(path, `${bytes} bytes are more than ${RAFT_SNAPSHOT_BYTES_MAX}`);
  return decodeRaftSnapshot(readFileSync(path), path);
}

/** Like readRaftSnapshot, for bytes in memory. */
export function decodeRaftSnapshot(bytes: Buffer, name = 'raft snapshot'): RaftSnapshot {
  try {
    // The protobuf fields are {1: CRC, 2: raftpb.Snapshot {1: v2 store as JSON, 2: metadata {1: ConfState, 2: index, 3: term}}}.
    const file = new ProtoMessage(bytes, [1, 2]);
    const body = file.bytes(2);
    const crc = crc32c(body) >>> 0;
    if (file.varint(1) !== BigInt(crc)) {
      throw new ProtoError(
        `the CRC is 0x${file.varint(1).toString(16)}, but the data has the CRC 0x${crc.toString(16)}`,
      );
    }
    const snapshot = new ProtoMessage(body, [1, 2]);
    const metadata = new ProtoMessage(snapshot.bytes(2), [1, 2, 3]);
    return {
      index: metadata.number(2),
      term: metadata.number(3),
      voters: readVoters(metadata.bytes(1)),
      members: readMembers(snapshot.bytes(1)),
    };
  } catch (error) {
    // A `SyntaxError` comes from the JSON of the v2 store.
    if (!(error instanceof ProtoError || error instanceof SyntaxError)) throw error;
    throw damaged(name, error.message, error);
  }
}

function readVoters(confState: Buffer): bigint[] {
  const voters: bigint[] = [];
  for (const { field, value } of readProto(confState)) {
    // Field 1 of a ConfState is repeated, once for each voter.
    if (field !== 1) continue;
    if (typeof value !== 'bigint') throw new ProtoError('a voter is not a number');
    voters.push(value);
  }
  return voters;
}

/**
 * Reads the members from the JSON of etcd's v2 store, at Root > "0" > "members". `JSON.parse` loses no precision here, because the 64-bit
 * ids are stored as strings and all numbers are small.
 */
function readMembers(json: Buffer): RaftSnapshot['members'] {
  const root = requirePath(JSON.parse(json.toString('utf8')), 'Root');
  const directory = requirePath(requirePath(root, 'Children', '0'), 'Children', 'members');
  const members: RaftSnapshot['members'] = [];
  for (const [name, node] of Object.entries(asObject(requirePath(directory, 'Children')))) {
    if (!MEMBER_ID.test(name)) throw new ProtoError(`'${name}' is not a member id`);
    const attributes: unknown = JSON.parse(
      String(requirePath(requirePath(node, 'Children', 'raftAttributes'), 'Value')),
    );
    const peerUrls = requirePath(attributes, 'peerURLs');
    if (!Array.isArray(peerUrls)) throw new ProtoError(`the member ${name} has no peer URLs`);
    members.push({ id: BigInt(`0x${name}`), peerUrls: peerUrls.map(String) });
  }
  return members.sort((left, right) => (left.id < right.id ? -1 : 1));
}

function requirePath(value: unknown, ...path: string[]): unknown {
  let current = value;
  for (const name of path) {
    const object = asObject(current);
    if (!Object.hasOwn(object, name)) throw new ProtoError(`the v2 store has no '${name}'`);
    current = object[name];
  }
  return current;
}

export function asObject(value: unknown): Record<string, unknown> {
  if (typeof value !== 'object' || value === null) throw new ProtoError('the v2 store has an unknown structure');
  return value as Record<string, unknown>;
}

function damaged(name: string, rule: string, cause?: unknown): EtcdOpsError {
  return new EtcdOpsError('RAFT_SNAPSHOT_DAMAGED', { message: `${name}: ${rule}`, cause });
}
