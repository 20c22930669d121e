import { status } from '@grpc/grpc-js';
import { freeBuffer, ResponseTimer, stretched } from '@etcd-ops/core';
import { REQUIRE_LEADER, type EtcdConnection } from './grpc/connection.ts';
import { unanswered, type CallStatus } from './grpc/etcd-failure.ts';
import type { MessageCall } from './grpc/message-call.ts';
import { peekWatchResponse, type WatchPeek } from './watch-segments-peek.ts';
import { SegmentQueue, type QueuedResponse, type SegmentLimits } from './watch-segments-queue.ts';
import { endOfCancel, endOfStream, WATCH_METHOD, WatchLifetime, type WatchEnd } from './watch-end.ts';
import type { WatchOptions, WatchSink } from './watch.ts';
import { encodeWatchCancel, encodeWatchCreate } from './wire/requests.ts';
import type { ResponseHeader } from './wire/responses.ts';
import { WatchScanner } from './wire/watch-scanner.ts';

export interface SegmentedWatchOptions extends Omit<WatchOptions, 'fragment' | 'range'> {
  /** The last known revision of etcd. Responses may report newer revisions. */
  headRevision: number;
  segments: SegmentLimits;
}

const NOTHING = Buffer.alloc(0);

/**
 * A watch that catches up quickly from a revision far in the past. etcd serves lagging watches in cycles of 100 ms, and sends each watch id
 * 1,000 revisions per cycle. In each cycle, etcd reads all outstanding revisions again under its store lock. To need fewer cycles, this
 * class splits the revisions into many segments, and watches them at the same time, each with its own watch id. All watch ids share ONE
 * gRPC stream, so all segments come from the same member and cannot belong to diverged histories.
 *
 * This class puts the responses in order. The tail stays open for live events. The sink receives exactly what a plain watch from the same
 * revision would deliver.
 */
export class SegmentedWatch {
  /** Settles when the watch has ended, for whatever reason; never rejects. */
  readonly closed: Promise<WatchEnd>;
  readonly #connection: EtcdConnection;
  readonly #options: SegmentedWatchOptions;
  readonly #onHeader: (header: ResponseHeader) => void;
  readonly #queue: SegmentQueue;
  readonly #scanner: WatchScanner;
  /** The revisions of the segment that is being delivered, and the number of its rows in the current response. `clipped` shares it. */
  readonly #clip = { first: 0, last: 0, rows: 0 };
  #partialResponse: WatchPeek | undefined;
  readonly #lifetime: WatchLifetime;
  #call: MessageCall | undefined;
  #silenceTimer: ResponseTimer | undefined;
  /** The watch IDs that etcd has not confirmed yet. */
  readonly #unconfirmedIds = new Set<number>();
  #hasFirstConfirmation = false;
  /** True while the sink has only part of a revision, and is waiting for the rest. */
  #isSplit = false;
  #paused = false;
  /** True while a message has been requested from the call, and has not arrived yet. */
  #reading = false;
  /** True while the delivery of the next response is scheduled. */
  #delivering = false;

  constructor(connection: EtcdConnection, options: SegmentedWatchOptions, onHeader: (header: ResponseHeader) => void) {
    this.#connection = connection;
    this.#options = options;
    this.#onHeader = onHeader;
    this.#queue = new SegmentQueue(options.startRevision, options.headRevision, options.segments);
    this.#scanner = new WatchScanner(clipped(options.sink, this.#clip));
    this.#lifetime = new WatchLifetime(connection, options.signal, () => this.#stop());
    this.closed = this.#lifetime.closed;
    if (!this.#lifetime.hasEnded) void this.#open();
  }

  /** True once the watch has caught up, so that only the tail is still open. */
  get isAtTail(): boolean {
    return this.#queue.isTailOpen;
  }

  /** Pauses the watch from the next response on. It then delivers no events, reads no data, and creates no further watch IDs. */
  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    this.#paused = false;
    this.#deliver();
  }

