import { isEtcdOpsError, systemClock } from '@etcd-ops/core';
import { DeliverPolicy, type Msg, type MsgHdrs } from 'nats';
import { isDefiniteRefusal, toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import { pull } from './pull-request.ts';
import { createReadingConsumer, deleteReadingConsumer } from './reading-consumer.ts';

export interface FollowOptions {
  stream: string;
  /** A subject filter that matches every subject of the stream. The NATS permissions name this exact filter. */
  filter: string;
  /** First sequence to read; default: the oldest message. */
  from?: number;
  signal: AbortSignal;
}

export interface FollowedMessage {
  sequence: number;
  headers: MsgHdrs | undefined;
  data: Uint8Array;
  /** Number of later messages in the stream when this message was delivered. */
  pending: number;
}

/** Duration of one pull request. If the consumer's server dies, that is detected after this time plus the grace period of `pull`. */
const PULL_MS = 5_000;
const BATCH_MESSAGES_MAX = 256;
const CONSUMER_IDLE_MS = 60_000;
const CREATE_TRIES_MAX = 10;
const CREATE_PAUSE_MS = 500;

/**
 * Yields the existing messages of a stream in order, then new messages as they arrive, until the signal is aborted. It replaces the NATS
 * client's ordered consumer, which exists only in the memory of one server. When that server dies, the client does not always recreate the
 * ordered consumer, and no further messages arrive.
 * @throws EtcdOpsError BUS_FAILED if the stream was deleted or ends before the last message read; BUS_* if no consumer can be created.
 */
export async function* followStream(bus: Bus, options: FollowOptions): AsyncGenerator<FollowedMessage> {
  const { stream, signal } = options;
  let nextSequence = options.from ?? 1;
  // A lost consumer is replaced by a new one, which starts after the last yielded message.
  while (!signal.aborted) {
    const consumer = await createConsumer(bus, options, nextSequence);
    if (consumer === undefined) return;
    try {
      for await (const message of consume(bus, options, consumer)) {
        yield message;
        nextSequence = message.sequence + 1;
      }
    } finally {
      deleteReadingConsumer(bus, stream, consumer);
    }
  }
}

/** Yields the messages of one consumer; ends when the consumer or one of its messages is lost. */
async function* consume(
  bus: Bus,
  { stream, signal }: FollowOptions,
  consumer: string,
): AsyncGenerator<FollowedMessage> {
  let lastDelivery = 0;
  for (let isCaughtUp = false; ;) {
    // Existing messages are pulled in batches, and new ones singly, because a pull for a batch would wait until the batch is full.
    const limits = isCaughtUp ? { batch: 1, expiresMs: PULL_MS } : { batch: BATCH_MESSAGES_MAX, expiresMs: 0 };
    const { messages, end } = await pull(bus, { stream, consumer, ...limits, signal });
    for (const message of messages) {
      const metadata = parseReplySubject(message);
      // Deliveries are numbered without gaps, so a jump means that a message was lost on the way.
      if (metadata.delivery !== lastDelivery + 1) return;
      lastDelivery = metadata.delivery;
      yield { sequence: metadata.sequence, headers: message.headers, data: message.data, pending: metadata.pending };
    }
    // Any other end means that the consumer or the connection is lost, or that the signal was aborted.
    if (end !== 'full' && end !== 'empty') return;
    isCaughtUp = messages.length === 0;
  }
}

/** Returns undefined when the signal was aborted. */
async function createConsumer(bus: Bus, options: FollowOptions, from: number): Promise<string | undefined> {
  const { stream, filter, signal } = options;
  const jsm = await bus.jsm();
  for (let attempt = 1; !signal.aborted; attempt++) {
    try {
      await bus.whenConnected(signal);
      const { last_seq: last } = (await jsm.streams.info(stream)).state;
      if (last < from - 1) {
        throw new Error(`the stream ends at sequence ${last}, but had already been read up to ${from - 1}`);
      }
      return await createReadingConsumer(bus, {
        stream,
        what: `Following ${stream}`,
        filter,
        idleMs: CONSUMER_IDLE_MS,
        signal,
        start: { deliver_policy: DeliverPolicy.StartSequence, opt_start_seq: from },
      });
    } catch (error) {
      if (signal.aborted) return undefined;
      const isFinal = isDefiniteRefusal(error) || isEtcdOpsError(error, 'BUS_FAILED');
      if (isFinal || attempt >= CREATE_TRIES_MAX) throw toBusError(error, `Following ${stream}`);
      await systemClock.sleep(CREATE_PAUSE_MS, signal).catch(() => undefined);
    }
  }
  return undefined;
}

/** Parses `$JS.ACK.<stream>.<consumer>.<tries>.<sequence>.<delivery>.<time>.<pending>`, or the longer form with domain and account. */
function parseReplySubject(message: Msg): { sequence: number; delivery: number; pending: number } {
  const tokens = (message.reply ?? '').split('.');
  const sequenceIndex = tokens.length === 9 ? 5 : 7;
  return {
    sequence: Number(tokens[sequenceIndex]),
    delivery: Number(tokens[sequenceIndex + 1]),
    pending: Number(tokens[sequenceIndex + 3]),
  };
}
