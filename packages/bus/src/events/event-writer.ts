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

/** Bytes reserved for headers beside a part's payload, below the server's max_payload. */
const HEADER_BYTES_MAX = 4 * 1024;
const BLOCKED_PAUSE_MS = 100;
const BLOCKED_PAUSE_MS_MAX = 2_000;

export interface Blocked {
  /** The server's error text: `maximum bytes exceeded`. */
  reason: string;
  /** Time since this message was first refused. */
  blockedMs: number;
  /** True if the stream already has the first parts of the message. They cannot be trimmed before a whole message follows. */
  isPartlyStored: boolean;
}

export interface PublishOptions {
  signal?: AbortSignal;
  /** Called each time the full stream refuses the message, so that the caller can pause the watch. */
  onBlocked?: (blocked: Blocked) => void;
}

/**
 * The only way to write to a cluster's event stream. Its sequence check keeps the messages of two writers from mixing.
 *
 * Claim: however many writers run at the same time, the messages that readers accept form one contiguous history, and every message whose
 * `publish` resolved is part of it.
 *
 * 1. Every message carries the last sequence that this writer knows (`Nats-Expected-Last-Sequence`). The stream accepts it only if no
 *    other message was stored since: of two writers at the same sequence, one is refused.
 * 2. ONE MESSAGE IS IN FLIGHT. With several in flight, a foreign message would cause only the first of them to be refused (10071). The
 *    foreign message then occupies the sequence that the refused one would have had, so the expectations of the following messages match
 *    again, and they are stored behind the hole. Reproduced on 2.9 and 2.15, with one server and with three. Throughput comes from
 *    gathering rows in the meantime, not from parallel messages.
 * 3. An acknowledgement counts only if it names the very next sequence.
 * 4. An unknown outcome (timeout, broken connection) ends this writer, because the message may still be stored later, even after a
 *    successor wrote. The new writer reads where the history ends and repeats what is missing; readers cut off the overlap
 *    (accept-event.ts).
 * 5. Any disconnect ends this writer, even without an error: a server that lost its tail may have given the expected sequence to a foreign
 *    message, and the expectation would match by accident.
 * 6. A message above the server's size limit is sent in several parts under the same rules; readers count complete groups only.
 *
 * `Nats-Expected-Last-Msg-Id` would close point 2 as well, but must never be sent: one refusal wedged a stream of three replicas for good
 * (nats-server 2.15.1). Cluster ownership (KV) only distributes the work and plays no part in this proof.
 */
export class EventWriter {
  readonly #bus: Bus;
  readonly #cluster: string;
  readonly #subject: string;
  readonly #stream: string;
  /** Distinguishes this writer's messages from all others, including those of earlier writers in the same process. */
  readonly #epoch = randomBytes(16).toString('hex');
  readonly #disconnects: number;
  readonly #partBytesMax: number;
  readonly #streamBytesMax: number;
  #lastSequence: number;
  #expected: Expectation | undefined;
  #ended: EtcdOpsError | undefined;
  #publishing = false;

  private constructor(bus: Bus, cluster: string, disconnects: number, tail: TailState) {
    this.#bus = bus;
    this.#cluster = cluster;
    this.#subject = eventsSubject(cluster);
    this.#stream = eventsStream(cluster);
    this.#disconnects = disconnects;
    this.#partBytesMax = bus.maxPayloadBytes - HEADER_BYTES_MAX;
    this.#streamBytesMax = tail.bytesMax > 0 ? tail.bytesMax : Infinity;
    this.#lastSequence = tail.lastSequence;
    this.#expected = tail.expected;
  }

