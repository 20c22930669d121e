import { systemClock } from '@etcd-ops/core';
import { AckPolicy, nanos, nuid, ReplayPolicy, type ConsumerConfig } from 'nats';
import { cancelled, isDefiniteRefusal, toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';

const TRIES_MAX = 7;
/**
 * How many of the first attempts to create a consumer use a short timeout. Waiting longer would not help: a running server answers within
 * milliseconds, and a dead server never answers.
 */
const QUICK_TRIES = 3;
const PAUSE_MS = 100;

export interface ReadingConsumerOptions {
  stream: string;
  /** Describes the reader, for use in error messages. */
  what: string;
  /** The consumer's subject filter. The NATS permissions name this exact filter. */
  filter: string;
  /** Where delivery starts. */
  start: Pick<ConsumerConfig, 'deliver_policy'> & Partial<ConsumerConfig>;
  /** The server removes the consumer after this time without a request. */
  idleMs: number;
  headersOnly?: boolean;
  signal?: AbortSignal | undefined;
}

/**
 * Creates an in-memory consumer for one reader, and returns its name. For a stream with three replicas, NATS places the consumer on one of
 * the three nodes. If the chosen node is down, no answer arrives. In measurements with one node down, that happened in a third of all
 * attempts. The creation is therefore retried. Each attempt uses a new name, because NATS would place a consumer with the same name on the
 * same node.
 * @throws EtcdOpsError BUS_*, CANCELLED
 */
export async function createReadingConsumer(bus: Bus, options: ReadingConsumerOptions): Promise<string> {
  const { stream, what, filter, start, idleMs, headersOnly = false, signal } = options;
  for (let attempt = 1; ; attempt++) {
    const name = nuid.next();
    try {
      const jsm = await (attempt <= QUICK_TRIES ? bus.quickJsm() : bus.jsm());
      await jsm.consumers.add(stream, {
        ...start,
        // Give the consumer a name. NATS permissions can restrict the subject filter only for named consumers.
        name,
        filter_subject: filter,
        ack_policy: AckPolicy.None,
        replay_policy: ReplayPolicy.Instant,
        max_deliver: 1,
        mem_storage: true,
        num_replicas: 1,
        inactive_threshold: nanos(idleMs),
        ...(headersOnly ? { headers_only: true } : {}),
      });
      return name;
    } catch (error) {
      if (signal?.aborted === true) throw cancelled(what, signal);
      if (isDefiniteRefusal(error) || attempt >= TRIES_MAX) throw toBusError(error, what);
      // Delete the consumer, because the server may have created it despite the error.
      deleteReadingConsumer(bus, stream, name);
      await systemClock.sleep(attempt * PAUSE_MS, signal);
    }
  }
}

/**
 * Requests the deletion of a consumer, and does not wait for the reply. If the request fails, the server removes the consumer once it has
 * been idle.
 */
export function deleteReadingConsumer(bus: Bus, stream: string, name: string): void {
  if (!bus.connected) return;
  bus.jsm().then(
    (jsm) => jsm.consumers.delete(stream, name).catch(() => false),
    () => false,
  );
}
