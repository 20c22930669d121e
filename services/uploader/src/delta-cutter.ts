import type { EventRead, StartEvent } from '@etcd-ops/bus';
import {
  DeltaEncoder,
  deltaKey,
  encryptionOfPacking,
  LEASE_OBJECT_RECORDS_MAX,
  nameOfLeases,
  PauseRecords,
  STORED_PLAIN,
  Yielder,
  type FinishedDelta,
  type LeaseObject,
  type Packing,
  type Revision,
  type RowBlock,
} from '@etcd-ops/core';

/** The point up to which a cluster's events have been uploaded. */
export interface CutPosition {
  timeline: number;
  revision: Revision;
  /** The RevisionDigest of the rows in `revision`, or null if it is unknown. One from an encrypted delta is sealed. */
  digest: string | null;
  /** The sequence of the last stream message that has been uploaded. */
  sequence: number;
}

export type CutStep =
  /** A finished delta. The caller must upload it, record the new position, and then remove its events from the stream. */
  | {
      kind: 'delta';
      key: string;
      delta: FinishedDelta;
      position: CutPosition;
      /** The sequence of the last stream message that has rows. Any later messages up to `position.sequence` hold only lease records. */
      rowsSequence: number;
    }
  /** Lease records that arrived after the last key change. They are uploaded in the same way as a delta. */
  | { kind: 'leases'; key: string; object: LeaseObject; position: CutPosition }
  /** A history begins after a gap, a restore or the first start. `previous` is undefined for a cluster's first history. */
  | { kind: 'start'; start: StartEvent; previous: CutPosition | undefined; position: CutPosition };

export interface CutOptions {
  cluster: string;
  /** The position from which to continue. If no upload was ever recorded, it is undefined, and conversion begins at the first `start`. */
  from: CutPosition | undefined;
  events: AsyncIterable<EventRead>;
  /** The size limit of a delta. A delta ends before the event that would exceed it. A larger event gets a delta to itself. */
  deltaObjectBytesMax: number;
  /** Determines the compression and the names of the objects. The caller encrypts the objects when it uploads them. */
  packing?: Packing;
  signal?: AbortSignal;
  /**
   * Called for each event that is ignored because it does not continue the recorded history. An event is ignored if no `start` event
   * precedes it, if revisions are missing before it, or if it belongs to another timeline.
   */
  onUnanchored: (event: EventRead) => void;
  /** Called for the rows that go into the next delta. The buffer of the rows is valid only during the call. */
  onRows?: (rows: RowBlock, fromRow: number, event: RowsRead) => void;
}

/**
 * Converts the watcher's NATS messages (events) into delta objects. A `rows` event contains etcd's changes and lease TTLs, and a `start`
 * event records where capture began or resumed. The result depends only on the position and the events, never on the clock or the process.
 * Two uploaders that run the same task, or an uploader that restarts after a crash, therefore create identical objects under the same keys.
 */
export async function* cutDeltas(options: CutOptions): AsyncGenerator<CutStep> {
  const cutter = new DeltaCutter(options);
  const yielder = new Yielder({ signal: options.signal });
  for await (const event of options.events) {
    if (event.kind === 'start') yield* cutter.start(event);
    else yield* cutter.rows(event);
    const bytes = event.kind === 'rows' ? event.rowBlock.length : 0;
    // The event's memory can be freed, because the delta object contains copies of the event's rows.
    event.free?.();
    await yielder.tick(bytes);
  }
  yield* cutter.close();
  yield* cutter.closeLeases();
}

type RowsRead = EventRead & { kind: 'rows' };
type StartRead = EventRead & { kind: 'start' };

class DeltaCutter {
  readonly #options: CutOptions;
  #position: CutPosition | undefined;
  #encoder: DeltaEncoder | undefined;
  #rowsSequence = 0;
  readonly #pauses = new PauseRecords();
  /** Lease records that arrived without rows. They go into the next delta, or into a separate object if no key change follows. */
  readonly #waitingLeaseEvents: RowsRead[] = [];

  constructor(options: CutOptions) {
    this.#options = options;
    this.#position = options.from;
  }

