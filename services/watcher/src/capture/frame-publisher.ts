import type { Blocked, EventWriter } from '@etcd-ops/bus';
import { freeBuffer, RowBlockBuilder, type LeaseRecord, type Revision } from '@etcd-ops/core';
import type { WatchEnd } from '@etcd-ops/etcd-client';
import type { Clock } from '@etcd-ops/service-kit';
import { isBacklogWhole } from './backlog-guard.ts';
import type { CaptureWatch, CancelReason } from './capture-watch.ts';
import type { DeltaTrigger } from './delta-trigger.ts';
import type { Frame } from './frame-gatherer.ts';
import type { LeaseTracker } from '../leases/lease-tracker.ts';
import type { CaptureTelemetry } from '../metrics.ts';
import type { RevisionHole } from './revision-assembler.ts';
import { LINGER_MS_DEFAULT } from '../settings.ts';

/**
 * How many NATS messages are sent at the short interval `lingerMs` when a burst of writes begins. All revisions in one message share a
 * timestamp, so smaller messages keep the timestamps accurate.
 */
const BURST_FRAMES = 200;
const BUSY_LINGER_MS = 50;
/** How long the stream must stay full before the watch may release its memory. It is often full briefly, until an uploader trims it. */
const YIELD_AFTER_BLOCKED_MS = 1_000;

/**
 * Returns how long to collect changes for one NATS message under sustained load, when fewer messages save CPU. If the user has set
 * `lingerMs` below its default, this longer interval is kept short too.
 */
export function busyLingerOf(lingerMs: number): number {
  return lingerMs < LINGER_MS_DEFAULT ? 4 * lingerMs : BUSY_LINGER_MS;
}

/** Why publishing from a watch ended. */
export type PublishEnd =
  | { kind: 'watch'; end: WatchEnd }
  | { kind: 'hole'; hole: RevisionHole }
  | { kind: 'given-up'; reason: CancelReason }
  /** A compaction may have removed changes from a batch of past revisions. The next watch checks whether changes were lost. */
  | { kind: 'overtaken'; first: Revision };

export interface PublisherOptions {
  writer: EventWriter;
  telemetry: CaptureTelemetry;
  leases: LeaseTracker;
  trigger: DeltaTrigger;
  /** Called with the size of each batch of changes that NATS has acknowledged. */
  onRows?: (bytes: number) => void;
  leaseRecordsPerFrameMax: number;
  /** The minimum interval between two NATS messages. It does not apply while more than one message is waiting to be published. */
  lingerMs: number;
  /** The longer interval between two NATS messages under sustained load. It applies after a burst of `BURST_FRAMES` messages. */
  busyLingerMs: number;
  /** True for etcd versions that can lose delete events when a watch reads past revisions. Each such batch is then checked. */
  guardBacklogs: boolean;
  /** True if this process runs only for one backup. */
  isOneOff?: boolean | undefined;
  clock: Clock;
  /** Aborted when this process will not reconnect to etcd. The publisher then waits for pending lease TTLs after the watch ends. */
  stopping?: AbortSignal;
  /** Called once, before the first message. It throws if this daemon or fleet may not write to the repository. */
  admit?: () => Promise<void>;
  /** Called before each message is published. It throws if there is not enough disk space for the message, which ends the watch. */
  requireSpace?: (bytes: number) => Promise<void> | undefined;
  /** Called with the number of published lease records and their stream sequence. */
  onLeases?: (records: number, sequence: number) => void;
  /** Interrupts the wait for space in a full stream, and the wait for responses. */
  signal: AbortSignal;
}

/** The last captured revision that NATS has acknowledged. */
export interface PublishedPoint {
  timeline: number;
  clusterId: bigint;
  revision: Revision;
  digest: string | null;
  digestRows: number;
}

/**
 * Publishes the rows of a watch to NATS in frames. A frame also carries the lease TTLs that were fetched since the previous frame. Only one
 * frame is in flight at a time, and revisions that arrive meanwhile go into the next frame.
 *
 * The first change after an idle period is sent immediately. Under steady load, each frame waits briefly for more changes, because one
 * message costs the sender and the receiver as much as a hundred changes.
 */
