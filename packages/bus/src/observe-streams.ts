import { fetchAll } from '@etcd-ops/core';
import { API_ERROR, isApiError } from './bus-error.ts';
import type { Bus } from './connection.ts';
import { BUS_READS, retryRead } from './retry-read.ts';
import { isOfLaterTopology } from './topology-version.ts';
import type { StreamSize } from './topology.ts';

export interface ObservedStream extends StreamSize {
  /** The bytes that the stream holds now. */
  bytes: number;
  /** True if a newer version of etcd-ops configured the stream. */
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
  const names = await retryRead(bus, 'Listing the streams', async () => {
    const listed: string[] = [];
    for await (const name of streams.names()) if (isWanted(name)) listed.push(name);
    return listed;
  });
  const observed = new Map<string, ObservedStream>();
  const read = async (name: string): Promise<void> => {
    try {
      const { config, state } = await streams.info(name);
      const size = { bytesMax: config.max_bytes, replicas: config.num_replicas };
      observed.set(name, { ...size, bytes: state.bytes, isOfLaterVersion: isOfLaterTopology(config) });
    } catch (error) {
      if (!isApiError(error, API_ERROR.streamNotFound)) throw error;
    }
  };
  await fetchAll(names, (name) => retryRead(bus, `Reading the stream ${name}`, () => read(name)), BUS_READS);
  return observed;
}
