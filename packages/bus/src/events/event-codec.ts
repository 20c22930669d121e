import { decodeLeaseRecords, encodeLeaseRecords, RowBlock, type LeaseRecord } from '@etcd-ops/core';
import { MsgHdrsImpl, type MsgHdrs } from 'nats';
import { newerVersion } from '../messages/read-tolerantly.ts';
import { invalid, START_CAUSES, type EventHeaders, type EventMessage } from './event-message.ts';

/** Version of the event format, which docs/internals/MESSAGES.md specifies. */
const EVENT_VERSION = 1;
const ROW_BLOCK_LENGTH_BYTES = 4;
/** A larger payload would need a single revision of more than a gigabyte, which is far above etcd's request size limit. */
const EVENT_PAYLOAD_BYTES_MAX = 2 ** 30;
export const EVENT_PARTS_MAX = 65_536;

/** The NATS header for each field of `EventHeaders`. An event carries either captured etcd changes (`rows`), or a `start` marker. */
const HEADER = {
  version: 'Etcdops-Version',
  kind: 'Etcdops-Kind',
  epoch: 'Etcdops-Epoch',
  timeline: 'Etcdops-Timeline',
  clusterId: 'Etcdops-Cluster-Id',
  first: 'Etcdops-First',
  last: 'Etcdops-Last',
  rowCount: 'Etcdops-Rows',
  leaseCount: 'Etcdops-Leases',
  digest: 'Etcdops-Digest',
  digestRows: 'Etcdops-Digest-Rows',
  observedMs: 'Etcdops-Observed-Ms',
  currentMs: 'Etcdops-Current-Ms',
  oneOff: 'Etcdops-One-Off',
  cause: 'Etcdops-Cause',
  after: 'Etcdops-After',
  compacted: 'Etcdops-Compacted',
  leasesAskedTo: 'Etcdops-Leases-Asked-To',
  part: 'Etcdops-Part',
  payloadBytes: 'Etcdops-Bytes',
} as const;

/** Encodes captured changes as `row block length u32 LE | row block | lease records`. A `start` marker has no payload. */
export function encodePayload(message: EventMessage): Buffer {
  if (message.kind === 'start') return Buffer.alloc(0);
  const length = Buffer.alloc(ROW_BLOCK_LENGTH_BYTES);
  length.writeUInt32LE(message.rowBlock.length, 0);
  return Buffer.concat([length, message.rowBlock, encodeLeaseRecords(message.leases)]);
}

/** @throws EtcdOpsError BUS_MESSAGE_INVALID or ROW_BLOCK_DAMAGED */
export function decodePayload(payload: Buffer): { rows: RowBlock; leases: LeaseRecord[] } {
  if (payload.length < ROW_BLOCK_LENGTH_BYTES) throw invalid(`${payload.length} bytes are too few for a length`);
  const end = ROW_BLOCK_LENGTH_BYTES + payload.readUInt32LE(0);
  if (end > payload.length) {
    throw invalid(
      `a row block of ${end - ROW_BLOCK_LENGTH_BYTES} bytes does not fit into the payload of ${payload.length} bytes`,
    );
  }
  return {
    rows: RowBlock.parse(payload.subarray(ROW_BLOCK_LENGTH_BYTES, end)),
    leases: decodeLeaseRecords(payload.subarray(end)),
  };
}

export function encodeHeaders(headers: EventHeaders): MsgHdrs {
  // Builds all headers at once. Setting them one by one makes the client search the existing headers each time, and this code may run once
  // for every etcd change.
  const values: Record<string, string[]> = {};
  const set = (name: string, value: string | number | undefined) => {
    if (value !== undefined) values[name] = [String(value)];
  };
  set(HEADER.version, EVENT_VERSION);
  set(HEADER.kind, headers.kind);
  set(HEADER.epoch, headers.epoch);
  set(HEADER.timeline, headers.timeline);
  set(HEADER.clusterId, headers.clusterId.toString(16));
  set(HEADER.first, headers.first);
  set(HEADER.last, headers.last);
  set(HEADER.rowCount, headers.rowCount);
  set(HEADER.leaseCount, headers.leaseCount);
  set(HEADER.digest, headers.digest ?? undefined);
  set(HEADER.digestRows, headers.digestRows);
  set(HEADER.observedMs, headers.observedMs);
  set(HEADER.currentMs, headers.capture?.currentMs);
  set(HEADER.oneOff, headers.capture?.isOneOff && 1);
  set(HEADER.cause, headers.cause);
  set(HEADER.after, headers.after);
  set(HEADER.compacted, headers.compacted);
  set(HEADER.leasesAskedTo, headers.leasesAskedTo);
  set(HEADER.part, `${headers.part}/${headers.parts}`);
  set(HEADER.payloadBytes, headers.payloadBytes);
  return MsgHdrsImpl.fromRecord(values);
}