export class FramePublisher {
  readonly #options: PublisherOptions;
  /** Interrupts the wait for space in a full stream when other clusters need this watch's memory. */
  readonly #yielding = new AbortController();
  readonly #publishSignal: AbortSignal;
  #frameBytes = 0;
  #point: PublishedPoint;
  #takenAtMs = -Infinity;
  /**
   * A timestamp that detects sustained load, in the manner of a leaky bucket. Each published message moves the timestamp forward by
   * `busyLingerMs`. Once the timestamp is `BURST_FRAMES` times `busyLingerMs` ahead of the clock, messages are sent at the interval
   * `busyLingerMs`.
   */
  #busyUntilMs = -Infinity;
  #isAdmitted = false;

  constructor(options: PublisherOptions, point: PublishedPoint) {
    this.#options = options;
    this.#point = point;
    this.#publishSignal = AbortSignal.any([options.signal, this.#yielding.signal]);
  }

  get point(): PublishedPoint {
    return this.#point;
  }

  /** Publishes until the watch has ended, and NATS has acknowledged all its complete revisions. It throws the writer's errors. */
  async run(watch: CaptureWatch): Promise<PublishEnd> {
    const { signal } = this.#options;
    const wake = (): void => watch.gatherer.wake();
    signal.addEventListener('abort', wake, { once: true });
    try {
      return await this.#run(watch);
    } catch (error) {
      // The error comes from this class interrupting its own wait for space.
      if (!this.#yielding.signal.aborted) throw error;
      return await this.#yieldMemory(watch);
    } finally {
      signal.removeEventListener('abort', wake);
    }
  }

  async #run(watch: CaptureWatch): Promise<PublishEnd> {
    const { leases, leaseRecordsPerFrameMax } = this.#options;
    for (;;) {
      while (!watch.gatherer.readable && leases.recordCount === 0 && watch.end === undefined) {
        await watch.gatherer.wait();
      }
      await this.#linger(watch);
      const overtakenRevision = await this.#findIncompleteBacklog(watch);
      if (overtakenRevision !== undefined) return { kind: 'overtaken', first: overtakenRevision };
      const frame = watch.gatherer.take();
      this.#noteTaken();
      const records = leases.take(leaseRecordsPerFrameMax);
      if (frame !== undefined || records.length > 0) {
        await this.#publish(frame ?? this.#frameWithoutRows(), records, watch);
        watch.acknowledged();
      } else if (this.#awaitsLeaseTtls) {
        await watch.gatherer.wait();
      } else if (watch.end !== undefined) {
        const { hole } = watch.assembler;
        if (hole !== undefined) return { kind: 'hole', hole };
        if (watch.givenUp !== undefined) return { kind: 'given-up', reason: watch.givenUp };
        return { kind: 'watch', end: watch.end };
      }
    }
  }

  /** Discards the buffered changes, and waits for space in the stream. An earlier restart would make etcd resend them in vain. */
  async #yieldMemory(watch: CaptureWatch): Promise<PublishEnd> {
    const { writer, stopping: signal = this.#options.signal } = this.#options;
    watch[Symbol.dispose]();
    await writer.awaitSpace(this.#frameBytes, { signal, onBlocked: (blocked) => this.#logBlocked(blocked) });
    return { kind: 'given-up', reason: 'memory' };
  }

  get #awaitsLeaseTtls(): boolean {
    const { leases, stopping, signal } = this.#options;
    return stopping?.aborted === true && !signal.aborted && leases.pendingCount > 0;
  }

