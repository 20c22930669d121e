import { AckPolicy, DeliverPolicy, nanos, ReplayPolicy } from 'nats';
import { API_ERROR, isApiError, toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { pull } from '../pull-request.ts';
import { TaskDelivery } from './task-delivery.ts';

export interface ReaderOptions {
  stream: string;
  /** Subject filter for the messages of `stream`. */
  filter: string;
  durable: string;
  /** Messages that are not acknowledged within this time are redelivered. */
  ackWaitMs: number;
}

/** Messages from a durable consumer that several processes share. Each goes to one process, and is redelivered until acknowledged. */
export interface Batch {
  lines: { subject: string; sequence: number; text: string }[];
  /** Acknowledges all messages. If an acknowledgement is lost, the message is redelivered. */
  settle(): Promise<void>;
  /** Hands all messages back for immediate redelivery. */
  giveBack(): void;
  /** Returns some of the messages as a batch of their own. */
  filter(isWanted: (sequence: number) => boolean): Batch;
}

/** Creates the durable consumer if it is missing. A new consumer receives only new messages. */
export async function ensureReader(bus: Bus, options: ReaderOptions): Promise<void> {
  const { stream, filter, durable, ackWaitMs } = options;
  const jsm = await bus.jsm();
  try {
    await jsm.consumers.add(stream, {
      durable_name: durable,
      filter_subject: filter,
      ack_policy: AckPolicy.Explicit,
      ack_wait: nanos(ackWaitMs),
      deliver_policy: DeliverPolicy.New,
      replay_policy: ReplayPolicy.Instant,
      max_deliver: -1,
    });
  } catch (error) {
    // Another version of etcd-ops has already created the consumer, with different limits. The existing consumer can be used as it is.
    if (isApiError(error, API_ERROR.consumerExists)) return;
    throw toBusError(error, `Preparing the consumer ${durable} of ${stream}`);
  }
}

/**
 * Returns the next messages as soon as there is at least one, or none after `waitMs`.
 * @throws EtcdOpsError BUS_FAILED when the consumer is gone or the connection broke. Never CANCELLED: after an abort the batch is empty.
 */
export async function readBatch(
  bus: Bus,
  options: ReaderOptions & { linesMax: number; waitMs: number; signal: AbortSignal },
): Promise<Batch> {
  const { stream, durable: consumer, linesMax, waitMs, signal } = options;
  // Wait for one message, and then fetch any others that are ready. A pull for a whole batch would wait until the batch is full.
  const first = await pull(bus, { stream, consumer, batch: 1, expiresMs: waitMs, signal });
  const rest =
    first.messages.length === 0 || linesMax === 1
      ? undefined
      : await pull(bus, { stream, consumer, batch: linesMax - 1, expiresMs: 0 });
  const deliveries = [...first.messages, ...(rest?.messages ?? [])].map((message) => new TaskDelivery(bus, message));
  if (deliveries.length === 0 && (first.end === 'gone' || first.end === 'lost')) {
    throw toBusError(new Error(`The pull ended: ${first.end}`), `Reading from ${consumer} of ${stream}`);
  }
  return toBatch(deliveries);
}

function toBatch(deliveries: readonly TaskDelivery[]): Batch {
  return {
    filter: (isWanted) => toBatch(deliveries.filter(({ sequence }) => isWanted(sequence))),
    lines: deliveries.map(({ subject, sequence, text }) => ({ subject, sequence, text })),
    async settle() {
      await Promise.all(deliveries.map((delivery) => delivery.ack()));
    },
    giveBack() {
      for (const delivery of deliveries) delivery.nak(0);
    },
  };
}
