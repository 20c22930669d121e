import { EtcdOpsError } from '../../base/errors.ts';
import type { KeyValue } from '../../formats/mvcc/key-value.ts';
import { JsonCursor, NEED_MORE } from './json-cursor.ts';

/** The maximum size of an event as JSON. etcd's default request limit of 1.5 MiB can be raised, and base64 adds a third. */
const EVENT_BYTES_MAX = 256 * 1024 * 1024;
const EMPTY = Buffer.alloc(0);
const [OPEN_BRACKET, CLOSE_BRACKET, COMMA] = [0x5b, 0x5d, 0x2c];
/** The value of DELETE in etcd's mvccpb.Event.EventType. */
const DELETE = 1n;
/** Matches a time such as `2024-05-01T12:00:00.123456789+08:00`, and captures the part up to the seconds, the fraction and the zone. */
const TIME = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/;

/** One change of a key, as recorded in the deltas of the Go etcd-ops and of gardener. */
export interface KeyEvent {
  isDelete: boolean;
  /** The changed key. For a deletion, only `key` and `modRevision` are set. */
  kv: KeyValue;
  /** The time at which the other tool's watch received the event, by that tool's clock, or undefined if it was not recorded. */
  observedMs: number | undefined;
}

/**
 * Parses a delta of the Go etcd-ops or of gardener, which is a single JSON array of events, chunk by chunk. Only one event is in memory at
 * a time.
 * @throws EtcdOpsError DELTA_DAMAGED with the byte offset and the reason, LIMIT_EXCEEDED for an event above EVENT_BYTES_MAX.
 */
export class EventScanner {
  readonly #eventBytesMax: number;
  #pending: Buffer[] = [];
  #pendingBytes = 0;
  /** Offset of `#pending` in the whole delta. */
  #base = 0;
  /** Without this threshold, a large event would be parsed again for each of its chunks. */
  #bytesBeforeNextParse = 1;
  /** The position in the array: before `[`, before the first event, after an event, or after `]`. */
  #state: 'begin' | 'first' | 'next' | 'end' = 'begin';

  constructor(options: { eventBytesMax?: number } = {}) {
    this.#eventBytesMax = options.eventBytesMax ?? EVENT_BYTES_MAX;
  }

  /** Yields the events that are complete so far. */
  *push(chunk: Buffer): Generator<KeyEvent, void, undefined> {
    this.#pending.push(chunk);
    this.#pendingBytes += chunk.length;
    if (this.#pendingBytes < this.#bytesBeforeNextParse) return;
    const bytes = this.#pending.length === 1 ? chunk : Buffer.concat(this.#pending);
    const cursor = new JsonCursor(bytes, 0, this.#base);
    let parsedBytes = 0;
    try {
      // The loop ends only when the cursor runs out of bytes, and throws `NEED_MORE`. The incomplete event is parsed again later.
      for (;;) {
        const event = this.#step(cursor);
        parsedBytes = cursor.position;
        if (event !== undefined) yield event;
      }
    } catch (error) {
      if (error !== NEED_MORE) throw error;
    }
    const rest = bytes.subarray(parsedBytes);
    this.#pending = [rest];
    this.#pendingBytes = rest.length;
    this.#base += parsedBytes;
    if (rest.length > this.#eventBytesMax) {
      throw new EtcdOpsError('LIMIT_EXCEEDED', {
        message: `The event at byte ${this.#base} has more than ${this.#eventBytesMax} bytes`,
      });
    }
    // If nothing could be parsed, wait until twice as many bytes are there.
    this.#bytesBeforeNextParse = parsedBytes === 0 ? Math.min(rest.length * 2, this.#eventBytesMax + 1) : 1;
  }

  /** Call after the last chunk. */
  *finish(): Generator<KeyEvent, void, undefined> {
    this.#bytesBeforeNextParse = 1;
    yield* this.push(EMPTY);
    if (this.#state === 'end') return;
    throw new EtcdOpsError('DELTA_DAMAGED', {
      message: `JSON, byte ${this.#base}: the list of events is truncated`,
    });
  }

  /** Reads one bracket, comma or event. */
  #step(cursor: JsonCursor): KeyEvent | undefined {
    const byte = cursor.peek();
    if (this.#state === 'end') throw cursor.damaged('unexpected bytes follow the list of events');
    if (this.#state === 'begin') {
      cursor.expect(OPEN_BRACKET);
      this.#state = 'first';
      return undefined;
    }
    if (byte === CLOSE_BRACKET) {
      cursor.position++;
      this.#state = 'end';
      return undefined;
    }
    if (this.#state === 'next') cursor.expect(COMMA);
    const event = readEvent(cursor);
    this.#state = 'next';
    return event;
  }
}

function readEvent(cursor: JsonCursor): KeyEvent {
  let type = 0n;
  let kv: KeyValue | undefined;
  let time = '';
  cursor.object((name) => {
    if (name === 'time') time = cursor.text();
    else if (name === 'etcdEvent') {
      cursor.object((field) => {
        if (field === 'type') type = cursor.int64();
        else if (field === 'kv') kv = readKeyValue(cursor);
        else cursor.skip();
      });
    } else cursor.skip();
  });
  if (kv === undefined) throw cursor.damaged('an event has no kv');
  // The type 0 is a put.
  if (type !== 0n && type !== DELETE) throw cursor.damaged(`an event has the type ${type}`);
  const isDelete = type === DELETE;
  requireValidEvent(cursor, kv, isDelete);
  return { isDelete, kv, observedMs: readTime(cursor, time) };
}

function readKeyValue(cursor: JsonCursor): KeyValue {
  const kv: KeyValue = {
    key: EMPTY,
    createRevision: 0,
    modRevision: 0,
    version: 0,
    value: EMPTY,
    lease: 0n,
  };
  cursor.object((name) => {
    if (name === 'key') kv.key = cursor.base64();
    else if (name === 'value') kv.value = cursor.base64();
    else if (name === 'create_revision') kv.createRevision = cursor.count();
    else if (name === 'mod_revision') kv.modRevision = cursor.count();
    else if (name === 'version') kv.version = cursor.count();
    else if (name === 'lease') kv.lease = cursor.int64();
    else cursor.skip();
  });
  return kv;
}

/** Rejects an event that etcd could never have sent, so that it is not written into a database file. */
function requireValidEvent(cursor: JsonCursor, kv: KeyValue, isDelete: boolean): void {
  const { key, modRevision, createRevision, version } = kv;
  if (key.length === 0) throw cursor.damaged('an event has no key');
  if (modRevision === 0) throw cursor.damaged('an event has no mod_revision');
  if (isDelete) return;
  if (version === 0 || createRevision === 0 || createRevision > modRevision || version > modRevision) {
    throw cursor.damaged(
      `a put at revision ${modRevision} has create_revision ${createRevision} and version ${version}`,
    );
  }
}

function readTime(cursor: JsonCursor, text: string): number | undefined {
  if (text === '') return undefined;
  const [, seconds, fraction = '', zone] = TIME.exec(text) ?? [];
  const observedMs = Date.parse(`${seconds}.${fraction.padEnd(3, '0').slice(0, 3)}${zone}`);
  if (seconds === undefined || Number.isNaN(observedMs)) throw cursor.damaged('a time is not in RFC 3339 format');
  // Go's zero time means that no time was set.
  return observedMs > 0 ? observedMs : undefined;
}
