import { status } from '@grpc/grpc-js';
import { isEtcdOpsError, ResponseTimer, stretched } from '@etcd-ops/core';
import { REQUIRE_LEADER, type EtcdConnection } from './grpc/connection.ts';
import type { CallToken } from './grpc/member-logins.ts';
import { unanswered, type CallStatus } from './grpc/etcd-failure.ts';
import type { MessageCall, MessageCallOptions } from './grpc/message-call.ts';
import { endOfCancel, endOfStream, WATCH_METHOD, WatchLifetime, type WatchEnd } from './watch-end.ts';
import { encodeWatchCreate, encodeWatchProgress, type WatchRange } from './wire/requests.ts';
import type { ResponseHeader } from './wire/responses.ts';
import { WatchScanner, type RowSink, type WatchResponseFacts } from './wire/watch-scanner.ts';

/** Receives the events of a watch: called synchronously per response and in order. An error thrown here ends the watch. */
export interface WatchSink extends RowSink {
  /** Called when etcd has accepted the watch. `headerRevision` is etcd's revision at that time. */
  created(headerRevision: number, clusterId: bigint, memberId: bigint): void;
  /** Called at the end of each response. `complete` is false if the last revision continues in the next (`fragment`, `partBytes`). */
  batch(complete: boolean, headerRevision: number): void;
  /** Called when etcd sends a progress notification, which has its current revision and no events. */
  progress(headerRevision: number): void;
}

/**
 * The size of the parts in which a large response is processed. A response can have a thousand revisions of any size. Parts limit memory
 * use, and let a pause take effect within a response.
 */
export const WATCH_PART_BYTES = 512 * 1024;

export interface WatchOptions extends Pick<MessageCallOptions, 'windowBytes' | 'admit'> {
  /** The first revision to deliver, at least 1. etcd also accepts a future revision without an error. */
  startRevision: number;
  /** Default: all keys. */
  range?: WatchRange | undefined;
  /**
   * Lets etcd split large responses (see `WatchSink.batch`). Use it only for a response that etcd has refused to send (`isTooLargeToSend`),
   * because it is slow. etcd recalculates the size of the whole fragment for each event that it adds (`sendFragments` in v3rpc/watch.go),
   * which takes a minute for 2 MB of small events.
   */
  fragment?: boolean | undefined;
  /** Splits larger responses in this client while they arrive. For the sink it works like `fragment`, but it puts no load on etcd. */
  partBytes?: number | undefined;
  signal?: AbortSignal | undefined;
  /** Timeout for etcd to accept the watch; default `requestTimeoutMs`. */
  createTimeoutMs?: number | undefined;
  sink: WatchSink;
}

/**
 * A watch on its own gRPC stream, with etcd's require-leader option. By default it covers all keys. At most one response is held in memory,
 * because the next response is requested only after the sink has processed the previous one. `pause` stops these requests, so HTTP/2 flow
 * control pauses etcd. etcd keeps the events in memory during a pause. So instead of a long pause, cancel the watch and resume from the
 * last complete revision.
 */
export class Watch {
  /** Settles when the watch has ended, for whatever reason; never rejects. */
  readonly closed: Promise<WatchEnd>;
  readonly #connection: EtcdConnection;
  readonly #options: WatchOptions;
  readonly #scanner: WatchScanner;
  readonly #onHeader: (header: ResponseHeader) => void;
  readonly #lifetime: WatchLifetime;
  #call: MessageCall | undefined;
  #token: CallToken | undefined;
  #createTimer: ResponseTimer | undefined;
  /** The fields of the earlier parts of a response that is still arriving. */
  #partialResponse: WatchResponseFacts | undefined;
  #created = false;
  #loggedInAgain = false;
  #paused = false;
  #readsOnResume = false;