  /**
   * Finds the end of the history in the stream. `last` gives the revision to resume from; without it, the caller reads the recorded
   * position, then the repository, and writes a `start` first. `beginning`, `all`: see TailState.
   * @throws EtcdOpsError BUS_UNREACHABLE or BUS_FAILED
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
    return this.#ended === undefined && this.#disconnects === this.#bus.disconnects;
  }

  /**
   * Stores a message durably after the last one; resolves with the sequence of its last part. The rows are copied before it returns. Waits
   * while the stream is full. After any error except a programming error, open a new writer.
   * @throws EtcdOpsError BUS_FENCED: another writer wrote to the stream. BUS_UNREACHABLE: unknown whether the message was stored.
   * BUS_FAILED: the server refused it. CANCELLED: the signal was aborted.
   */
  async publish(message: EventMessage, options: PublishOptions = {}): Promise<{ sequence: number }> {
    if (this.#publishing) throw new Error('EventWriter: the sequence check needs one message at a time');
    const payload = encodePayload(message);
    const parts = Math.max(1, Math.ceil(payload.length / this.#partBytesMax));
    if (parts > EVENT_PARTS_MAX) throw new Error(`EventWriter: a message of ${payload.length} bytes`);
    if (payload.length + parts * HEADER_BYTES_MAX > this.#streamBytesMax) throw this.#tooLarge(payload.length);
    const headers = headersOf(message, this.#epoch, payload.length, parts);
    const next = this.#next(headers);
    this.#publishing = true;
    try {
      for (let part = 1; part <= parts; part++) {
        const bytes = payload.subarray((part - 1) * this.#partBytesMax, part * this.#partBytesMax);
        await this.#publishPart({ ...headers, part }, bytes, options);
      }
    } catch (error) {
      this.#ended ??= toBusError(error, `Writing an event of ${this.#cluster}`);
      throw this.#ended;
    } finally {
      this.#publishing = false;
    }
    this.#expected = next;
    // Every part was acknowledged, so the client no longer sends from this buffer.
    freeBuffer(payload);
    return { sequence: this.#lastSequence };
  }

  /**
   * Resolves when the stream has room for a message of this size, or has been emptied as far as a trim can.
   * @throws EtcdOpsError of the bus, CANCELLED
   */
  async awaitRoom(payloadBytes: number, { signal, onBlocked }: PublishOptions): Promise<void> {
    const begun = performance.now();
    for (;;) {
      const { bytes, bytesMax, messages } = await streamFacts(this.#bus, this.#cluster);
      if (bytesMax <= 0 || messages <= 1 || bytes + payloadBytes + HEADER_BYTES_MAX <= bytesMax) return;
      onBlocked?.({ reason: 'maximum bytes exceeded', blockedMs: performance.now() - begun, isPartlyStored: false });
      await systemClock.sleep(BLOCKED_PAUSE_MS_MAX, signal);
    }
  }

  /**
   * Sets the position from which readers continue, instead of the one derived from the end of the stream. Needed when the messages there
   * lie behind a hole and never count (see `connectStream`). undefined: readers know nothing yet.
   */
  writeFor(expected: Expectation | undefined): void {
    this.#expected = expected;
  }

  /** Ends the writer; further calls of `publish` fail. It holds no resources. */
  close(): void {
    this.#ended ??= this.#unknown('it was closed');
  }

  /** Applies the readers' rule to this message: if they would not accept it, the writer has a bug. */
  #next(headers: EventHeaders): Expectation {
    if (this.#expected === undefined && headers.kind !== 'start') {
      throw new Error('EventWriter: the first message of a stream is a start');
    }
    const verdict = acceptEvent(this.#expected, headers);
    if (verdict.verdict !== 'skip') return verdict.next;
    throw new Error(`EventWriter: readers would skip ${headers.first}..${headers.last} (${verdict.reason})`);
  }

  async #publishPart(headers: EventHeaders, bytes: Buffer, options: PublishOptions): Promise<void> {
    const begun = performance.now();
    for (let attempt = 0; ; attempt++) {
      if (options.signal?.aborted === true) throw cancelled(`Writing events of ${this.#cluster}`, options.signal);
      if (this.#ended !== undefined) throw this.#ended;
      if (this.#disconnects !== this.#bus.disconnects) throw this.#unknown('the connection broke since it was opened');
      try {
        this.#lastSequence = await this.#send(headers, bytes);
        return;
      } catch (error) {
        if (isApiError(error, API_ERROR.wrongLastSequence)) {
          if (await this.#isStored(headers)) {
            this.#lastSequence++;
            return;
          }
          throw this.#fenced(error);
        }
        if (!isApiError(error, API_ERROR.storeFailed) || isDiskRefusal(error)) throw this.#outcome(error);
        // The stream is full: retry the same message until a trim makes room. The expected sequence prevents duplicates.
        const blockedMs = performance.now() - begun;
        options.onBlocked?.({ reason: apiErrorText(error), blockedMs, isPartlyStored: headers.part > 1 });
        await systemClock.sleep(
          backoffMs(attempt + 1, { firstMs: BLOCKED_PAUSE_MS, maxMs: BLOCKED_PAUSE_MS_MAX }),
          options.signal,
        );
      }
    }
  }

  async #send(headers: EventHeaders, bytes: Buffer): Promise<number> {
    const expected = this.#lastSequence;
    const ack = await this.#orDisconnect(
      this.#bus.js.publish(this.#subject, bytes, {
        headers: encodeHeaders(headers),
        expect: { lastSequence: expected },
        timeout: stretched(this.#bus.requestTimeoutMs),
      }),
    );
    if (ack.stream !== this.#stream || ack.seq !== expected + 1) {
      throw this.#unknown(`it was stored at ${ack.stream}/${ack.seq} instead of ${this.#stream}/${expected + 1}`);
    }
    return ack.seq;
  }

  /** A request in flight when the connection breaks would only time out; this rejects at once. */
  async #orDisconnect<T>(request: Promise<T>): Promise<T> {
    const { promise: broken, reject } = Promise.withResolvers<never>();
    const stop = this.#bus.onStatus((status) => {
      if (status.type === 'disconnected' || status.type === 'closed') reject(this.#unknown('the connection broke'));
    });
    broken.catch(() => {});
    try {
      return await Promise.race([request, broken]);
    } finally {
      stop();
      // The promise that lost the race may still reject.
      request.catch(() => {});
    }
  }

  /**
   * After a refusal because of the sequence: checks whether the message at that sequence is this very part, stored by an earlier attempt.
   */
  async #isStored(headers: EventHeaders): Promise<boolean> {
    const sequence = this.#lastSequence + 1;
    const [stored, facts] = await Promise.all([
      messageAtLeader(this.#bus, this.#cluster, sequence),
      streamFacts(this.#bus, this.#cluster),
    ]);
    if (stored === undefined || facts.lastSequence !== sequence) return false;
    try {
      const found = decodeHeaders(stored.headers);
      return (
        found.epoch === this.#epoch &&
        found.first === headers.first &&
        found.last === headers.last &&
        found.part === headers.part &&
        found.kind === headers.kind
      );
    } catch {
      return false;
    }
  }

  #outcome(error: unknown): EtcdOpsError {
    if (error instanceof EtcdOpsError) return error;
    if (isDefiniteRefusal(error)) return toBusError(error, `Writing an event of ${this.#cluster}`);
    return this.#unknown(error instanceof Error ? error.message : String(error), error);
  }

  /**
   * Builds the error for a message that exceeds the stream's limit. The server would report a full stream for ever, because half a message
   * cannot be trimmed.
   */
  #tooLarge(bytes: number): EtcdOpsError {
    return new EtcdOpsError('BUS_FAILED', {
      message: `A message of ${bytes} bytes does not fit into ${this.#stream} with its limit of ${this.#streamBytesMax}`,
      remedy: {
        en: 'Raise eventBytesMax of the cluster above the size of its largest revision.',
        zh: '请把该集群的 eventBytesMax 调到大于其最大 revision 的大小。',
      },
    });
  }

  #fenced(cause: unknown): EtcdOpsError {
    return new EtcdOpsError('BUS_FENCED', {
      message: `Another writer wrote after sequence ${this.#lastSequence} of ${this.#stream}`,
      cause,
    });
  }

  #unknown(what: string, cause?: unknown): EtcdOpsError {
    return new EtcdOpsError('BUS_UNREACHABLE', {
      message: `The writer of ${this.#stream} must be reopened: ${what}`,
      ...(cause === undefined ? {} : { cause }),
    });
  }
}
