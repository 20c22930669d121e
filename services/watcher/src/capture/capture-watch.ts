import type { ByteSlice, Revision } from '@etcd-ops/core';
import {
  isTooLargeToSend,
  WATCH_PART_BYTES,
  type EtcdMember,
  type SegmentLimits,
  type SegmentedWatch,
  type Watch,
  type WatchEnd,
  type WatchSink,
} from '@etcd-ops/etcd-client';
import type { CaptureMemory } from './capture-memory.ts';
import { FrameGatherer, type FrameLimits } from './frame-gatherer.ts';
import type { LeaseTracker } from '../leases/lease-tracker.ts';
import type { MemoryBudget } from './memory-budget.ts';
import { OverlapCheck } from './overlap-check.ts';
import type { PauseDetector } from './pause-detector.ts';
import { RevisionAssembler } from './revision-assembler.ts';
import { WatchMemory } from './watch-memory.ts';

export interface CaptureWatchOptions {
  member: EtcdMember;
  /** The last captured revision. The watch requests it again, to detect from its changes whether etcd's history has diverged. */
  anchor: Revision;
  /** The digest that was recorded for the rows in the `anchor`. */
  recorded: string | null;
  limits: FrameLimits;
  budget: MemoryBudget;
  memory: Pick<CaptureMemory, 'needsFragments'>;
  /** If set, past revisions are fetched with segments, which causes less load on etcd than one long watch. */
  segments?: { headRevision: Revision; limits: SegmentLimits };
  /** A watch that is paused for this long is cancelled. */
  stalledMsMax: number;
  leases: LeaseTracker;
  now: () => number;
  onPressure: (paused: boolean) => void;
  pauses?: PauseDetector;
  signal: AbortSignal;
}

/**
 * The reason why the watcher cancelled a watch:
 * - `stalled`, `behind`: the watch was paused for too long or lags too far behind. The watcher chooses how to catch up when it reconnects.
 * - `memory`: the cluster's event stream is full, and other clusters need the memory in which the watch buffers its changes.
 * - `hole`: the event stream has lost messages. The next watch resumes before the lost messages.
 * - `fragments`: the watch had turned on fragmentation for an oversized response. That response has arrived, so the next watch does not
 *   need fragmentation.
 */
export type CancelReason = 'stalled' | 'behind' | 'memory' | 'hole' | 'fragments';

/**
 * One etcd watch on all keys. Each event becomes a row. The rows pass through three stages:
 * 1. `overlap` compares the first rows with the last captured revision.
 * 2. `assembler` groups the rows into complete revisions.
 * 3. `gatherer` batches the revisions into frames.
 */
export class CaptureWatch implements WatchSink, Disposable {
  readonly member: EtcdMember;
  readonly overlap: OverlapCheck;
  readonly assembler: RevisionAssembler;
  readonly gatherer: FrameGatherer;
  /** Resolves with the reason why the watch ended, and never rejects. Changes that the watch has already delivered remain available. */
  readonly closed: Promise<WatchEnd>;
  readonly #leases: LeaseTracker;
  readonly #watch: Watch | SegmentedWatch;
  readonly #memory: CaptureWatchOptions['memory'];
  readonly #buffers: WatchMemory;
  readonly #isFragmented: boolean;
  readonly #stalledMsMax: number;
  #stallTimer: NodeJS.Timeout | undefined;
  #givenUp: CancelReason | undefined;
  /** The first revision of each batch of past revisions. Such a revision may be missing its delete events (see `isBacklogWhole`). */
  readonly #uncheckedBatches: Revision[] = [];
  /** The first revision of the batch that is being received, or 0 if there is none. */
  #batchFirstRevision = 0;
  #isBatchStart = true;
  #end: WatchEnd | undefined;
  /** The newest revision of the cluster that etcd has reported in a response header. */
  headRevision = 0;
  rowBytes = 0;

