import { ByteSlice } from '@etcd-ops/core';
import { ByteReader, malformed } from './byte-reader.ts';
import { RepeatedNumber } from './repeated-number.ts';
import { decodeHeader, type ResponseHeader } from './responses.ts';

/** Receives the events of a watch as rows. It is called synchronously and in order. Nothing is allocated per event. */
export interface RowSink {
  /**
   * Called once per event. `value` is what etcd's bbolt bucket `key` stores for the event. For a PUT, that is the exact bytes of
   * `Event.kv`. For a DELETE, it is only field 1 of those bytes (tag, length and key). `value` is valid only during the call. `lease` is 0n
   * if the key has no lease.
   */
  row(mainRevision: number, tombstone: boolean, value: ByteSlice, lease: bigint): void;
}

/** The fields of a WatchResponse other than its events. */
export interface WatchResponseFacts {
  header: ResponseHeader | undefined;
  watchId: number;
  created: boolean;
  canceled: boolean;
  /** The compact revision, or 0 if etcd sent none. */
  compactRevision: number;
  cancelReason: string;
  /** True if the revision continues in the next response. */
  fragment: boolean;
  eventCount: number;
}

/** Tags of mvccpb.Event and mvccpb.KeyValue (etcd's api/mvccpb/kv.proto): field << 3 | wire type. */
const EVENT_TYPE = 0x08;
const EVENT_KV = 0x12;
const EVENT_TYPE_DELETE = 1;
const KV_KEY = 0x0a;
const KV_CREATE_REVISION = 0x10;
const KV_MOD_REVISION = 0x18;
const KV_VERSION = 0x20;
const KV_VALUE = 0x2a;
const KV_LEASE = 0x30;
/** Tags of a ResponseHeader. */
const HEADER_CLUSTER_ID = 0x08;
const HEADER_MEMBER_ID = 0x10;
const HEADER_REVISION = 0x18;
const HEADER_RAFT_TERM = 0x20;
/** `header` and `events` of a WatchResponse. */
const RESPONSE_HEADER = (1 << 3) | 2;
export const RESPONSE_EVENT = (11 << 3) | 2;

const NOTHING = Buffer.alloc(0);

/** Reads the WatchResponses of one stream without creating an object per event. Source: etcd's api/etcdserverpb/rpc.proto. */
export class WatchScanner {
  readonly #sink: RowSink;
  /** The caller sets this to stop the delivery of events immediately, even in the middle of a response. */
  stopped = false;
  readonly #reader = new ByteReader(Buffer.alloc(0));
  readonly #value = new ByteSlice();
  readonly #clusterId = new RepeatedNumber('uint64');
  readonly #memberId = new RepeatedNumber('uint64');
  readonly #raftTerm = new RepeatedNumber('uint64');
  /** Caches the last lease id, because consecutive events usually have the same lease. */
  readonly #lease = new RepeatedNumber('int64');

  constructor(sink: RowSink) {
    this.#sink = sink;
  }

  /**
   * Passes each event to the sink, and returns the other fields.
   * @param facts The fields from the earlier parts of the same response.
   * @throws EtcdOpsError ETCD_FAILED if the bytes are malformed. Rows before the error have already been delivered.
   */
  scan(message: Buffer, facts = emptyFacts()): WatchResponseFacts {
    const reader = this.#reader;
    reader.reset(message);
    while (reader.position < message.length && !this.stopped) {
      const tag = reader.tag();
      if (tag === RESPONSE_EVENT) {
        const length = reader.length();
        this.#scanEvent(reader.position + length);
        facts.eventCount++;
      } else if (tag === RESPONSE_HEADER) {
        const length = reader.length();
        facts.header = this.#scanHeader(reader.position + length);
      } else {
        readFact(facts, reader, tag);
      }
    }
    // Drop the reference to the message. It may have many megabytes, and the next message may arrive only hours later.
    reader.reset(NOTHING);
    this.#value.move(NOTHING, 0, 0);
    return facts;
  }

