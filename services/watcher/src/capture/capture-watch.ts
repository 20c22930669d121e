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
import { RevisionAssembler } from './revision-assembler.ts';
import { WatchMemory } from './watch-memory.ts';

export interface CaptureWatchOptions {
  member: EtcdMember;
  /** The last captured revision. The watch starts at it, not after it, so that its rows show whether etcd still has the same history. */
  anchor: Revision;
  /** The digest recorded for the anchor. */
  recorded: string | null;
  limits: FrameLimits;
  budget: MemoryBudget;
  memory: Pick<CaptureMemory, 'needsFragments'>;
  /** If set, past revisions are fetched with several short watches (segments), which costs etcd less than one long one. */
  segments?: { headRevision: Revision; limits: SegmentLimits };
  /** A watch that is paused for this long is cancelled. */
  stalledMsMax: number;
  leases: LeaseTracker;
  now: () => number;
  onPressure: (paused: boolean) => void;
  signal: AbortSignal;
}

/**
 * Why the watcher itself cancelled a watch:
 * - `stalled`, `behind`: it was paused for too long or lags too far, so the next session chooses how to catch up.
 * - `memory`: its event stream is full, and other clusters need the memory that its rows held.
 * - `hole`: the event stream has lost messages, so the next session resumes before them.
 * - `fragments`: the large response has arrived, so the next watch needs no fragments.
 */
export type CancelReason = 'stalled' | 'behind' | 'memory' | 'hole' | 'fragments';

/**
 * One etcd watch over the whole key space. Each event (row) passes the `overlap` check of the anchor. The `assembler` groups rows into
 * whole revisions, and the `gatherer` batches those into frames, which are published to NATS.
 */
export class CaptureWatch implements WatchSink, Disposable {
  readonly member: EtcdMember;
  readonly overlap: OverlapCheck;
  readonly assembler: RevisionAssembler;
  readonly gatherer: FrameGatherer;
  /** Resolves with the reason why the watch ended; never rejects. What it delivered before can still be taken. */
  readonly closed: Promise<WatchEnd>;
  readonly #leases: LeaseTracker;
  readonly #watch: Watch | SegmentedWatch;
  readonly #memory: CaptureWatchOptions['memory'];
  readonly #buffers: WatchMemory;
  readonly #isFragmented: boolean;
  readonly #stalledMsMax: number;
  #stallTimer: NodeJS.Timeout | undefined;
  #givenUp: CancelReason | undefined;
  /** The first revision of each batch from etcd's backlog. It may lack tombstones (see `isBacklogWhole`). */
  readonly #backlogs: Revision[] = [];
  #batchFirst = 0;
  #batchBegins = true;
  #end: WatchEnd | undefined;
  /** The newest store revision that etcd reported. */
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
      this.#limitPause(paused);
      options.onPressure(paused);
    };
    this.gatherer = new FrameGatherer({
      ...limits,
      now,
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

  /** Returns why the watcher itself cancelled the watch, if it did. */
  get givenUp(): CancelReason | undefined {
    return this.#givenUp;
  }

  /** True while other clusters hold the memory that the next response needs. */
  get awaitsMemory(): boolean {
    return this.#buffers.isQueued;
  }

  /**
   * True if other clusters wait for the memory of this watch, and the next watch can fetch its rows again. If etcd has ended the watch, it
   * may no longer have them.
   */
  get shouldYieldMemory(): boolean {
    return this.#buffers.delaysOthers && (this.#end === undefined || this.#givenUp !== undefined);
  }

  cancel(): void {
    clearTimeout(this.#stallTimer);
    this.#watch.cancel();
  }

  /** Cancels the watch, discards its rows and gives back its memory. */
  [Symbol.dispose](): void {
    this.cancel();
    this.gatherer.discard();
    this.#buffers[Symbol.dispose]();
  }

  /** Notes that NATS has acknowledged the frame that was taken last. */
  acknowledged(): void {
    this.gatherer.acknowledged();
    this.#buffers.release();
  }

  /** Ends the watch. Delivered revisions are still published, and the next watch catches up in the way that suits best then. */
  giveUp(reason: CancelReason): void {
    this.#givenUp ??= reason;
    this.cancel();
  }

  /** Returns the first main revision of the oldest backlog batch that has not been checked yet. */
  takeBacklog(): Revision | undefined {
    return this.#backlogs.shift();
  }

  created(headerRevision: number): void {
    this.headRevision = Math.max(this.headRevision, headerRevision);
  }

  row(main: Revision, tombstone: boolean, value: ByteSlice, lease: bigint): void {
    if (this.#batchBegins) {
      this.#batchFirst = main;
      this.#batchBegins = false;
    }
    if (this.overlap.outcome === undefined && this.overlap.takes(main, tombstone, value)) return;
    this.assembler.row(main, tombstone, value);
    this.rowBytes += value.length;
    if (tombstone) this.#leases.tombstone();
    else if (lease !== 0n) this.#leases.observe(lease, main);
  }

  batch(complete: boolean, headerRevision: number): void {
    this.headRevision = Math.max(this.headRevision, headerRevision);
    // A live revision arrives alone, with its own revision in the header; a backlog batch has the store's, which is later. The rows of the
    // anchor itself are handled by the overlap check.
    if (this.#batchFirst > 0 && headerRevision > this.#batchFirst) {
      this.#backlogs.push(Math.max(this.#batchFirst, this.overlap.anchor + 1));
    }
    this.#batchFirst = 0;
    this.#batchBegins = complete;
    this.overlap.endBatch(complete);
    this.assembler.endBatch(complete);
    this.gatherer.endBatch();
    if (complete) this.#buffers.responseEnded();
    if (this.assembler.hole !== undefined) this.#watch.cancel();
    const hasMoved = complete && this.assembler.lastCompleted > this.overlap.anchor;
    // Fragments were on only for a response that was too large, which has now arrived. With them, a large deletion keeps etcd busy for
    // minutes.
    if (this.#isFragmented && hasMoved) this.giveUp('fragments');
  }

  progress(headerRevision: number): void {
    this.headRevision = Math.max(this.headRevision, headerRevision);
  }

  get #isInSegments(): boolean {
    return this.#end === undefined && 'isAtTail' in this.#watch && !this.#watch.isAtTail;
  }

  /** While a watch is paused, etcd keeps its events in memory. */
  #limitPause(paused: boolean): void {
    clearTimeout(this.#stallTimer);
    if (paused && this.#end === undefined) {
      this.#stallTimer = setTimeout(() => this.giveUp('stalled'), this.#stalledMsMax);
    }
  }

  #close(end: WatchEnd): WatchEnd {
    if (this.#end === undefined) {
      this.#end = end;
      this.#memory.needsFragments = isTooLargeToSend(end);
      clearTimeout(this.#stallTimer);
      this.assembler.cut();
      this.#buffers.watchEnded();
      this.gatherer.wake();
    }
    return end;
  }
}
