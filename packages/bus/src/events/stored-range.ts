import { DeliverPolicy, type Msg } from 'nats';
import { asBuffer } from '@etcd-ops/core';
import { cancelled, toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { eventsStream, eventsSubject } from '../names.ts';
import { pull } from '../pull-request.ts';
import { createReadingConsumer, deleteReadingConsumer } from '../reading-consumer.ts';
import type { Skipped } from './part-joiner.ts';
import { firstSequenceFrom, messageAtLeader, messageAtReplica, type StoredEvent } from './stored-message.ts';
import { streamFacts, type StreamFacts } from './stream-facts.ts';

/** Up to this many messages, fetching each message with its own request is faster than creating a consumer. */
const DIRECT_MESSAGES_MAX = 16;
const DIRECT_IN_FLIGHT = 16;
/**
 * In a stream up to this size, message headers are read with one request per message. Each request also returns the message's payload, so
 * this method would be wasteful for a larger stream.
 */
const DIRECT_HEADERS_STREAM_BYTES_MAX = 128 * 1024;
/**
 * The maximum bytes of one pull request. A single message always fits within this limit. A whole batch is held in memory, and takes twice
 * its size while it arrives.
 */
const BATCH_BYTES = 2 * 1024 * 1024;
/** Maximum overhead that the server counts for a message in addition to its payload, in bytes. */
const ENVELOPE_BYTES_MAX = 64 * 1024;
const BATCH_MESSAGES_MAX = 512;
const CONSUMER_IDLE_MS = 60_000;
/** Reading fails after this many consecutive new consumers have delivered nothing. */
const FRUITLESS_CONSUMERS_MAX = 10;

export interface RangeOptions {
  /** Stream sequences, both inclusive. */
  from: number;
  to: number;
  signal?: AbortSignal;
  /** The state of the stream, if the caller has just read it. Otherwise it is requested from NATS. */
  facts?: StreamFacts;
  /** Read headers without payloads. */
  headersOnly?: boolean;
}

/** Yields the stored messages between two sequences, in order. A message that is not in the stream any more is yielded as `missing`. */
export async function* storedMessages(
  bus: Bus,
  cluster: string,
  options: RangeOptions,
): AsyncGenerator<StoredEvent | Skipped> {
  const facts = options.facts ?? (await streamFacts(bus, cluster));
  const to = Math.min(options.to, facts.lastSequence);
  const from = Math.max(options.from, facts.firstSequence);
  if (from > options.from && options.from <= to) yield missing(options.from, Math.min(from - 1, to));
  // A stream that has never had a message reports the sequence 0, which NATS refuses to read.
  if (from > to || to === 0) return;
  const skipsPayloads = options.headersOnly === true && facts.bytes > DIRECT_HEADERS_STREAM_BYTES_MAX;
  if (to - from < DIRECT_MESSAGES_MAX && !skipsPayloads) {
    yield* messagesOneByOne(bus, cluster, { ...options, from, to });
    return;
  }
  yield* messagesByConsumer(bus, cluster, { ...options, from, to });
}

async function* messagesOneByOne(
  bus: Bus,
  cluster: string,
  range: RangeOptions,
): AsyncGenerator<StoredEvent | Skipped> {
  const inFlight: Promise<StoredEvent | undefined>[] = [];
  let nextToRequest = range.from;
  try {
    for (let sequence = range.from; sequence <= range.to; sequence++) {
      if (range.signal?.aborted === true) throw cancelled('Reading events', range.signal);
      while (nextToRequest <= range.to && inFlight.length < DIRECT_IN_FLIGHT) {
        inFlight.push(messageAt(bus, cluster, nextToRequest++));
      }
      yield (await inFlight.shift()!) ?? missing(sequence, sequence);
    }
  } finally {
    // These promises are no longer awaited, and an unhandled rejection would end the process.
    for (const promise of inFlight) promise.catch(() => {});
  }
}

async function messageAt(bus: Bus, cluster: string, sequence: number): Promise<StoredEvent | undefined> {
  // Try any replica first, and fall back to the leader. Only the leader can confirm that a message is gone, because a replica may lag, and
  // old streams may not allow direct gets.
  const stored = await messageAtReplica(bus, cluster, sequence).catch(() => undefined);
  return stored ?? messageAtLeader(bus, cluster, sequence);
}

async function* messagesByConsumer(
  bus: Bus,
  cluster: string,
  range: RangeOptions,
): AsyncGenerator<StoredEvent | Skipped> {
  let next = range.from;
  for (let fruitless = 0; next <= range.to; fruitless++) {
    if (fruitless > FRUITLESS_CONSUMERS_MAX) {
      throw toBusError(
        new Error(`NATS delivered no message at sequence ${next} after ${fruitless} tries`),
        `Reading the events of ${cluster}`,
      );
    }
    await bus.whenConnected(range.signal);
    for await (const stored of consume(bus, cluster, { ...range, from: next })) {
      const firstStored = stored.sequence > next ? await firstSequenceFrom(bus, cluster, next) : next;
      // A message was lost in transit, so reading resumes at that message with a new consumer.
      if (firstStored !== undefined && firstStored < stored.sequence) break;
      if (stored.sequence > next) yield missing(next, stored.sequence - 1);
      yield stored;
      next = stored.sequence + 1;
      fruitless = 0;
    }
    if (next > range.to) return;
    // The consumer ended early: it is on a lagging replica, the connection broke, or the stream holds no more messages.
    const nextStored = await firstSequenceFrom(bus, cluster, next);
    if (nextStored === next) continue;
    const end = Math.min((nextStored ?? range.to + 1) - 1, range.to);
    yield missing(next, end);
    next = end + 1;
  }
}

/** Yields the messages of one consumer in order, starting at `from`, until there are no more or a pull request is lost. */
async function* consume(bus: Bus, cluster: string, range: RangeOptions): AsyncGenerator<StoredEvent> {
  const stream = eventsStream(cluster);
  const signal = range.signal === undefined ? {} : { signal: range.signal };
  const bytesMax = Math.max(BATCH_BYTES, bus.maxPayloadBytes + ENVELOPE_BYTES_MAX);
  const consumer = await createConsumer(bus, cluster, range);
  try {
    for (let remaining = range.to - range.from + 1; remaining > 0;) {
      const batch = Math.min(BATCH_MESSAGES_MAX, remaining);
      const { messages, end } = await pull(bus, { stream, consumer, batch, bytesMax, expiresMs: 0, ...signal });
      const isFruitless = messages.length === 0;
      // Drops each message from the batch as it is yielded, to free its memory.
      for (let message = messages.shift(); message !== undefined; message = messages.shift()) {
        const sequence = sequenceOf(message);
        if (sequence > range.to) return;
        yield {
          sequence,
          headers: message.headers,
          ...(range.headersOnly === true ? {} : { payload: asBuffer(message.data) }),
        };
        remaining = range.to - sequence;
      }
      if (end === 'cancelled') throw cancelled('Reading events', range.signal);
      if (end !== 'full' || isFruitless) return;
    }
  } finally {
    deleteReadingConsumer(bus, stream, consumer);
  }
}

function createConsumer(bus: Bus, cluster: string, range: RangeOptions): Promise<string> {
  return createReadingConsumer(bus, {
    stream: eventsStream(cluster),
    what: `Reading the events of ${cluster}`,
    filter: eventsSubject(cluster),
    start: { deliver_policy: DeliverPolicy.StartSequence, opt_start_seq: range.from },
    idleMs: CONSUMER_IDLE_MS,
    headersOnly: range.headersOnly === true,
    signal: range.signal,
  });
}

/** Reads the sequence from `$JS.ACK.<stream>.<consumer>.<delivered>.<stream sequence>...`, or the longer form with domain and account. */
function sequenceOf(message: Msg): number {
  const tokens = (message.reply ?? '').split('.');
  return Number(tokens[tokens.length === 9 ? 5 : 7]);
}

function missing(firstSequence: number, lastSequence: number): Skipped {
  return { reason: 'missing', firstSequence, lastSequence };
}
