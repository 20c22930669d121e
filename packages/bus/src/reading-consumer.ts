import { systemClock } from '@etcd-ops/core';
import { AckPolicy, nanos, nuid, ReplayPolicy, type ConsumerConfig } from 'nats';
import { cancelled, isDefiniteRefusal, toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';

const TRIES_MAX = 7;
/** Number of initial attempts that use a short timeout. A running server answers within milliseconds, and a dead server never answers. */
const QUICK_TRIES = 3;
const PAUSE_MS = 100;

export interface ReadingConsumerOptions {
  stream: string;
  /** Names the reader in errors. */
  what: string;
  /** The consumer's subject filter. The NATS permissions refer to this filter. */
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
        // NATS permissions can restrict the filter only if the consumer has a name.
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

/** Deletes the consumer without waiting; the server removes a leftover one after its idle time. */
export function deleteReadingConsumer(bus: Bus, stream: string, name: string): void {
  if (!bus.connected) return;
  bus.jsm().then(
    (jsm) => jsm.consumers.delete(stream, name).catch(() => false),
    () => false,
  );
}