  *start(event: StartRead): Generator<CutStep> {
    const { timeline, revision, digest } = event;
    const previous = this.#position;
    // After the stream was lost, capture may resume at a revision that has already been uploaded.
    const isKnown = previous !== undefined && timeline === previous.timeline && revision <= previous.revision;
    if (isKnown) return;
    // A start on an older timeline cannot continue the history.
    if (previous !== undefined && timeline < previous.timeline) {
      this.#options.onUnanchored(event);
      return;
    }
    yield* this.close();
    yield* this.closeLeases();
    const position = { timeline, revision, digest, sequence: event.lastPartSequence };
    yield { kind: 'start', start: event, previous: this.#position, position };
    this.#position = position;
  }

  *rows(event: RowsRead): Generator<CutStep> {
    if (this.#position === undefined || !followsPosition(event, this.#position)) {
      this.#options.onUnanchored(event);
      return;
    }
    // Skip events that were already uploaded, but are still in the stream. They must not affect the next object, so their lease records are
    // ignored too.
    if (event.lastPartSequence <= this.#position.sequence && event.last <= this.#position.revision) return;
    const { rows, rowBlock } = event;
    // Skip the rows that are already uploaded. If none remain, only the event's lease records are new.
    const fromRow = rows === undefined ? 0 : rows.firstRowAbove(this.#position.revision);
    const rowCount = rows?.rowCount ?? 0;
    if (rows === undefined || fromRow === rowCount) {
      this.#addLeases(event);
      return;
    }
    if (this.#encoder !== undefined && this.#encoder.byteLength + rowBlock.length > this.#options.deltaObjectBytesMax) {
      yield* this.close();
    }
    this.#encoder ??= this.#newEncoder(event);
    for (const { leases } of this.#waitingLeaseEvents.splice(0)) this.#encoder.addLeases(leases);
    this.#encoder.addRows(rows, fromRow, rowCount);
    this.#options.onRows?.(rows, fromRow, event);
    this.#encoder.addLeases(event.leases);
    this.#encoder.addTime(event.last, event.observedMs);
    if (event.capture !== undefined) {
      this.#pauses.add(
        this.#position.revision + 1,
        { revision: event.last, observedMs: event.observedMs },
        event.capture,
      );
    }
    this.#position = { ...this.#position, revision: event.last, sequence: event.lastPartSequence };
    this.#rowsSequence = event.lastPartSequence;
  }

  /** Completes the delta that is being built, if there is one. */
  *close(): Generator<CutStep> {
    if (this.#encoder === undefined || this.#position === undefined) return;
    this.#encoder.addLeases(this.#pauses.take());
    const delta = this.#encoder.finish();
    const { facts } = delta;
    this.#encoder = undefined;
    const { cluster } = this.#options;
    const { timeline, firstRevision: first, lastRevision: last, lastObservedMs, lastRevisionDigest: digest } = facts;
    this.#position = { ...this.#position, digest };
    yield {
      kind: 'delta',
      key: deltaKey({ cluster, timeline, first, last, lastObservedMs, ...encryptionOfPacking(this.#packing) }),
      delta,
      position: this.#position,
      rowsSequence: this.#rowsSequence,
    };
  }

  /** Creates lease objects for the pending records. The records from one NATS message are never split across two objects. */
  *closeLeases(): Generator<CutStep> {
    const waiting = this.#waitingLeaseEvents.splice(0);
    for (let from = 0, to = 1; from < waiting.length && this.#position !== undefined; from = to++) {
      const records = [...waiting[from]!.leases];
      // Add whole messages for as long as they fit. `Infinity` ends the loop after the last message.
      while (records.length + (waiting[to]?.leases.length ?? Infinity) <= LEASE_OBJECT_RECORDS_MAX) {
        records.push(...waiting[to++]!.leases);
      }
      const { clusterId, timeline, observedMs, lastPartSequence: sequence } = waiting[to - 1]!;
      const object: LeaseObject = { clusterId, timeline, revision: this.#position.revision, observedMs, records };
      this.#position = { ...this.#position, sequence };
      const key = nameOfLeases(this.#options.cluster, object, this.#packing);
      yield { kind: 'leases', key, object, position: this.#position };
    }
  }

  get #packing(): Packing {
    return this.#options.packing ?? STORED_PLAIN;
  }

  #newEncoder({ clusterId, timeline, epoch }: RowsRead): DeltaEncoder {
    const { codec, compressionLevel } = this.#packing;
    const level = compressionLevel === undefined ? {} : { compressionLevel };
    return new DeltaEncoder({ clusterId, timeline, epoch, codec, ...level });
  }

  /** Adds an event's lease records to the delta that is being built, or keeps them for later if there is none. */
  #addLeases(event: RowsRead): void {
    if (this.#encoder === undefined || this.#position === undefined) {
      if (event.leases.length > 0) this.#waitingLeaseEvents.push(event);
      return;
    }
    this.#encoder.addLeases(event.leases);
    this.#position = { ...this.#position, sequence: event.lastPartSequence };
  }
}

/** Returns whether the event continues the uploaded revisions. The stream's reader may not have checked its first message. */
function followsPosition({ timeline, first }: RowsRead, position: CutPosition): boolean {
  return timeline === position.timeline && first <= position.revision + 1;
}
