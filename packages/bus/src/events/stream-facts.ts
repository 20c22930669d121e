import { readUntil, stretched } from '@etcd-ops/core';
import type { StreamInfo, StreamState } from 'nats';
import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { eventsStream } from '../names.ts';

const ASK_AGAIN_MS = 100;

export interface StreamFacts {
  messages: number;
  bytes: number;
  /** Sequence of the oldest message; last + 1 when there is none. */
  firstSequence: number;
  /** Decreases only when the server has lost its tail. The last message may have a lower sequence. */
  lastSequence: number;
  bytesMax: number;
  /** Time at which the newest message was stored. Unlike sequences, times are not reused after a lost tail. */
  lastStoredAt: string;
  firstStoredAt: string;
}

/** Reads the state of a cluster's event stream from the leader. */
export async function streamFacts(bus: Bus, cluster: string): Promise<StreamFacts> {
  const jsm = await bus.jsm();
  try {
    const polling = { everyMs: ASK_AGAIN_MS, timeoutMs: stretched(bus.requestTimeoutMs) };
    const info = await readUntil(
      () => jsm.streams.info(eventsStream(cluster)),
      (one) => !isOfFollower(one),
      polling,
    );
    if (isOfFollower(info)) throw new Error('its leader did not answer');
    const { state, config } = info;
    const { messages, bytes, last_seq: lastSequence, last_ts: lastStoredAt, first_ts: firstStoredAt } = state;
    const firstSequence = firstSequenceOf(state);
    return { messages, bytes, firstSequence, lastSequence, bytesMax: config.max_bytes, lastStoredAt, firstStoredAt };
  } catch (error) {
    throw toBusError(error, `Asking for the event stream of ${cluster}`);
  }
}

/**
 * A follower answers with its own, older state while it knows no leader, and for ten seconds after its start if it was the stream's first
 * leader. A server that knows the leader leaves itself out of `replicas`. Sources: `jsStreamInfoRequest` in server/jetstream_api.go and
 * `clusterInfo` in server/jetstream_cluster.go of nats-server 2.10.
 */
function isOfFollower({ config, cluster: { leader, replicas = [] } = {} }: StreamInfo): boolean {
  return config.num_replicas > 1 && (!leader || replicas.some(({ name }) => name === leader));
}

/**
 * nats-server 2.9.10 reports 0 as the first sequence when it was killed between creating a block file and writing to it, and refuses a
 * consumer from there. The count gives the first sequence instead. If the stream also has a hole, the result is too high, and readers treat
 * the messages before it as lost.
 */
function firstSequenceOf({ first_seq: first, last_seq: last, messages }: StreamState): number {
  return first === 0 && messages > 0 ? last - messages + 1 : first;
}

/** Returns whether every sequence from the first to the last has its message. */
export function hasNoHole({ firstSequence, lastSequence, messages }: StreamFacts): boolean {
  return messages === lastSequence - firstSequence + 1;
}