  constructor(connection: EtcdConnection, options: WatchOptions, onHeader: (header: ResponseHeader) => void) {
    this.#connection = connection;
    this.#options = options;
    this.#onHeader = onHeader;
    this.#scanner = new WatchScanner(options.sink);
    this.#lifetime = new WatchLifetime(connection, options.signal, () => this.#stop());
    this.closed = this.#lifetime.closed;
    if (!this.#lifetime.hasEnded) void this.#open();
  }

  get paused(): boolean {
    return this.#paused;
  }

  /** Pauses the watch, so that nothing is delivered from the next response on. */
  pause(): void {
    this.#paused = true;
  }

  resume(): void {
    this.#paused = false;
    if (this.#readsOnResume) this.#readNext();
  }

  /** Ends the watch with the outcome `aborted`. No event is delivered afterwards. */
  cancel(): void {
    this.#lifetime.abort();
  }

  /** Requests a progress notification. Before etcd 3.4.25 and 3.5.8, it may report a revision whose events have not arrived yet. */
  requestProgress(): void {
    this.#call?.send(encodeWatchProgress());
  }

  async #open(): Promise<void> {
    const {
      signal,
      startRevision,
      range,
      fragment = false,
      partBytes,
      windowBytes,
      admit,
      createTimeoutMs = this.#connection.requestTimeoutMs,
    } = this.#options;
    try {
      const token = await this.#connection.token(signal, WATCH_METHOD);
      this.#token = token;
      if (this.#lifetime.hasEnded) return;
      const call = this.#connection.stream(WATCH_METHOD, token, {
        ...REQUIRE_LEADER,
        partBytes,
        windowBytes,
        admit,
        onMessage: (message, isPart) => this.#onMessage(call, message, isPart),
        onEnd: (outcome) => this.#onEnd(call, outcome),
      });
      this.#call = call;
      call.send(encodeWatchCreate({ startRevision, fragment, range }));
      this.#createTimer?.clear();
      this.#createTimer = new ResponseTimer(() => {
        call.fail(unanswered(`no answer for ${stretched(createTimeoutMs)} ms`));
      }, createTimeoutMs);
      this.#readNext();
    } catch (error) {
      this.#lifetime.fail(error);
    }
  }

  #readNext(): void {
    this.#readsOnResume = this.#paused;
    if (!this.#paused) this.#call?.readNext();
  }

  #onMessage(call: MessageCall, message: Buffer, isPart: boolean): void {
    if (this.#lifetime.hasEnded || call !== this.#call) return;
    try {
      const facts = this.#scanner.scan(message, this.#partialResponse);
      this.#partialResponse = isPart ? facts : undefined;
      if (this.#lifetime.hasEnded) return;
      if (isPart) this.#deliverPart(facts);
      else this.#deliver(facts);
    } catch (error) {
      this.#lifetime.fail(error);
    }
    // Do not continue reading if this call was replaced by a new one, which happens after a token has expired.
    if (!this.#lifetime.hasEnded && call === this.#call) this.#readNext();
  }

  /** Delivers one part of a response. etcd writes the fields in the order of their numbers, so the header arrives before the events. */
  #deliverPart({ header, eventCount }: WatchResponseFacts): void {
    if (header !== undefined) this.#onHeader(header);
    // `false` means that the last revision may continue in the next part.
    if (eventCount > 0) this.#options.sink.batch(false, header?.revision ?? 0);
  }

  #deliver(facts: WatchResponseFacts): void {
    const { header } = facts;
    const revision = header?.revision ?? 0;
    if (header !== undefined) this.#onHeader(header);
    if (facts.canceled) {
      this.#onCanceled(facts);
    } else if (facts.created) {
      this.#createTimer?.clear();
      this.#created = true;
      this.#options.sink.created(revision, header?.clusterId ?? 0n, header?.memberId ?? 0n);
      // The confirmation may already carry events, and the sink may have cancelled the watch in `created`.
      if (facts.eventCount > 0 && !this.#lifetime.hasEnded) this.#options.sink.batch(!facts.fragment, revision);
    } else if (facts.eventCount > 0) {
      this.#options.sink.batch(!facts.fragment, revision);
    } else {
      this.#options.sink.progress(revision);
    }
  }

  #onCanceled({ compactRevision, cancelReason }: WatchResponseFacts): void {
    const failure: CallStatus = { code: status.UNKNOWN, details: cancelReason };
    if (this.#loginAgain(failure)) return;
    const isRefusal = compactRevision === 0 && cancelReason !== '' && !this.#created;
    const error = this.#connection.failure(WATCH_METHOD, failure);
    // If etcd refused the watch because of a missing permission or leader, report an error with that code. Reporting a cancelled watch
    // would wrongly suggest that history was lost.
    const isKnownRefusal = isRefusal && isEtcdOpsError(error) && error.code !== 'ETCD_FAILED';
    this.#lifetime.end(isKnownRefusal ? { kind: 'error', error } : endOfCancel(error, compactRevision, cancelReason));
  }

  /** Reopens the watch with a new token if the old token has expired. This happens at most once, and only before anything has arrived. */
  #loginAgain(failure: CallStatus): boolean {
    if (this.#created || this.#loggedInAgain || this.#token === undefined) return false;
    if (!this.#connection.watchNeedsLogin(failure, this.#token)) return false;
    this.#loggedInAgain = true;
    const refused = this.#call;
    this.#call = undefined;
    refused?.cancel();
    void this.#open();
    return true;
  }

  #onEnd(call: MessageCall, outcome: CallStatus): void {
    if (this.#lifetime.hasEnded || call !== this.#call || this.#loginAgain(outcome)) return;
    this.#lifetime.end(endOfStream(this.#connection, outcome));
  }

  #stop(): void {
    this.#scanner.stopped = true;
    this.#createTimer?.clear();
    this.#call?.cancel();
  }
}
