import type { Msg } from 'nats';
import { nanos } from 'nats';
import { ResponseTimer } from '@etcd-ops/core';
import { toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';

export interface PullOptions {
  stream: string;
  consumer: string;
  batch: number;
  /** Maximum bytes, including subjects and headers. A single message above this limit is never delivered. */
  bytesMax?: number;
  /** How long the server keeps the request open. With 0, it answers immediately with the messages that it has. */
  expiresMs: number;
  signal?: AbortSignal;
}

export interface Pulled {
  messages: Msg[];
  /**
   * Why the pull ended:
   * - `full`: `batch` or `bytesMax` was reached.
   * - `empty`: the server has no more messages at present.
   * - `gone`: the consumer does not exist or was deleted.
   * - `lost`: the connection broke, or the server did not answer.
   * - `cancelled`: the signal was aborted.
   */
  end: 'full' | 'empty' | 'gone' | 'lost' | 'cancelled';
}

/**
 * The grace period after a pull request expires. The server normally answers an expired request, so the request counts as lost if no answer
 * arrives within this time.
 */
const SILENCE_MS = 2_000;
/**
 * The heartbeat interval of a long pull request in a NATS cluster. A node that hangs or is losing leadership never answers, so the request
 * counts as lost after two missed heartbeats. nats-server requires that two heartbeats fit into the request's lifetime
 * (server/consumer.go).
 */
const HEARTBEAT_MS = 2_000;
const LONG_PULL_MS = 10_000;
const HEARTBEAT_STATUS = 100;

/**
 * Sends one pull request with its own subscription. The NATS client's consumer API is not used, because it hides why a pull ended, and
 * drops messages that arrive while it is stopping. This function returns every message that the server sent, even after an abort. The
 * caller MUST acknowledge or hand back each message.
 */
export async function pull(bus: Bus, options: PullOptions): Promise<Pulled> {
  const { signal, batch, bytesMax, expiresMs } = options;
  const messages: Msg[] = [];
  if (signal?.aborted === true) return { messages, end: 'cancelled' };
  const { promise: ended, resolve: endWith } = Promise.withResolvers<Pulled['end']>();
  const inbox = bus.createInbox();
  const subscription = bus.nc.subscribe(inbox, {
    callback: (error, message) => {
      if (error !== null) return endWith('lost');
      const status = message.headers?.code ?? 0;
      // A status message has the inbox as its subject, whereas a stored message keeps its original subject.
      if (status !== 0 && message.subject === inbox) {
        return status === HEARTBEAT_STATUS
          ? silenceTimer.refresh()
          : endWith(toPullEnd(status, message.headers!.description));
      }
      messages.push(message);
      silenceTimer.refresh();
      if (messages.length === batch) endWith('full');
    },
  });
  const hasHeartbeat = bus.isClustered && expiresMs >= LONG_PULL_MS;
  const quietMs = hasHeartbeat ? 2 * HEARTBEAT_MS : expiresMs;
  // Every message or heartbeat restarts this timer. If it fires, the server has stopped responding.
  const silenceTimer = new ResponseTimer(() => endWith('lost'), Math.max(quietMs, bus.requestTimeoutMs) + SILENCE_MS);
  const onAbort = () => endWith('cancelled');
  signal?.addEventListener('abort', onAbort, { once: true });
  const stopListening = bus.onStatus((status) => {
    if (status.type === 'disconnected' || status.type === 'closed') endWith('lost');
  });
  try {
    const request = {
      batch,
      ...(bytesMax === undefined ? {} : { max_bytes: bytesMax }),
      ...(expiresMs === 0 ? { no_wait: true } : { expires: nanos(expiresMs) }),
      ...(hasHeartbeat && { idle_heartbeat: nanos(HEARTBEAT_MS) }),
    };
    bus.nc.publish(`$JS.API.CONSUMER.MSG.NEXT.${options.stream}.${options.consumer}`, JSON.stringify(request), {
      reply: inbox,
    });
    const reason = await ended;
    // Messages may still arrive for a cancelled pull request. They may also arrive after the server's heartbeats for the request have
    // stopped, because the NATS node may merely be slow.
    const mayStillWait = reason === 'cancelled' || (reason === 'lost' && hasHeartbeat);
    // Draining collects the messages in transit. Otherwise they would be redelivered only after their acknowledgement timeout.
    if (mayStillWait && bus.connected) await subscription.drain().catch(() => {});
    return { messages, end: messages.length >= batch ? 'full' : reason };
  } catch (error) {
    throw toBusError(error, `Pulling from ${options.stream}`);
  } finally {
    silenceTimer.clear();
    signal?.removeEventListener('abort', onAbort);
    stopListening();
    if (!subscription.isClosed()) subscription.unsubscribe();
  }
}

/** Status codes: 404 no messages; 408 expired; 409 byte limit reached, deleted, shutdown, leadership change or limits; 503 no responder. */
function toPullEnd(status: number, description: string): Pulled['end'] {
  if (status === 503) return 'gone';
  if (status === 409 && /max ?bytes|batch completed/i.test(description)) return 'full';
  if (status === 409) return /deleted/i.test(description) ? 'gone' : 'lost';
  return status === 404 || status === 408 ? 'empty' : 'lost';
}