/**
 * Decodes the headers of an event message, and ignores unknown headers.
 * @throws EtcdOpsError BUS_VERSION_UNKNOWN, or BUS_MESSAGE_INVALID with the name of the invalid header.
 */
export function decodeHeaders(source: MsgHdrs | undefined): EventHeaders {
  // Copy the headers into a map, because the NATS client would search all headers at each lookup.
  const values = new Map(source);
  const text = (name: string) => values.get(name)?.[0] ?? '';
  const version = text(HEADER.version);
  if (/^\d{1,9}$/.test(version) && Number(version) > EVENT_VERSION) {
    throw newerVersion(`An event has version ${version}, and this etcd-ops reads version ${EVENT_VERSION}`);
  }
  if (version !== String(EVENT_VERSION)) throw invalid(`version ${JSON.stringify(version)}`);
  const kind = text(HEADER.kind);
  if (kind !== 'rows' && kind !== 'start') throw invalid(`kind ${JSON.stringify(kind)}`);
  const [part, parts] = decodePart(text(HEADER.part));
  const cause = START_CAUSES.find((known) => known === text(HEADER.cause));
  if (kind === 'start' && cause === undefined) {
    throw invalid(`a start message has the unknown cause ${JSON.stringify(text(HEADER.cause))}`);
  }
  const optionalInteger = (name: string) => (text(name) === '' ? undefined : decodeInteger(name, text(name)));
  const after = optionalInteger(HEADER.after);
  const compacted = optionalInteger(HEADER.compacted);
  const leasesAskedTo = optionalInteger(HEADER.leasesAskedTo);
  const currentMs = optionalInteger(HEADER.currentMs);
  const oneOff = text(HEADER.oneOff) === '1' && { isOneOff: true as const };
  const headers: EventHeaders = {
    kind,
    epoch: requireMatch(HEADER.epoch, text(HEADER.epoch), /^[0-9a-f]{32}$/),
    timeline: decodeInteger(HEADER.timeline, text(HEADER.timeline)),
    clusterId: BigInt(`0x${requireMatch(HEADER.clusterId, text(HEADER.clusterId), /^[0-9a-f]{1,16}$/)}`),
    first: decodeInteger(HEADER.first, text(HEADER.first)),
    last: decodeInteger(HEADER.last, text(HEADER.last)),
    rowCount: decodeInteger(HEADER.rowCount, text(HEADER.rowCount)),
    leaseCount: decodeInteger(HEADER.leaseCount, text(HEADER.leaseCount)),
    digest: text(HEADER.digest) === '' ? null : requireMatch(HEADER.digest, text(HEADER.digest), /^[0-9a-f]{64}$/),
    digestRows: decodeInteger(HEADER.digestRows, text(HEADER.digestRows)),
    observedMs: decodeInteger(HEADER.observedMs, text(HEADER.observedMs)),
    part,
    parts,
    payloadBytes: decodeInteger(HEADER.payloadBytes, text(HEADER.payloadBytes)),
    ...(currentMs === undefined ? {} : { capture: { currentMs, ...oneOff } }),
    ...(cause === undefined ? {} : { cause }),
    ...(after === undefined ? {} : { after }),
    ...(compacted === undefined ? {} : { compacted }),
    ...(leasesAskedTo === undefined ? {} : { leasesAskedTo }),
  };
  // `first` may be `last + 1`, which is an event without rows.
  if (headers.first > headers.last + 1) throw invalid(`revisions ${headers.first} to ${headers.last}`);
  if (headers.payloadBytes > EVENT_PAYLOAD_BYTES_MAX) {
    throw invalid(`a payload of ${headers.payloadBytes} bytes exceeds the limit`);
  }
  return headers;
}

/** Parses `2/5`, which means the second of five parts. */
function decodePart(text: string): [number, number] {
  const match = /^(\d{1,5})\/(\d{1,5})$/.exec(text);
  const [part, parts] = [Number(match?.[1]), Number(match?.[2])];
  if (match === null || part < 1 || part > parts || parts > EVENT_PARTS_MAX) {
    throw invalid(`part ${JSON.stringify(text)}`);
  }
  return [part, parts];
}

function decodeInteger(name: string, text: string): number {
  const value = Number(requireMatch(name, text, /^\d{1,16}$/));
  if (!Number.isSafeInteger(value)) throw invalid(`${name} is ${text}`);
  return value;
}

function requireMatch(name: string, text: string, shape: RegExp): string {
  if (!shape.test(text)) throw invalid(`${name} is ${JSON.stringify(text.slice(0, 80))}`);
  return text;
}
