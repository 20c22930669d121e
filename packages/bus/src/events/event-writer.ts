import { backoffMs, EtcdOpsError, freeBuffer, stretched, systemClock } from '@etcd-ops/core';
import { randomBytes } from 'node:crypto';
import {
  API_ERROR,
  apiErrorText,
  cancelled,
  isApiError,
  isDiskRefusal,
  isDefiniteRefusal,
  toBusError,
} from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { eventsStream, eventsSubject } from '../names.ts';
import { acceptEvent, type Expectation } from './accept-event.ts';
import { decodeHeaders, encodeHeaders, encodePayload, EVENT_PARTS_MAX } from './event-codec.ts';
import { headersOf, type EventHeaders, type EventMessage } from './event-message.ts';
import { readTailState, type StreamHeaders, type TailState } from './last-event.ts';
import { messageAtLeader } from './stored-message.ts';
import { streamFacts } from './stream-facts.ts';
import type { Beginning, LastEvent } from './stream-follower.ts';

/** Bytes of the server's max_payload that are reserved for the headers of each part. */
const HEADER_BYTES_MAX = 4 * 1024;
const BLOCKED_PAUSE_MS = 100;
const BLOCKED_PAUSE_MS_MAX = 2_000;

export interface Blocked {
  /** The server's error text: `maximum bytes exceeded`. */
  reason: string;
  /** Time since this message was first refused. */
  blockedMs: number;
  /**
   * True if the stream already has the first parts of a multi-part message. Trimming (purging uploaded messages) cannot delete those parts
   * until a complete message follows them.
   */
  isPartlyStored: boolean;
}

export interface PublishOptions {
  signal?: AbortSignal;
  /** Called each time NATS refuses the message because the stream is full. The caller can then pause its etcd watch. */
  onBlocked?: (blocked: Blocked) => void;
}

/**
 * Publishes captured changes to a cluster's event stream. All writes go through this class, whose sequence check keeps the messages of two
 * concurrent writers from being mixed.
 *
 * Guarantee: however many writers run at the same time, the messages that readers accept form one contiguous history, which includes every
 * message whose `publish` call succeeded. These rules ensure that:
 *
 * 1. Every message carries the last stream sequence that this writer knows (`Nats-Expected-Last-Sequence`). The stream accepts the message
 *    only if no other message was stored since. So if two writers publish at the same sequence, one of them is refused.
 * 2. ONLY ONE MESSAGE IS IN FLIGHT. With several in flight, a message from another writer would cause only the first of them to be refused
 *    (error 10071). The other writer's message takes the sequence of the refused message. The following messages would then pass the check
 *    again, and be stored although the refused message is missing before them. This was reproduced on nats-server 2.9 and 2.15, with one
 *    server and with three. Throughput comes from batching rows while a message is in flight, not from parallel messages.
 * 3. An acknowledgement is accepted only if it reports exactly the next sequence.
 * 4. An unknown outcome (a timeout or a broken connection) closes this writer, because the message may still be stored later, even after
 *    the next writer has published. The next writer reads where the history ends and publishes what is missing. Readers drop the duplicate
 *    rows (accept-event.ts).
 * 5. Any disconnect closes this writer, even without an error. A server that lost its newest messages may have reused the expected sequence
 *    for another writer's message, so the sequence check would pass by accident.
 * 6. A message above the server's size limit is sent in several parts under the same rules. Readers accept it only if all parts are
 *    present.
 *
 * `Nats-Expected-Last-Msg-Id` would also solve the problem of rule 2, but must never be sent: on nats-server 2.15.1, one refusal
 * permanently blocked a stream with three replicas. The assignment of clusters to watchers only distributes the work, and the guarantee
 * does not depend on it.
 */
export class EventWriter {
  readonly #bus: Bus;
  readonly #cluster: string;
  readonly #subject: string;
  readonly #stream: string;
  /** Distinguishes this writer's messages from all others, including those of earlier writers in the same process. */
  readonly #epoch = randomBytes(16).toString('hex');
  readonly #disconnectsAtOpen: number;
  readonly #partBytesMax: number;
  readonly #streamBytesMax: number;
  #lastSequence: number;
  #expected: Expectation | undefined;
  #closedBy: EtcdOpsError | undefined;
  #publishing = false;

  private constructor(bus: Bus, cluster: string, disconnects: number, tail: TailState) {
    this.#bus = bus;
    this.#cluster = cluster;
    this.#subject = eventsSubject(cluster);
    this.#stream = eventsStream(cluster);
    this.#disconnectsAtOpen = disconnects;
    this.#partBytesMax = bus.maxPayloadBytes - HEADER_BYTES_MAX;
    this.#streamBytesMax = tail.bytesMax > 0 ? tail.bytesMax : Infinity;
    this.#lastSequence = tail.lastSequence;
    this.#expected = tail.expected;
  }

