import { readUntil, stretched } from '@etcd-ops/core';
import type { StreamInfo } from 'nats';
import type { Bus } from './connection.ts';

const RETRY_PAUSE_MS = 100;

/** Reads the state of a stream from its leader, with the message counts of the matching `subjects`. Throws if only followers answer. */
export async function leaderInfo(bus: Bus, stream: string, subjects?: string): Promise<StreamInfo> {
  const { streams } = await bus.jsm();
  const info = await readUntil(
    () => streams.info(stream, subjects === undefined ? undefined : { subjects_filter: subjects }),
    (answer) => !isFromFollower(answer),
    { everyMs: RETRY_PAUSE_MS, timeoutMs: stretched(bus.requestTimeoutMs) },
  );
  if (isFromFollower(info)) throw new Error('the leader of the stream did not answer');
  return info;
}

/**
 * Returns whether this stream info came from a NATS follower instead of the stream's leader. A follower answers with its own, older state
 * in two cases: while it knows no leader, and for ten seconds after it starts if it was the stream's first leader. The answering server
 * omits itself from `replicas` if it knows the leader. An answer that lists the leader in `replicas` therefore comes from a follower.
 * Sources: `jsStreamInfoRequest` in server/jetstream_api.go and `clusterInfo` in server/jetstream_cluster.go of nats-server 2.10.
 */
function isFromFollower({ config, cluster: { leader, replicas = [] } = {} }: StreamInfo): boolean {
  return config.num_replicas > 1 && (!leader || replicas.some(({ name }) => name === leader));
}
