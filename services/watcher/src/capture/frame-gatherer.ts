import { freeBuffer, RevisionDigest, RowBlock, RowBlockBuilder, type ByteSlice, type Revision } from '@etcd-ops/core';
import type { RevisionTarget } from './revision-assembler.ts';

/** Whole revisions that are sent as one message. */
export interface Frame {
  first: Revision;
  last: Revision;
  rowCount: number;
  rowBlock: Buffer;
  /** When the watch delivered `last`, in milliseconds since the epoch. */
  observedMs: number;
  /** When the first of its revisions was complete, on the clock of `performance`. */
  gatheredAtMs: number;
  /** RevisionDigest of the rows of `last`. */
  digest: string | null;
  digestRows: number;
}

export interface FrameLimits {
  /** A frame is closed at the first revision border at or above this size. */
  frameBytesTarget: number;
  /** Above this size the watch is paused; below half of it, it resumes. A single revision may be larger. */
  gatheredBytesMax: number;
}

/**
 * Collects whole revisions while the previous message awaits its acknowledgement: a row is sent alone when nothing is in flight, and in
 * batches of hundreds of kilobytes under load.
 */
export class FrameGatherer implements RevisionTarget {
  readonly #limits: FrameLimits;
  readonly #now: () => number;
  readonly #onPressure: (pause: boolean) => void;
  readonly #closed: Frame[] = [];
  readonly #builder = new RowBlockBuilder();
  /** The first and last complete revision in the open frame, or 0 while it has none. */
  #first = 0;
  #last = 0;
  #lastRevisionRow = 0;
  /** The index of the first row of the revision that is still incomplete, or -1 if there is none. */
  #partRow = -1;
  #observedMs = 0;
  #discardedObservedMs: number | undefined;
  #gatheredAtMs = 0;
  #closedBytes = 0;
  /** The size of the frame that was taken and is not acknowledged yet. */
  #takenBytes = 0;
  #paused = false;
  #wake: (() => void) | undefined;

  constructor(options: FrameLimits & { now: () => number; onPressure: (pause: boolean) => void }) {
    this.#limits = options;
    this.#now = options.now;
    this.#onPressure = options.onPressure;
  }

  /** Bytes held in memory. */
  get gatheredBytes(): number {
    return this.#closedBytes + this.#builder.byteLength;
  }

  /** The size of all rows that NATS has not acknowledged, including the frame in flight. */
  get unpublishedBytes(): number {
    return this.#takenBytes + this.#closedBytes + (this.#builder.rowCount > 0 ? this.#builder.byteLength : 0);
  }

  get hasPartialRevision(): boolean {
    return this.#partRow >= 0;
  }

  get readable(): boolean {
    return this.#closed.length > 0 || (this.#last !== 0 && this.#partRow < 0);
  }

  /** True when the frame has reached its target size. */
  get full(): boolean {
    return this.#closed.length > 0;
  }

  /** When the oldest waiting or discarded revision was observed; undefined when there is none. */
  get oldestObservedMs(): number | undefined {
    return this.#closed[0]?.observedMs ?? (this.#last === 0 ? this.#discardedObservedMs : this.#observedMs);
  }

  row(main: Revision, sub: number, tombstone: boolean, value: ByteSlice): void {
    if (this.#partRow < 0) this.#partRow = this.#builder.rowCount;
    this.#builder.appendSlice(main, sub, tombstone, value);
  }

  completed(main: Revision): void {
    if (this.#first === 0) {
      this.#first = main;
      this.#gatheredAtMs = performance.now();
    }
    this.#last = main;
    this.#lastRevisionRow = this.#partRow;
    this.#partRow = -1;
    if (this.#builder.byteLength >= this.#limits.frameBytesTarget) {
      this.#observedMs = this.#now();
      this.#close();
    }
  }

  /** Discards the rows of the incomplete revision; complete ones stay. */
  abandon(): void {
    if (this.#partRow < 0) return;
    const whole = this.#partRow;
    this.#partRow = -1;
    const block = RowBlock.parse(this.#builder.take());
    for (let row = 0; row < whole; row++) this.#builder.appendEncoded(block.key(row), block.value(row));
  }

  /** Marks the end of a watch response, after which complete revisions may be sent. */
  endBatch(): void {
    if (this.#last !== 0) this.#observedMs = this.#now();
    // Never pauses while only part of a revision has arrived: its rest must come before anything can be sent.
    if (!this.#paused && this.readable && this.gatheredBytes > this.#limits.gatheredBytesMax) this.#setPaused(true);
    if (this.readable) this.wake();
  }

  /** Returns the next frame, or undefined when no complete revision waits. */
  take(): Frame | undefined {
    if (this.#closed.length === 0 && this.readable) this.#close();
    const frame = this.#closed.shift();
    if (frame === undefined) return undefined;
    this.#takenBytes = frame.rowBlock.length;
    this.#closedBytes -= this.#takenBytes;
    if (this.#paused && (!this.readable || this.gatheredBytes < this.#limits.gatheredBytesMax / 2)) {
      this.#setPaused(false);
    }
    return frame;
  }

  /** Notes that NATS has acknowledged the frame that was taken last. */
  acknowledged(): void {
    this.#takenBytes = 0;
  }

  /** Discards all rows that wait. The watch must have ended, because later rows would follow a hole. */
  discard(): void {
    this.#discardedObservedMs = this.oldestObservedMs ?? this.#observedMs;
    for (const frame of this.#closed.splice(0)) freeBuffer(frame.rowBlock);
    this.#builder.discard();
    this.#first = 0;
    this.#last = 0;
    this.#partRow = -1;
    this.#closedBytes = 0;
    this.#takenBytes = 0;
    if (this.#paused) this.#setPaused(false);
  }

  freeIfEmpty(): void {
    this.#builder.freeIfEmpty();
  }

  /** Resolves at the next `wake`; check for work before calling it. Only one waiter at a time. */
  wait(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  /** Wakes the waiter: a frame is complete, or another event happened. */
  wake(): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.();
  }

  #close(): void {
    const rowBlock = this.#builder.take();
    // Parsing the result costs little, and checks order and shape before any data leaves the process.
    const block = RowBlock.parse(rowBlock);
    const digest = new RevisionDigest();
    for (let row = this.#lastRevisionRow; row < block.rowCount; row++) digest.update(block.key(row), block.value(row));
    this.#closed.push({
      first: this.#first,
      last: this.#last,
      rowCount: block.rowCount,
      rowBlock,
      observedMs: this.#observedMs,
      gatheredAtMs: this.#gatheredAtMs,
      digestRows: digest.rowCount,
      digest: digest.hex(),
    });
    this.#closedBytes += rowBlock.length;
    this.#first = 0;
    this.#last = 0;
  }

  #setPaused(pause: boolean): void {
    this.#paused = pause;
    this.#onPressure(pause);
  }
}