  #noteTaken(): void {
    const { busyLingerMs } = this.#options;
    const nowMs = performance.now();
    this.#takenAtMs = nowMs;
    // A message that has reached its target size is sent immediately, and must not increase the delay of later messages.
    this.#busyUntilMs =
      Math.min(Math.max(this.#busyUntilMs, nowMs), nowMs + BURST_FRAMES * busyLingerMs) + busyLingerMs;
  }

  /** Waits until the next frame is due, so that more changes go into it. A full frame or an ended watch does not wait. */
  async #linger(watch: CaptureWatch): Promise<void> {
    const { lingerMs, busyLingerMs } = this.#options;
    const dueMs = Math.max(this.#takenAtMs + lingerMs, this.#busyUntilMs - BURST_FRAMES * busyLingerMs);
    const leftMs = dueMs - performance.now();
    if (leftMs > 0 && !watch.gatherer.full && watch.end === undefined) await this.#options.clock.sleep(leftMs);
  }

  /** Returns the first revision of a batch that may have lost delete events. It loops, because more batches may arrive meanwhile. */
  async #findIncompleteBacklog(watch: CaptureWatch): Promise<Revision | undefined> {
    for (let first = watch.takeBacklog(); first !== undefined; first = watch.takeBacklog()) {
      if (this.#options.guardBacklogs && !(await isBacklogWhole(watch.member, first))) return first;
    }
    return undefined;
  }

  async #publish(frame: Frame, leases: LeaseRecord[], watch: CaptureWatch): Promise<void> {
    const { writer, telemetry, trigger, admit, requireSpace, isOneOff } = this.#options;
    if (!this.#isAdmitted) await admit?.();
    this.#isAdmitted = true;
    const { timeline, clusterId } = this.#point;
    const { first, last, rowBlock, observedMs, digest, digestRows } = frame;
    const rowBytes = rowBlock.length;
    this.#frameBytes = rowBytes;
    // This is the revision up to which no lease TTL is outstanding.
    const leasesAskedTo = this.#options.leases.askedTo(last);
    if (requireSpace !== undefined) await requireSpace(rowBytes);
    const capture = { currentMs: frame.currentMs, ...(isOneOff && { isOneOff }) };
    const frameMetadata = { leases, leasesAskedTo, observedMs, capture, digest, digestRows };
    const stored = writer.publish(
      { kind: 'rows', timeline, clusterId, first, last, rowBlock, ...frameMetadata },
      { signal: this.#publishSignal, onBlocked: (blocked) => this.#onBlocked(blocked, watch) },
    );
    // Free the buffer of changes now. The NATS message contains a copy, and its acknowledgement may take a long time.
    freeBuffer(rowBlock);
    const { sequence } = await stored;
    this.#point = { timeline, clusterId, revision: last, digest, digestRows };
    const labels = { cluster: telemetry.cluster };
    telemetry.metrics.capturedRevision.set(labels, last);
    telemetry.metrics.frames.add(labels);
    if (frame.rowCount > 0) {
      telemetry.metrics.acknowledgedSeconds.observe(labels, (performance.now() - frame.gatheredAtMs) / 1_000);
    }
    telemetry.metrics.rows.add(labels, frame.rowCount);
    telemetry.metrics.bytes.add(labels, rowBytes);
    if (leases.length > 0) this.#options.onLeases?.(leases.length, sequence);
    if (frame.rowCount > 0) this.#options.onRows?.(rowBytes);
    trigger.published(rowBytes, sequence);
  }

  #onBlocked(blocked: Blocked, watch: CaptureWatch): void {
    this.#logBlocked(blocked);
    // A frame of which some parts are already stored must be completed.
    const mayGiveUp = blocked.blockedMs >= YIELD_AFTER_BLOCKED_MS && !blocked.isPartlyStored;
    if (mayGiveUp && watch.shouldYieldMemory) this.#yielding.abort();
  }

  #logBlocked({ reason, blockedMs }: Blocked): void {
    this.#options.telemetry.logger.warn('stream-full', { reason, blockedMs });
  }

  /** Returns the contents of a NATS message that has no revisions, and carries only lease records. */
  #frameWithoutRows(): Frame {
    const { revision, digest, digestRows } = this.#point;
    const rowBlock = new RowBlockBuilder().take();
    return {
      // `first` above `last` is an empty range of revisions.
      first: revision + 1,
      last: revision,
      rowCount: 0,
      rowBlock,
      observedMs: this.#options.clock.now(),
      currentMs: 0,
      gatheredAtMs: performance.now(),
      digest,
      digestRows,
    };
  }
}
