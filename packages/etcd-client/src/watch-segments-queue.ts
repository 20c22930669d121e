import type { WatchPeek } from './watch-segments-peek.ts';

/** A range of revisions requested with one watch id. */
export interface Segment {
  readonly watchId: number;
  readonly first: number;
  /** The last revision of the segment. It is Infinity for the tail, the final segment that stays open for live events. */
  readonly last: number;
  /** True once the segment's last revision has arrived completely, or etcd has cancelled the segment. */
  arrived: boolean;
  canceled?: { compactRevision: number; reason: string };
}

export interface QueuedResponse {
  segment: Segment;
  message: Buffer;
  peek: WatchPeek;
}

export interface SegmentLimits {
  /** The revisions per segment. etcd sends up to 1,000 in one batch, so a smaller segment would discard the rest of the batch. */
  segmentRevisions: number;
  /** The maximum number of segments that are being received in parallel, or are waiting to be delivered. */
  segmentsMax: number;
  /** The maximum total size of the responses that are waiting to be delivered. */
  bytesMax: number;
  /** When no more than this many revisions are left to catch up on, no further segments are opened, and the tail fetches the rest. */
  tailRevisions: number;
}

/**
 * The reorder buffer of `SegmentedWatch`, without I/O. To catch up quickly, a backlog of revisions is split into segments that are watched
 * in parallel. The last one, the tail, stays open for live events. This class decides which segment to open next and releases responses in
 * revision order. When waiting responses exceed `bytesMax`, the farthest segments are dropped and requested again later, so memory is
 * bounded and the first segment always completes.
 */
export class SegmentQueue {
  readonly #limits: SegmentLimits;
  /** Ordered by revision. */
  readonly #segments: { segment: Segment; waiting: { message: Buffer; peek: WatchPeek }[]; bytes: number }[] = [];
  #segmentsMax: number;
  #nextRevision: number;
  #nextId = 1;
  #waitingBytes = 0;
  #tailOpen = false;
  /** The newest known revision of etcd. The owner raises it as responses report newer ones. */
  headRevision: number;

  constructor(startRevision: number, headRevision: number, limits: SegmentLimits) {
    this.#limits = limits;
    this.#segmentsMax = limits.segmentsMax;
    this.#nextRevision = startRevision;
    this.headRevision = headRevision;
  }

  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  get isTailOpen(): boolean {
    return this.#tailOpen;
  }

  get openCount(): number {
    return this.#segments.length;
  }

  /** Returns the next segment for which to open a watch. Returns undefined if enough watches are open. */
  open(): Segment | undefined {
    const { segmentRevisions, bytesMax, tailRevisions } = this.#limits;
    if (this.#tailOpen) return undefined;
    const first = this.#nextRevision;
    const isTail = this.headRevision - first < tailRevisions;
    if (isTail) {
      // Open the tail only after all other segments are done. Otherwise live events would pile up in memory while an earlier segment is
      // still arriving.
      if (this.#segments.length > 0) return undefined;
      this.#tailOpen = true;
    } else if (this.#segments.length >= this.#segmentsMax || this.#waitingBytes >= bytesMax) {
      return undefined;
    }
    const last = isTail ? Infinity : first + segmentRevisions - 1;
    const segment: Segment = { watchId: this.#nextId++, first, last, arrived: false };
    this.#segments.push({ segment, waiting: [], bytes: 0 });
    this.#nextRevision = last + 1;
    return segment;
  }

  /** Queues a watch response. Returns the watch IDs to cancel, because their segments are complete or were dropped to save memory. */
  receive(message: Buffer, peek: WatchPeek): number[] {
    const entry = this.#segments.find(({ segment }) => segment.watchId === peek.watchId && !segment.arrived);
    // A segment that is complete or was dropped may still get responses, until etcd has processed its cancellation.
    if (entry === undefined) return [];
    const { segment } = entry;
    if (peek.canceled) {
      segment.arrived = true;
      segment.canceled = { compactRevision: peek.compactRevision, reason: peek.cancelReason };
      return [];
    }
    if (peek.eventCount === 0) return [];
    entry.waiting.push({ message, peek });
    entry.bytes += message.length;
    this.#waitingBytes += message.length;
    const toCancel = [];
    // `lastMain` is the revision of the last event. With `fragment`, that revision may continue in the next response.
    if (peek.lastMain > segment.last || (peek.lastMain === segment.last && !peek.fragment)) {
      segment.arrived = true;
      toCancel.push(segment.watchId);
    }
    return [...toCancel, ...this.#dropFarthest()];
  }

  /** Returns the next response in order, or undefined if it has not arrived yet. `ended` means that etcd has cancelled that segment. */
  take(): QueuedResponse | { ended: NonNullable<Segment['canceled']> } | undefined {
    for (;;) {
      const entry = this.#segments[0];
      if (entry === undefined) return undefined;
      const response = entry.waiting.shift();
      if (response !== undefined) {
        entry.bytes -= response.message.length;
        this.#waitingBytes -= response.message.length;
        return { segment: entry.segment, ...response };
      }
      const { canceled, arrived } = entry.segment;
      if (canceled !== undefined) return { ended: canceled };
      if (!arrived) return undefined;
      this.#segments.shift();
    }
  }

  /** Drops the farthest segments until the waiting responses fit, and returns the watch IDs to cancel. They are opened again later. */
  #dropFarthest(): number[] {
    const toCancel: number[] = [];
    while (this.#waitingBytes > this.#limits.bytesMax && this.#segments.length > 1) {
      const { segment, bytes } = this.#segments.pop()!;
      this.#waitingBytes -= bytes;
      this.#nextRevision = segment.first;
      // The responses of the open segments did not fit into memory, so lower the limit on the number of segments.
      this.#segmentsMax = Math.max(1, this.#segments.length);
      if (!segment.arrived) toCancel.push(segment.watchId);
    }
    return toCancel;
  }
}