  constructor(options: CaptureWatchOptions) {
    const { member, anchor, recorded, limits, budget, memory, segments, now, signal } = options;
    this.member = member;
    this.#stalledMsMax = options.stalledMsMax;
    this.#leases = options.leases;
    this.#memory = memory;
    this.#isFragmented = memory.needsFragments;
    this.overlap = new OverlapCheck(anchor, recorded);
    const onPressure = (paused: boolean): void => {
      this.#updateStallTimer(paused);
      options.onPressure(paused);
    };
    this.gatherer = new FrameGatherer({
      ...limits,
      now,
      onFirst: (revision) => options.pauses?.receiving(revision, now()) ?? 0,
      onPressure: (pause) => {
        if (pause) this.#watch.pause();
        else this.#watch.resume();
        onPressure(pause);
      },
    });
    this.#buffers = new WatchMemory({
      budget,
      gatherer: this.gatherer,
      gatheredBytesMax: limits.gatheredBytesMax,
      segmentsBytes: () => (segments !== undefined && this.#isInSegments ? segments.limits.bytesMax : 0),
      onPressure,
    });
    this.assembler = new RevisionAssembler(anchor, this.gatherer);
    const common = {
      startRevision: anchor,
      partBytes: WATCH_PART_BYTES,
      windowBytes: budget.windowBytes,
      admit: (responseBytes: number) => this.#buffers.admit(responseBytes),
      signal,
      sink: this,
    };
    this.#watch =
      segments === undefined || this.#isFragmented
        ? member.watch({ ...common, fragment: this.#isFragmented })
        : member.watchSegments({ ...common, headRevision: segments.headRevision, segments: segments.limits });
    this.closed = this.#watch.closed.then((end) => this.#close(end));
  }

  get end(): WatchEnd | undefined {
    return this.#end;
  }

  /** Returns the reason why the watcher cancelled this watch, or undefined if it did not cancel it. */
  get givenUp(): CancelReason | undefined {
    return this.#givenUp;
  }

  /** True while the next response cannot be read, because other clusters use the memory that it needs. */
  get awaitsMemory(): boolean {
    return this.#buffers.isQueued;
  }

  /** True if etcd may have changes that this watch has not delivered, although the connection works. */
  get isHeldUp(): boolean {
    const isBehind = this.headRevision > this.assembler.lastCompleted || this.gatherer.hasPartialRevision;
    return isBehind || this.gatherer.isPaused || this.awaitsMemory || this.#end !== undefined;
  }

  /**
   * True if this watch should discard its buffered changes to free memory. That is the case if other clusters are waiting for memory, and a
   * new watch could fetch the same changes again. Once etcd has ended the watch, the changes are kept, because etcd may no longer have
   * them.
   */
  get shouldYieldMemory(): boolean {
    return this.#buffers.delaysOthers && (this.#end === undefined || this.#givenUp !== undefined);
  }

  cancel(): void {
    clearTimeout(this.#stallTimer);
    this.#watch.cancel();
  }

  /** Cancels the watch, discards its buffered changes and releases its memory. */
  [Symbol.dispose](): void {
    this.cancel();
    this.gatherer.discard();
    this.#buffers[Symbol.dispose]();
  }

  /** Records that NATS has acknowledged the most recently published frame. */
  acknowledged(): void {
    this.gatherer.acknowledged();
    this.#buffers.release();
  }

  /** Cancels the watch. Revisions that it has delivered are still published. The watcher chooses how to catch up when it reconnects. */
  giveUp(reason: CancelReason): void {
    this.#givenUp ??= reason;
    this.cancel();
  }

  /** Returns the first revision of the oldest batch of past revisions that has not yet been checked for lost delete events. */
  takeBacklog(): Revision | undefined {
    return this.#uncheckedBatches.shift();
  }

  // `created`, `row`, `batch` and `progress` implement `WatchSink`, and are called by the etcd client.
  created(headerRevision: number): void {
    this.headRevision = Math.max(this.headRevision, headerRevision);
  }

  row(main: Revision, tombstone: boolean, value: ByteSlice, lease: bigint): void {
    if (this.#isBatchStart) {
      this.#batchFirstRevision = main;
      this.#isBatchStart = false;
    }
    // The rows of the anchor are only compared, because they are already captured.
    if (this.overlap.outcome === undefined && this.overlap.takes(main, tombstone, value)) return;
    this.assembler.row(main, tombstone, value);
    this.rowBytes += value.length;
    if (tombstone) this.#leases.tombstone();
    else if (lease !== 0n) this.#leases.observe(lease, main);
  }

  /** Called at the end of each response. `complete` is false if its last revision continues in the next response. */
  batch(complete: boolean, headerRevision: number): void {
    this.headRevision = Math.max(this.headRevision, headerRevision);
    // Detect a batch of past revisions from the response header. For a new revision, etcd sends a separate response, whose header has that
    // same revision. For a batch of past revisions, the header has etcd's current revision, which is higher. The changes of the last
    // captured revision are not considered here, because `OverlapCheck` checks them.
    if (this.#batchFirstRevision > 0 && headerRevision > this.#batchFirstRevision) {
      this.#uncheckedBatches.push(Math.max(this.#batchFirstRevision, this.overlap.anchor + 1));
    }
    this.#batchFirstRevision = 0;
    this.#isBatchStart = complete;
    this.overlap.endBatch(complete);
    this.assembler.endBatch(complete);
    this.gatherer.endBatch();
    if (complete) this.#buffers.responseEnded();
    // A revision was skipped, so nothing after it may be captured from this watch.
    if (this.assembler.hole !== undefined) this.#watch.cancel();
    const hasNewRevision = complete && this.assembler.lastCompleted > this.overlap.anchor;
    // Fragmented responses were enabled only to receive one oversized response, which has now arrived. Turn fragmentation off again,
    // because with it a large deletion keeps etcd busy for minutes.
    if (this.#isFragmented && hasNewRevision) this.giveUp('fragments');
  }

  progress(headerRevision: number): void {
    this.headRevision = Math.max(this.headRevision, headerRevision);
  }

  get #isInSegments(): boolean {
    return this.#end === undefined && 'isAtTail' in this.#watch && !this.#watch.isAtTail;
  }

  /** Limits how long the watch stays paused, because etcd buffers the events of a paused watch in memory. */
  #updateStallTimer(paused: boolean): void {
    clearTimeout(this.#stallTimer);
    if (paused && this.#end === undefined) {
      this.#stallTimer = setTimeout(() => this.giveUp('stalled'), this.#stalledMsMax);
    }
  }

  #close(end: WatchEnd): WatchEnd {
    if (this.#end === undefined) {
      this.#end = end;
      // If etcd could not send a response because of its size, the next watch asks for fragments.
      this.#memory.needsFragments = isTooLargeToSend(end);
      clearTimeout(this.#stallTimer);
      // Discard a revision of which only a part has arrived.
      this.assembler.cut();
      this.#buffers.watchEnded();
      this.gatherer.wake();
    }
    return end;
  }
}