  /**
   * Opens a writer that appends to the event stream. `last` in the result gives the etcd revision from which capturing resumes. If `last`
   * is absent, the caller must find that revision elsewhere: first in the upload position that is recorded in NATS, and then in the
   * backups. The caller must then publish a start event before any changes. See `TailState` for the fields `beginning` and `all`.
   */
  static async open(
    bus: Bus,
    cluster: string,
    options: { signal?: AbortSignal } = {},
  ): Promise<{ writer: EventWriter; last?: LastEvent; beginning?: Beginning; all?: StreamHeaders }> {
    await bus.whenConnected(options.signal);
    const { disconnects } = bus;
    const tail = await readTailState(bus, cluster, options);
    const writer = new EventWriter(bus, cluster, disconnects, tail);
    const { last, beginning, all } = tail;
    return {
      writer,
      ...(last === undefined ? {} : { last }),
      ...(beginning === undefined ? {} : { beginning }),
      ...(all === undefined ? {} : { all }),
    };
  }

  get epoch(): string {
    return this.#epoch;
  }

  get lastSequence(): number {
    return this.#lastSequence;
  }

  /** False when a new writer has to be opened. */
  get usable(): boolean {
    return this.#closedBy === undefined && this.#disconnectsAtOpen === this.#bus.disconnects;
  }

