import { freeBuffer, RevisionDigest, RowBlock, RowBlockBuilder, type ByteSlice, type Revision } from '@etcd-ops/core';
import type { RevisionTarget } from './revision-assembler.ts';

/** A frame has one timestamp, so it takes no more revisions once it is this old. That happens only while NATS does not answer. */
const FRAME_MS_MAX = 1_000;

/** A batch of complete revisions that is published as one NATS message. */
export interface Frame {
  first: Revision;
  last: Revision;
  rowCount: number;
  rowBlock: Buffer;
  /** The time at which the watch delivered the revision `last`, in milliseconds since the epoch. */
  observedMs: number;
  /** The last time at which etcd is known not to have had the revision `first`, or 0. */
  currentMs: number;
  /** The time at which the first revision of this batch was complete, as given by `performance.now()`. */
  gatheredAtMs: number;
  /** The RevisionDigest of the changes in the revision `last`. */
  digest: string | null;
  digestRows: number;
}

export interface FrameLimits {
  /** The target size of one frame. A frame ends with the first revision that brings it to this size. */
  frameBytesTarget: number;
  /** The watch is paused when the buffered changes exceed this size, and resumes below half of it. A single revision may be larger. */
  gatheredBytesMax: number;
}

interface GathererOptions extends FrameLimits {
  now: () => number;
  onPressure: (pause: boolean) => void;
  /** Returns the `currentMs` of a frame that begins with this revision. */
  onFirst?: (revision: Revision) => number;
}

/**
 * Buffers complete revisions while the previous NATS message is waiting for its acknowledgement. When no message is in flight, even a
 * single row is sent immediately. Under load, changes are sent in batches of hundreds of kilobytes.
 */
export class FrameGatherer implements RevisionTarget {
  readonly #limits: FrameLimits;
  readonly #now: () => number;
  readonly #onPressure: (pause: boolean) => void;
  readonly #onFirst: GathererOptions['onFirst'];
  readonly #closedFrames: Frame[] = [];
  readonly #builder = new RowBlockBuilder();
  /** The first and last complete revision in the frame that is being built, or 0 if it has none. */
  #first = 0;
  #last = 0;
  /** The index of the first row of the revision `#last`, from which the frame's digest is computed. */
  #lastRevisionRow = 0;
  /** The index of the first buffered change of the revision that is still incomplete, or -1 if no revision is incomplete. */
  #incompleteFromRow = -1;
  #observedMs = 0;
  #currentMs = 0;
  #openedMs = 0;
  #isBatchStart = true;
  #discardedObservedMs: number | undefined;
  #gatheredAtMs = 0;
  #closedBytes = 0;
  /** The size of the batch of revisions that has been taken for publishing, but that NATS has not yet acknowledged. */
  #takenBytes = 0;
  #paused = false;
  #wake: (() => void) | undefined;

  constructor(options: GathererOptions) {
    this.#limits = options;
    this.#now = options.now;
    this.#onPressure = options.onPressure;
    this.#onFirst = options.onFirst;
  }

  /** The size of the changes that are buffered in memory. */
  get gatheredBytes(): number {
    return this.#closedBytes + this.#builder.byteLength;
  }

  /** The size of all changes that NATS has not acknowledged, including those in the message in flight. */
  get unpublishedBytes(): number {
    return this.#takenBytes + this.#closedBytes + (this.#builder.rowCount > 0 ? this.#builder.byteLength : 0);
  }

  get isPaused(): boolean {
    return this.#paused;
  }

  get hasPartialRevision(): boolean {
    return this.#incompleteFromRow >= 0;
  }

  /** True if a frame can be taken. The frame that is being built qualifies only between two revisions. */
  get readable(): boolean {
    return this.#closedFrames.length > 0 || (this.#last !== 0 && this.#incompleteFromRow < 0);
  }

  /** True when the NATS message that is being built has reached its target size. */
  get full(): boolean {
    return this.#closedFrames.length > 0;
  }

  /** The time at which the oldest buffered or discarded revision was observed, or undefined if there is no such revision. */
  get oldestObservedMs(): number | undefined {
    return this.#closedFrames[0]?.observedMs ?? (this.#last === 0 ? this.#discardedObservedMs : this.#observedMs);
  }