  /** Ends the watch with the outcome `aborted`. No event is delivered afterwards. */
  cancel(): void {
    this.#lifetime.abort();
  }

  async #open(): Promise<void> {
    try {
      const token = await this.#connection.token(this.#options.signal);
      if (this.#lifetime.hasEnded) return;
      this.#call = this.#connection.stream(WATCH_METHOD, token, {
        ...REQUIRE_LEADER,
        partBytes: this.#options.partBytes,
        windowBytes: this.#options.windowBytes,
        admit: this.#options.admit,
        onMessage: (message, isPart) => this.#onMessage(message, isPart),
        onEnd: (outcome) => this.#onEnd(outcome),
      });
      this.#openAndRead();
    } catch (error) {
      this.#lifetime.fail(error);
    }
  }

  /** Opens as many segments as the limits allow. It then continues reading, unless a response is ready to be delivered. */
  #openAndRead(): void {
    const call = this.#call;
    if (call === undefined || this.#lifetime.hasEnded || this.#paused || this.#delivering) return;
    this.#openNext(call);
    if (!this.#reading) {
      this.#reading = true;
      call.readNext();
    }
    if (this.#unconfirmedIds.size > 0 && this.#silenceTimer === undefined) this.#failIfSilent(call);
  }

  /**
   * While a watch ID is unconfirmed, fails the call if no byte at all arrives in time. The confirmation itself has no timeout, because etcd
   * may send it late, between the events of other watch IDs, and because this client reads nothing while it is paused.
   */
  #failIfSilent(call: MessageCall): void {
    const { createTimeoutMs = this.#connection.requestTimeoutMs } = this.#options;
    const bytesBefore = call.receivedBytes;
    this.#silenceTimer = new ResponseTimer(() => {
      if (call.receivedBytes > bytesBefore || call.awaitsAdmission) this.#failIfSilent(call);
      else call.fail(unanswered(`no answer for ${stretched(createTimeoutMs)} ms`));
    }, createTimeoutMs);
  }

  #clearSilenceTimer(): void {
    this.#silenceTimer?.clear();
    this.#silenceTimer = undefined;
  }

  #openNext(call: MessageCall): void {
    while (this.#mayCreate()) {
      const segment = this.#queue.open();
      if (segment === undefined) break;
      this.#unconfirmedIds.add(segment.watchId);
      call.send(encodeWatchCreate({ startRevision: segment.first, fragment: false, watchId: segment.watchId }));
    }
  }

  /** Returns whether another watch id can be created. Until the stream is open, it accepts only one message. */
  #mayCreate(): boolean {
    return this.#unconfirmedIds.size === 0 || this.#hasFirstConfirmation;
  }

  #onMessage(message: Buffer, isPart: boolean): void {
    if (this.#lifetime.hasEnded) return;
    this.#reading = false;
    this.#clearSilenceTimer();
    try {
      // A large response is read in parts. etcd writes the protobuf fields in the order of their numbers, so the watch ID is always in the
      // first part.
      const peek = { ...peekWatchResponse(message, this.#partialResponse), fragment: isPart };
      this.#partialResponse = isPart ? peek : undefined;
      this.#handleMetadata(peek);
      if (this.#lifetime.hasEnded) return;
      // The message is copied, because it may have to wait until the earlier segments are delivered.
      const kept = peek.eventCount > 0 ? copyOf(message) : NOTHING;
      for (const watchId of this.#queue.receive(kept, peek)) this.#call?.send(encodeWatchCancel(watchId));
      this.#deliver();
    } catch (error) {
      this.#lifetime.fail(error);
    }
  }

  /** Handles everything in a response except its events: the header, a refusal, a confirmation or a progress notification. */
  #handleMetadata(peek: WatchPeek): void {
    const { header, created, canceled, watchId, eventCount, compactRevision, cancelReason, fragment } = peek;
    const revision = header?.revision ?? 0;
    if (header !== undefined) this.#onHeader(header);
    this.#queue.headRevision = Math.max(this.#queue.headRevision, revision);
    // etcd refuses a watch with a response that is both `created` and `canceled`. A compacted revision is reported in order instead.
    if (created && canceled && compactRevision === 0) return this.#endRefused(cancelReason);
    if (created && this.#unconfirmedIds.delete(watchId)) {
      if (!this.#hasFirstConfirmation) {
        this.#options.sink.created(revision, header?.clusterId ?? 0n, header?.memberId ?? 0n);
      }
      this.#hasFirstConfirmation = true;
    } else if (!canceled && eventCount === 0 && !fragment) {
      this.#options.sink.progress(revision);
    }
  }

  #endRefused(reason: string): void {
    const failure: CallStatus = { code: status.UNKNOWN, details: reason };
    // If etcd rejected the auth token, `watchNeedsLogin` drops that token, so that the next watch logs in again.
    this.#connection.watchNeedsLogin(failure);
    this.#lifetime.end({ kind: 'error', error: this.#connection.failure(WATCH_METHOD, failure) });
  }

  /** Delivers the next response in revision order, and schedules the following response for a later turn of the event loop. */
  #deliver(): void {
    if (this.#lifetime.hasEnded || this.#paused || this.#delivering) return;
    try {
      const next = this.#queue.take();
      if (next === undefined) {
        this.#openAndRead();
      } else if ('ended' in next) {
        this.#endCanceled(next.ended);
      } else {
        this.#handOver(next);
        this.#delivering = true;
        setImmediate(() => {
          this.#delivering = false;
          this.#deliver();
        });
      }
    } catch (error) {
      this.#lifetime.fail(error);
    }
  }

  /** Passes the rows of one response that lie within its segment to the sink, and then ends the batch. */
  #handOver({ segment, message, peek }: QueuedResponse): void {
    const clip = this.#clip;
    clip.first = segment.first;
    clip.last = segment.last;
    clip.rows = 0;
    this.#scanner.scan(message);
    freeBuffer(message);
    // A revision after the segment's last revision shows that the segment is complete.
    const complete = !peek.fragment || peek.lastMain > segment.last;
    const endsSplit = complete && this.#isSplit;
    // Without rows, the sink is called only to tell it that a split revision is complete.
    if ((clip.rows === 0 && !endsSplit) || this.#lifetime.hasEnded) return;
    this.#isSplit = !complete;
    this.#options.sink.batch(complete, peek.header?.revision ?? 0);
  }

  #endCanceled({ compactRevision, reason }: { compactRevision: number; reason: string }): void {
    const error = this.#connection.failure(WATCH_METHOD, { code: status.UNKNOWN, details: reason });
    this.#lifetime.end(endOfCancel(error, compactRevision, reason));
  }

  #onEnd(outcome: CallStatus): void {
    if (this.#lifetime.hasEnded) return;
    // The result is unused: the call drops a rejected token, so that the next watch logs in again.
    this.#connection.needsLogin(outcome);
    this.#lifetime.end(endOfStream(this.#connection, outcome));
  }

  #stop(): void {
    this.#scanner.stopped = true;
    this.#silenceTimer?.clear();
    this.#call?.cancel();
  }
}

function copyOf(message: Buffer): Buffer {
  const copy = Buffer.allocUnsafeSlow(message.length);
  message.copy(copy);
  return copy;
}

/** Wraps a sink so that it receives only the events within one segment. Later events arrive again with the next segment. */
function clipped(sink: WatchSink, clip: { first: number; last: number; rows: number }): Pick<WatchSink, 'row'> {
  return {
    row(main, tombstone, value, lease) {
      if (main < clip.first || main > clip.last) return;
      clip.rows++;
      sink.row(main, tombstone, value, lease);
    },
  };
}
