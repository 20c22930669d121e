import { missingRevisionsText } from '../../base/revisions-text.ts';
import { Yielder } from '../../base/yielding.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { DeltaEncoder, type FinishedDelta } from '../../formats/delta/delta-encoder.ts';
import type { DeltaIdentity } from '../../formats/delta/delta-format.ts';
import { encodeKeyValue } from '../../formats/mvcc/encode-key-value.ts';
import { RowBlock, RowBlockBuilder } from '../../formats/rows/row-block.ts';
import type { KeyEvent } from './event-scanner.ts';

/** The size of the batches in which rows are passed to the delta encoder. */
const BLOCK_BYTES = 256 * 1024;
/** The resolution of the recorded times of revisions. A finer one would enlarge the delta, because each time takes two numbers. */
const TIME_STEP_MS = 100;

export interface EventsToDeltasOptions {
  identity: DeltaIdentity;
  /** The revision range in the name of the other tool's delta. */
  first: number;
  last: number;
  /** Once an output delta has reached this many bytes, it is closed at the end of the current revision. */
  bytesMax: number;
  signal?: AbortSignal | undefined;
}

/**
 * Converts the watch events in another backup tool's delta into one or more deltas of our format. Each event becomes one MVCC row, whose
 * sub-revision is the event's position within its revision. The events must cover every revision from `first` to `last`.
 * @throws EtcdOpsError DELTA_DAMAGED naming the revisions that are missing or out of order.
 */
export async function* eventsToDeltas(
  events: AsyncIterable<KeyEvent>,
  options: EventsToDeltasOptions,
): AsyncGenerator<FinishedDelta, void, undefined> {
  const { first, last, bytesMax, signal } = options;
  const yielder = new Yielder({ signal });
  let delta = new DeltaBuilder(options.identity);
  let revision = first - 1;
  // The sub revision of the next row, or -1 before the first event.
  let sub = -1;
  for await (const event of events) {
    const { modRevision } = event.kv;
    if (sub < 0 || modRevision !== revision) {
      requireNext(modRevision, revision, last);
      if (delta.byteLength >= bytesMax) {
        yield delta.finish();
        delta = new DeltaBuilder(options.identity);
      }
      revision = modRevision;
      sub = 0;
    }
    await yielder.tick(delta.add(event, sub++));
  }
  if (revision !== last) {
    const missing = sub < 0 ? 'it contains no event' : `it ends at revision ${revision}`;
    throw damaged(`${missing}, but its name says that it contains the revisions ${first} to ${last}`);
  }
  yield delta.finish();
}

/** Throws unless `found` is the revision after `revision`, and at most `last`. */
function requireNext(found: number, revision: number, last: number): void {
  if (found === revision + 1 && found <= last) return;
  if (found <= revision) throw damaged(`revision ${found} comes after revision ${revision}`);
  if (found > last) throw damaged(`it contains revision ${found}, but its name says that it ends at ${last}`);
  throw damaged(missingRevisionsText(revision + 1, found - 1));
}

class DeltaBuilder {
  readonly #encoder: DeltaEncoder;
  readonly #builder = new RowBlockBuilder();
  /** The latest observed revision and time, which the encoder has not received yet. */
  #pendingTime: { revision: number; observedMs: number } | undefined;
  #stepStartMs = 0;

  constructor(identity: DeltaIdentity) {
    this.#encoder = new DeltaEncoder(identity);
  }

  get byteLength(): number {
    return this.#builder.rowCount === 0
      ? this.#encoder.byteLength
      : this.#encoder.byteLength + this.#builder.byteLength;
  }

  /** Adds one event to the delta, and returns its stored size in bytes. */
  add({ isDelete, kv, observedMs }: KeyEvent, sub: number): number {
    const { key, modRevision } = kv;
    const value = encodeKeyValue(
      isDelete ? { key, createRevision: 0, modRevision: 0, version: 0, value: new Uint8Array(0), lease: 0n } : kv,
    );
    this.#builder.append(modRevision, sub, isDelete, value);
    if (this.#builder.byteLength >= BLOCK_BYTES) this.#flush();
    if (observedMs !== undefined) this.#recordTime(modRevision, observedMs);
    return value.length;
  }

  finish(): FinishedDelta {
    this.#flush();
    this.#flushTime();
    return this.#encoder.finish();
  }

  #flush(): void {
    if (this.#builder.rowCount > 0) this.#encoder.addRows(RowBlock.parse(this.#builder.take()));
  }

  /** Keeps only the last time of each step of `TIME_STEP_MS`. A step never ends within a revision. */
  #recordTime(revision: number, observedMs: number): void {
    const known = this.#pendingTime;
    if (known === undefined || (revision !== known.revision && observedMs - this.#stepStartMs >= TIME_STEP_MS)) {
      this.#flushTime();
      this.#stepStartMs = observedMs;
    }
    this.#pendingTime = { revision, observedMs: Math.max(observedMs, this.#pendingTime?.observedMs ?? 0) };
  }

  #flushTime(): void {
    if (this.#pendingTime !== undefined) {
      this.#encoder.addTime(this.#pendingTime.revision, this.#pendingTime.observedMs);
    }
    this.#pendingTime = undefined;
  }
}

function damaged(rule: string): EtcdOpsError {
  return new EtcdOpsError('DELTA_DAMAGED', { message: rule });
}