  /**
   * Durably appends a message to the stream, and resolves with the sequence of its last part. The rows are copied before the call returns.
   * The call waits while the stream is full. After any error except a programming error, the caller must open a new writer.
   * @throws EtcdOpsError BUS_FENCED: another writer wrote to the stream. BUS_UNREACHABLE: it is unknown whether the message was stored.
   * BUS_FAILED: the server refused the message. CANCELLED: the signal was aborted.
   */
  async publish(message: EventMessage, options: PublishOptions = {}): Promise<{ sequence: number }> {
    if (this.#publishing) throw new Error('EventWriter: the sequence check needs one message at a time');
    const payload = encodePayload(message);
    const parts = Math.max(1, Math.ceil(payload.length / this.#partBytesMax));
    if (parts > EVENT_PARTS_MAX) {
      throw new Error(`EventWriter: a message of ${payload.length} bytes needs too many parts`);
    }
    if (payload.length + parts * HEADER_BYTES_MAX > this.#streamBytesMax) throw this.#tooLargeError(payload.length);
    const headers = headersOf(message, this.#epoch, payload.length, parts);
    const next = this.#checkAccepted(headers);
    this.#publishing = true;
    try {
      for (let part = 1; part <= parts; part++) {
        const bytes = payload.subarray((part - 1) * this.#partBytesMax, part * this.#partBytesMax);
        await this.#publishPart({ ...headers, part }, bytes, options);
      }
    } catch (error) {
      this.#closedBy ??= toBusError(error, `Writing an event of ${this.#cluster}`);
      throw this.#closedBy;
    } finally {
      this.#publishing = false;
    }
    this.#expected = next;
    // Free the buffer. Every part was acknowledged, so the NATS client no longer needs it.
    freeBuffer(payload);
    return { sequence: this.#lastSequence };
  }

  /**
   * Waits until the stream has enough free space for a message of this size. The wait also ends when purging uploaded messages cannot free
   * any more space.
   */
  async awaitSpace(payloadBytes: number, { signal, onBlocked }: PublishOptions): Promise<void> {
    const startMs = performance.now();
    for (;;) {
      const { bytes, bytesMax, messages } = await streamFacts(this.#bus, this.#cluster);
      // `trimEvents` always keeps the last message, so a stream with one message cannot shrink.
      if (bytesMax <= 0 || messages <= 1 || bytes + payloadBytes + HEADER_BYTES_MAX <= bytesMax) return;
      onBlocked?.({ reason: 'maximum bytes exceeded', blockedMs: performance.now() - startMs, isPartlyStored: false });
      await systemClock.sleep(BLOCKED_PAUSE_MS_MAX, signal);
    }
  }

  /**
   * Sets the revision that readers of the stream expect next. Normally, the writer derives that revision from the last messages in the
   * stream. But if revisions are missing earlier in the stream, readers stop there and never reach the last messages (see `connectStream`).
   * Pass undefined if readers have no position yet.
   */
  writeFor(expected: Expectation | undefined): void {
    this.#expected = expected;
  }

  /** Closes the writer, so that further calls of `publish` fail. There are no resources to release. */
  close(): void {
    this.#closedBy ??= this.#mustReopenError('it was closed');
  }

  /** Checks that readers would accept this message, and returns their next position. If they would skip it, the writer has a bug. */
  #checkAccepted(headers: EventHeaders): Expectation {
    if (this.#expected === undefined && headers.kind !== 'start') {
      throw new Error('EventWriter: the first message of a stream is a start');
    }
    const verdict = acceptEvent(this.#expected, headers);
    if (verdict.verdict !== 'skip') return verdict.next;
    throw new Error(`EventWriter: readers would skip ${headers.first}..${headers.last} (${verdict.reason})`);
  }

  /** Publishes one part, and retries only while the stream is full. */
  async #publishPart(headers: EventHeaders, bytes: Buffer, options: PublishOptions): Promise<void> {
    const startMs = performance.now();
    for (let attempt = 0; ; attempt++) {
      if (options.signal?.aborted === true) throw cancelled(`Writing events of ${this.#cluster}`, options.signal);
      if (this.#closedBy !== undefined) throw this.#closedBy;
      if (this.#disconnectsAtOpen !== this.#bus.disconnects) {
        throw this.#mustReopenError('the connection to NATS was interrupted');
      }
      try {
        this.#lastSequence = await this.#send(headers, bytes);
        return;
      } catch (error) {
        if (isApiError(error, API_ERROR.wrongLastSequence)) {
          if (await this.#isStored(headers)) {
            this.#lastSequence++;
            return;
          }
          throw this.#fencedError(error);
        }
        // `storeFailed` without a disk error means a full stream. Every other error ends this writer.
        if (!isApiError(error, API_ERROR.storeFailed) || isDiskRefusal(error)) throw this.#toPublishError(error);
        // The stream is full, so the same message is retried until trimming frees space. The sequence check prevents duplicates.
        const blockedMs = performance.now() - startMs;
        options.onBlocked?.({ reason: apiErrorText(error), blockedMs, isPartlyStored: headers.part > 1 });
        await systemClock.sleep(
          backoffMs(attempt + 1, { firstMs: BLOCKED_PAUSE_MS, maxMs: BLOCKED_PAUSE_MS_MAX }),
          options.signal,
        );
      }
    }
  }

  async #send(headers: EventHeaders, bytes: Buffer): Promise<number> {
    const lastSequence = this.#lastSequence;
    const ack = await this.#orDisconnect(
      this.#bus.js.publish(this.#subject, bytes, {
        headers: encodeHeaders(headers),
        expect: { lastSequence },
        timeout: stretched(this.#bus.requestTimeoutMs),
      }),
    );
    if (ack.stream !== this.#stream || ack.seq !== lastSequence + 1) {
      throw this.#mustReopenError(
        `a message was stored at ${ack.stream}/${ack.seq} instead of ${this.#stream}/${lastSequence + 1}`,
      );
    }
    return ack.seq;
  }

  /** Rejects as soon as the connection breaks. A request in flight would otherwise wait for its timeout. */
  async #orDisconnect<T>(request: Promise<T>): Promise<T> {
    const { promise: broken, reject } = Promise.withResolvers<never>();
    const unsubscribe = this.#bus.onStatus((status) => {
      if (status.type === 'disconnected' || status.type === 'closed') {
        reject(this.#mustReopenError('the connection broke'));
      }
    });
    broken.catch(() => {});
    try {
      return await Promise.race([request, broken]);
    } finally {
      unsubscribe();
      // Prevent an unhandled rejection, because the request may still reject after the disconnect has won the race.
      request.catch(() => {});
    }
  }

  /**
   * Checks whether an earlier attempt has already stored this message part. It is called when NATS refuses the part because the stream's
   * last sequence is not the expected one.
   */
  async #isStored(headers: EventHeaders): Promise<boolean> {
    const sequence = this.#lastSequence + 1;
    const [stored, facts] = await Promise.all([
      messageAtLeader(this.#bus, this.#cluster, sequence),
      streamFacts(this.#bus, this.#cluster),
    ]);
    // The part must also be the newest message. Otherwise another writer has published after it.
    if (stored === undefined || facts.lastSequence !== sequence) return false;
    try {
      const storedHeaders = decodeHeaders(stored.headers);
      return (
        storedHeaders.epoch === this.#epoch &&
        storedHeaders.first === headers.first &&
        storedHeaders.last === headers.last &&
        storedHeaders.part === headers.part &&
        storedHeaders.kind === headers.kind
      );
    } catch {
      return false;
    }
  }

  #toPublishError(error: unknown): EtcdOpsError {
    if (error instanceof EtcdOpsError) return error;
    if (isDefiniteRefusal(error)) return toBusError(error, `Writing an event of ${this.#cluster}`);
    return this.#mustReopenError(error instanceof Error ? error.message : String(error), error);
  }

  /**
   * Builds the error for a message that is larger than the whole stream may be. Without this error, the writer would wait forever for free
   * space. The first parts of the message would fill the stream, and the parts of an unfinished message are never purged.
   */
  #tooLargeError(bytes: number): EtcdOpsError {
    return new EtcdOpsError('BUS_FAILED', {
      message: `A message of ${bytes} bytes does not fit into the NATS stream ${this.#stream}, which is limited to ${this.#streamBytesMax} bytes`,
      remedy: {
        en: "Set the cluster's eventBytesMax to more than the total size of the changes in its largest revision.",
        zh: '请把该集群的 eventBytesMax 调到大于其最大 revision 的大小。',
      },
    });
  }

  #fencedError(cause: unknown): EtcdOpsError {
    return new EtcdOpsError('BUS_FENCED', {
      message: `Another process wrote to the NATS stream ${this.#stream} after sequence ${this.#lastSequence}`,
      cause,
    });
  }

  #mustReopenError(what: string, cause?: unknown): EtcdOpsError {
    return new EtcdOpsError('BUS_UNREACHABLE', {
      message: `Writing to the NATS stream ${this.#stream} must be restarted: ${what}`,
      ...(cause === undefined ? {} : { cause }),
    });
  }
}