  row(main: Revision, sub: number, tombstone: boolean, value: ByteSlice): void {
    if (this.#incompleteFromRow < 0) {
      const isOld = this.#isBatchStart && this.#last !== 0 && this.#now() - this.#openedMs > FRAME_MS_MAX;
      if (isOld) this.#closeFrame();
      this.#incompleteFromRow = this.#builder.rowCount;
    }
    this.#isBatchStart = false;
    this.#builder.appendSlice(main, sub, tombstone, value);
  }

  /** Called when all rows of the revision `main` have arrived. */
  completed(main: Revision): void {
    if (this.#first === 0) {
      this.#first = main;
      this.#currentMs = this.#onFirst?.(main) ?? 0;
      this.#openedMs = this.#now();
      this.#gatheredAtMs = performance.now();
    }
    this.#last = main;
    this.#lastRevisionRow = this.#incompleteFromRow;
    this.#incompleteFromRow = -1;
    if (this.#builder.byteLength >= this.#limits.frameBytesTarget) {
      this.#observedMs = this.#now();
      this.#closeFrame();
    }
  }

  /** Discards the changes of the incomplete revision, and keeps all complete revisions. */
  abandon(): void {
    if (this.#incompleteFromRow < 0) return;
    const completeRowCount = this.#incompleteFromRow;
    this.#incompleteFromRow = -1;
    // The builder cannot drop rows, so it is emptied and refilled with the complete ones.
    const block = RowBlock.parse(this.#builder.take());
    for (let row = 0; row < completeRowCount; row++) this.#builder.appendEncoded(block.key(row), block.value(row));
  }

  /** Marks the end of a watch response, after which complete revisions may be sent. */
  endBatch(): void {
    this.#isBatchStart = true;
    if (this.#last !== 0) this.#observedMs = this.#now();
    // Never pause while the buffer has only part of one revision, because nothing can be sent until the rest of it arrives.
    if (!this.#paused && this.readable && this.gatheredBytes > this.#limits.gatheredBytesMax) this.#setPaused(true);
    if (this.readable) this.wake();
  }

  /** Returns the next batch of revisions to publish, or undefined if no complete revision is buffered. */
  take(): Frame | undefined {
    if (this.#closedFrames.length === 0 && this.readable) this.#closeFrame();
    const frame = this.#closedFrames.shift();
    if (frame === undefined) return undefined;
    this.#takenBytes = frame.rowBlock.length;
    this.#closedBytes -= this.#takenBytes;
    if (this.#paused && (!this.readable || this.gatheredBytes < this.#limits.gatheredBytesMax / 2)) {
      this.#setPaused(false);
    }
    return frame;
  }

  /** Records that NATS has acknowledged the batch that `take` returned most recently. */
  acknowledged(): void {
    this.#takenBytes = 0;
  }

  /** Discards all buffered changes. Call this only after the watch has ended, or later changes would be published after a gap. */
  discard(): void {
    this.#discardedObservedMs = this.oldestObservedMs ?? this.#observedMs;
    for (const frame of this.#closedFrames.splice(0)) freeBuffer(frame.rowBlock);
    this.#builder.discard();
    this.#first = 0;
    this.#last = 0;
    this.#incompleteFromRow = -1;
    this.#closedBytes = 0;
    this.#takenBytes = 0;
    if (this.#paused) this.#setPaused(false);
  }

  freeIfEmpty(): void {
    this.#builder.freeIfEmpty();
  }

  /** Resolves at the next call of `wake`. Check `readable` before calling it. Only one caller may wait at a time. */
  wait(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  /** Resolves the pending `wait`. It is called when a frame is ready to publish, or when the publisher must react to another event. */
  wake(): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.();
  }

  #closeFrame(): void {
    const rowBlock = this.#builder.take();
    // Parse the encoded changes, which is cheap, to validate their order and format before they are published.
    const block = RowBlock.parse(rowBlock);
    const digest = new RevisionDigest();
    for (let row = this.#lastRevisionRow; row < block.rowCount; row++) digest.update(block.key(row), block.value(row));
    this.#closedFrames.push({
      first: this.#first,
      last: this.#last,
      rowCount: block.rowCount,
      rowBlock,
      observedMs: this.#observedMs,
      currentMs: this.#currentMs,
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
