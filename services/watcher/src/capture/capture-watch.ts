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
import { OverlapCheck } from './overlap-check.ts';
import { RevisionAssembler } from './revision-assembler.ts';

export interface CaptureWatchOptions {
  member: EtcdMember;
  /** The last captured revision. The watch starts at it, not after it, so that its rows show whether etcd still has the same history. */
  anchor: Revision;
  /** The digest recorded for the anchor. */
  recorded: string | null;
  limits: FrameLimits;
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
 * - `hole`: the event stream has lost messages, so the next session resumes before them.
 * - `fragments`: the large response has arrived, so the next watch needs no fragments.
 */
export type CancelReason = 'stalled' | 'behind' | 'hole' | 'fragments';

/**
 * One etcd watch over the whole key space. Each event (row) passes the `overlap` check of the anchor. The `assembler` groups rows into
 * whole revisions, and the `gatherer` batches those into frames, which are published to NATS.
 */
export class CaptureWatch implements WatchSink {
  readonly member: EtcdMember;
  readonly overlap: OverlapCheck;
  readonly assembler: RevisionAssembler;
  readonly gatherer: FrameGatherer;
  /** Resolves with the reason why the watch ended; never rejects. What it delivered before can still be taken. */
  readonly closed: Promise<WatchEnd>;
  readonly #leases: LeaseTracker;
  readonly #watch: Watch | SegmentedWatch;
  readonly #memory: CaptureWatchOptions['memory'];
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
    const { member, anchor, recorded, limits, memory, segments, now, signal } = options;
    this.member = member;
    this.#stalledMsMax = options.stalledMsMax;
    this.#leases = options.leases;
    this.#memory = memory;
    this.#isFragmented = memory.needsFragments;
    this.overlap = new OverlapCheck(anchor, recorded);
    this.gatherer = new FrameGatherer({
      ...limits,
      now,
      onPressure: (pause) => this.#setPaused(pause, options.onPressure),
    });
    this.assembler = new RevisionAssembler(anchor, this.gatherer);
    const common = { startRevision: anchor, partBytes: WATCH_PART_BYTES, signal, sink: this };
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

  cancel(): void {
    clearTimeout(this.#stallTimer);
    this.#watch.cancel();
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
    if (this.assembler.hole !== undefined) this.#watch.cancel();
    const hasMoved = complete && this.assembler.lastCompleted > this.overlap.anchor;
    // Fragments were on only for a response that was too large, which has now arrived. With them, a large deletion keeps etcd busy for
    // minutes.
    if (this.#isFragmented && hasMoved) this.giveUp('fragments');
  }

  progress(headerRevision: number): void {
    this.headRevision = Math.max(this.headRevision, headerRevision);
  }

  #setPaused(pause: boolean, onPressure: (paused: boolean) => void): void {
    clearTimeout(this.#stallTimer);
    if (pause) {
      this.#watch.pause();
      // While a watch is paused, etcd keeps its events in memory.
      if (this.#end === undefined) this.#stallTimer = setTimeout(() => this.giveUp('stalled'), this.#stalledMsMax);
    } else this.#watch.resume();
    onPressure(pause);
  }

  #close(end: WatchEnd): WatchEnd {
    if (this.#end === undefined) {
      this.#end = end;
      this.#memory.needsFragments = isTooLargeToSend(end);
      clearTimeout(this.#stallTimer);
      this.assembler.cut();
      this.gatherer.wake();
    }
    return end;
  }
}
