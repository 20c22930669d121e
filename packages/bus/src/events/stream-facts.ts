import { isEtcdOpsError } from '@etcd-ops/core';
import type { StreamState } from 'nats';
import { API_ERROR, isApiError, toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { leaderInfo } from '../leader-info.ts';
import { eventsStream } from '../names.ts';

export interface StreamFacts {
  messages: number;
  bytes: number;
  /** Sequence of the oldest message; last + 1 when there is none. */
  firstSequence: number;
  /**
   * The last assigned sequence. It decreases only if the server has lost its newest messages. The last remaining message may have a lower
   * sequence.
   */
  lastSequence: number;
  bytesMax: number;
  /** Time at which the newest message was stored. Unlike sequences, times are not reused after the server loses messages. */
  lastStoredAt: string;
  firstStoredAt: string;
}

/** Reads the state of a cluster's event stream from the leader. */
export async function streamFacts(bus: Bus, cluster: string): Promise<StreamFacts> {
  try {
    const { state, config } = await leaderInfo(bus, eventsStream(cluster));
    const { messages, bytes, last_seq: lastSequence, last_ts: lastStoredAt, first_ts: firstStoredAt } = state;
    const firstSequence = firstSequenceOf(state);
    return { messages, bytes, firstSequence, lastSequence, bytesMax: config.max_bytes, lastStoredAt, firstStoredAt };
  } catch (error) {
    throw toBusError(error, `Asking for the event stream of ${cluster}`);
  }
}

/** Like `streamFacts`, but returns undefined if the stream does not exist. */
export async function streamFactsIfAny(bus: Bus, cluster: string): Promise<StreamFacts | undefined> {
  return await streamFacts(bus, cluster).catch((error: unknown) => {
    if (isEtcdOpsError(error) && isApiError(error.cause, API_ERROR.streamNotFound)) return undefined;
    throw error;
  });
}

/**
 * Returns the first sequence of a stream. nats-server 2.9.10 reports 0 if it was killed between creating a block file and writing to it,
 * and refuses to start a consumer at sequence 0. In that case the sequence is calculated from the message count. If messages are also
 * missing in the middle of the stream, the result is too high, and readers treat the earlier messages as lost.
 */
function firstSequenceOf({ first_seq: first, last_seq: last, messages }: StreamState): number {
  return first === 0 && messages > 0 ? last - messages + 1 : first;
}

/** Returns whether every sequence from the first to the last has its message. */
export function hasNoHole({ firstSequence, lastSequence, messages }: StreamFacts): boolean {
  return messages === lastSequence - firstSequence + 1;
}