  /** Parses one Event, which ends at `end`. The reader is limited to the event meanwhile. `kvStart` is -1 until the KeyValue is found. */
  #scanEvent(end: number): void {
    const reader = this.#reader;
    const messageEnd = reader.end;
    reader.end = end;
    let tombstone = false;
    let kvStart = -1;
    let kvEnd = -1;
    while (reader.position < end) {
      const tag = reader.tag();
      if (tag === EVENT_TYPE) {
        tombstone = reader.number() === EVENT_TYPE_DELETE;
      } else if (tag === EVENT_KV) {
        const length = reader.length();
        kvStart = reader.position;
        kvEnd = kvStart + length;
        reader.position = kvEnd;
      } else {
        reader.skip(tag);
      }
    }
    if (kvStart < 0) throw malformed('an event has no key');
    reader.end = kvEnd;
    this.#scanKeyValue(kvStart, kvEnd, tombstone);
    reader.position = end;
    reader.end = messageEnd;
  }

  /**
   * Parses one KeyValue. This is the hottest loop of capture, so it uses plain indexes instead of the reader. The comparisons are written
   * so that they also fail if an index is past the end of the buffer.
   */
  #scanKeyValue(start: number, end: number, tombstone: boolean): void {
    const reader = this.#reader;
    const { bytes } = reader;
    let position = start;
    let keyStart = -1;
    let keyEnd = -1;
    let mainRevision = 0;
    let lease = 0n;
    while (position < end) {
      const fieldStart = position;
      const tag = bytes[position++]!;
      if (tag === KV_KEY || tag === KV_VALUE) {
        let length = bytes[position++]!;
        // A length of more than one byte is left to the reader.
        if (length >= 0x80) {
          reader.position = position - 1;
          length = reader.length();
          position = reader.position;
        }
        position += length;
        if (!(position <= end)) throw malformed('a key or value extends past the end of its event');
        if (tag === KV_KEY) {
          keyStart = fieldStart;
          keyEnd = position;
        }
      } else if (tag === KV_CREATE_REVISION || tag === KV_VERSION) {
        // Skip the varint, whose value is not needed.
        while (bytes[position++]! >= 0x80);
      } else {
        // Two fields are read from behind their tag. An unknown field is read from its start, because its tag may have several bytes.
        reader.position = tag === KV_MOD_REVISION || tag === KV_LEASE ? position : fieldStart;
        if (tag === KV_MOD_REVISION) mainRevision = reader.number();
        else if (tag === KV_LEASE) lease = this.#lease.read(reader);
        else reader.skip(reader.tag());
        position = reader.position;
      }
    }
    if (position !== end) throw malformed('an event ends inside a number');
    if (keyStart < 0 || mainRevision < 1) throw malformed('an event has no key or no revision');
    // The row of a deletion is only the key field. That of a put is the whole KeyValue.
    if (tombstone) this.#sink.row(mainRevision, true, this.#value.move(bytes, keyStart, keyEnd), 0n);
    else this.#sink.row(mainRevision, false, this.#value.move(bytes, start, end), lease);
  }

  /** Parses a response header. A busy watch gets a response for each revision, and these headers differ only in the revision. */
  #scanHeader(end: number): ResponseHeader {
    const reader = this.#reader;
    const messageEnd = reader.end;
    const header = { clusterId: 0n, memberId: 0n, revision: 0, raftTerm: 0n };
    reader.end = end;
    while (reader.position < end) {
      const tag = reader.tag();
      if (tag === HEADER_CLUSTER_ID) header.clusterId = this.#clusterId.read(reader);
      else if (tag === HEADER_MEMBER_ID) header.memberId = this.#memberId.read(reader);
      else if (tag === HEADER_REVISION) header.revision = reader.number();
      else if (tag === HEADER_RAFT_TERM) header.raftTerm = this.#raftTerm.read(reader);
      else reader.skip(tag);
    }
    reader.end = messageEnd;
    return header;
  }
}

export function emptyFacts(): WatchResponseFacts {
  return {
    header: undefined,
    watchId: 0,
    created: false,
    canceled: false,
    compactRevision: 0,
    cancelReason: '',
    fragment: false,
    eventCount: 0,
  };
}

/** Reads one field of a WatchResponse that is not an event. */
export function readFact(facts: WatchResponseFacts, reader: ByteReader, tag: number): void {
  switch (tag >>> 3) {
    case 1:
      facts.header = decodeHeader(reader.view());
      break;
    case 2:
      facts.watchId = reader.signedNumber();
      break;
    case 3:
      facts.created = reader.boolean();
      break;
    case 4:
      facts.canceled = reader.boolean();
      break;
    case 5:
      facts.compactRevision = reader.signedNumber();
      break;
    case 6:
      facts.cancelReason = reader.text();
      break;
    case 7:
      facts.fragment = reader.boolean();
      break;
    default:
      reader.skip(tag);
  }
}
