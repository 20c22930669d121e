import { fetchAll, monotonicMs } from '@etcd-ops/core';
import { millis, type StreamInfo } from 'nats';
import type { Bus } from './connection.ts';
import type { DegradedNode } from './messages/api/fleet-api.ts';
import {
  bucketStream,
  CLUSTERS_BUCKET,
  eventsStream,
  HISTORY_STREAM,
  JOBS_BUCKET,
  OWNERS_BUCKET,
  STATE_BUCKET,
  TASKS_STREAM,
} from './names.ts';
import { BUS_READS } from './retry-read.ts';

const STREAMS_IN_BOTH_ACCOUNTS = [TASKS_STREAM, HISTORY_STREAM, bucketStream(STATE_BUCKET)];
const CORE_STREAMS = [...STREAMS_IN_BOTH_ACCOUNTS, bucketStream(CLUSTERS_BUCKET), bucketStream(OWNERS_BUCKET)];
const OPS_STREAMS = [...STREAMS_IN_BOTH_ACCOUNTS, bucketStream(JOBS_BUCKET)];
/** Each check reads about this many healthy streams. If there are more streams, successive checks take them in rotation. */
const STREAMS_PER_CHECK = 50;
/**
 * A follower that has not responded for this long counts as down. Followers respond every second, but NATS may take minutes to mark a
 * killed node as offline.
 */
const SILENT_MS = 10_000;

/** What the leader of a stream last reported about its replicas. */
export interface StreamReading {
  lastSequence: number;
  degraded: { node: string; isDown: boolean; sinceMs: number }[];
}

/** Finds the NATS nodes that are down or lagging. It queries the leaders of our streams, so it needs no NATS system account. */
export class NodeWatch {
  #readings = new Map<string, StreamReading>();
  #checkCount = 0;
  #isKnown = false;

  /** The nodes that are down or lagging, or undefined while no stream responds. */
  get degraded(): DegradedNode[] | undefined {
    if (!this.#isKnown) return undefined;
    const replicas = [...this.#readings.values()].flatMap(({ degraded }) => degraded);
    return [...Map.groupBy(replicas, ({ node }) => node)].map(([node, nodeReplicas]) => ({
      node,
      isDown: nodeReplicas.some(({ isDown }) => isDown),
      forMs: Math.round(monotonicMs() - Math.min(...nodeReplicas.map(({ sinceMs }) => sinceMs))),
    }));
  }

  /** Reads the streams again, and never rejects. For a stream without a leader, the previous result is kept. */
  async look({ bus, ops }: { bus: Bus; ops: Bus }, clusters: readonly string[]): Promise<void> {
    const streams = [
      ...[...CORE_STREAMS, ...clusters.map(eventsStream)].map((name) => ({ account: bus, name, key: name })),
      ...OPS_STREAMS.map((name) => ({ account: ops, name, key: `ops.${name}` })),
    ].filter(({ account }) => account.isClustered);
    // Each check reads the healthy streams of one turn, and all streams that are degraded or not read yet.
    const turns = Math.ceil(streams.length / STREAMS_PER_CHECK);
    const turn = this.#checkCount++ % turns;
    const readings = new Map<string, StreamReading>();
    // A single NATS server has no replicas, so there is nothing to read, and no node is degraded.
    let isKnown = bus.connected && streams.length === 0;
    const read = async ([index, { account, name, key }]: [number, (typeof streams)[number]]): Promise<void> => {
      const previous = this.#readings.get(key);
      if (previous !== undefined) readings.set(key, previous);
      if (previous?.degraded.length === 0 && index % turns !== turn) return;
      const info = await account
        .jsm()
        .then((jsm) => jsm.streams.info(name))
        .catch(() => undefined);
      if (!info?.cluster?.leader) return;
      isKnown = true;
      readings.set(key, readReplicas(info, previous, monotonicMs()));
    };
    await fetchAll([...streams.entries()], read, BUS_READS);
    this.#readings = readings;
    this.#isKnown = isKnown;
  }
}

/** Returns the degraded replicas of one stream. A replica that was already degraded in `before` keeps its `sinceMs`. */
export function readReplicas(
  { cluster, state }: StreamInfo,
  before: StreamReading | undefined,
  nowMs: number,
): StreamReading {
  const writtenSinceCheck = state.last_seq - (before?.lastSequence ?? state.last_seq);
  const degraded = (cluster?.replicas ?? []).flatMap(({ name: node, current, offline, active, lag }) => {
    // A follower that has never been in contact with the stream's leader has 0 in `active`.
    const isDown = offline || millis(active) > SILENT_MS || (!current && active === 0);
    // Do not report a follower if the only messages that it is missing were written since the last check. Under load, even a healthy
    // follower is rarely fully up to date.
    if (!isDown && (current || (lag > 0 && lag < writtenSinceCheck))) return [];
    return [{ node, isDown, sinceMs: before?.degraded.find((replica) => replica.node === node)?.sinceMs ?? nowMs }];
  });
  return { lastSequence: state.last_seq, degraded };
}
