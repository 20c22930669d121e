import { retry } from '@etcd-ops/core';
import { API_ERROR, isApiError, isDefiniteRefusal, toBusError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import { isOfLaterTopology } from './topology-version.ts';
import type { StreamSize } from './topology.ts';

const PARALLEL_READS_MAX = 16;
/** Gives the election of a leader time to finish. */
const ELECTION_MS = 10_000;

export interface ObservedStream extends StreamSize {
  /** The bytes that the stream holds now. */
  bytes: number;
  /** True if a later version of etcd-ops configured the stream. */
  isOfLaterVersion: boolean;
}

/**
 * Reads the size, limit and replicas of the wanted streams. Each is requested by name, because the server's detailed list omits streams
 * without a leader.
 */
export async function observeStreams(
  bus: Bus,
  isWanted: (name: string) => boolean,
): Promise<Map<string, ObservedStream>> {
  const { streams } = await bus.jsm();
  const names = await ask('Listing the streams', async () => {
    const listed: string[] = [];
    for await (const name of streams.names()) if (isWanted(name)) listed.push(name);
    return listed;
  });
  const found = new Map<string, ObservedStream>();
  const read = async (name: string): Promise<void> => {
    try {
      const { config, state } = await streams.info(name);
      const size = { bytesMax: config.max_bytes, replicas: config.num_replicas };
      found.set(name, { ...size, bytes: state.bytes, isOfLaterVersion: isOfLaterTopology(config) });
    } catch (error) {
      if (!isApiError(error, API_ERROR.streamNotFound)) throw error;
    }
  };
  for (let first = 0; first < names.length; first += PARALLEL_READS_MAX) {
    await Promise.all(
      names.slice(first, first + PARALLEL_READS_MAX).map((name) => ask(`Reading the stream ${name}`, () => read(name))),
    );
  }
  return found;
}

async function ask<T>(what: string, request: () => Promise<T>): Promise<T> {
  try {
    return await retry(request, { deadlineMs: ELECTION_MS, shouldRetry: (error) => !isDefiniteRefusal(error) });
  } catch (error) {
    throw toBusError(error, what);
  }
}
