import { lastEvent, positionKey, positions, type Bus } from '@etcd-ops/bus';
import { comparePositions, repositoryHead, type ObjectStore, type Revision } from '@etcd-ops/core';
import { clusterIdOfTimeline } from './repository-records.ts';

/** The newest known point in a cluster's history. A new full snapshot is checked against it, to detect a lagging or restored etcd. */
export interface HistoryAnchor {
  timeline: number;
  /** The last captured revision, which the full snapshot must contain. */
  revision: Revision;
  /** The RevisionDigest of the rows in `revision`, or null if it is unknown. One from an encrypted backup is sealed. */
  digest: string | null;
  clusterId: bigint | undefined;
}

/**
 * Returns the newest known point in a cluster's history, or undefined if nothing is recorded for the cluster. That point is the watcher
 * service's last event in NATS or the last revision that the uploader recorded, whichever is newer. The uploader's revision is newer if the
 * event stream has lost its last messages. The repository is also read if NATS has neither value, or if no watcher service keeps the values
 * up to date.
 */
export async function findAnchor(
  bus: Bus,
  store: ObjectStore,
  cluster: string,
  { isWatched }: { isWatched: boolean },
): Promise<HistoryAnchor | undefined> {
  const fromNats = newer(await capturedAnchor(bus, cluster), await durableAnchor(bus, store, cluster));
  return fromNats !== undefined && isWatched ? fromNats : newer(fromNats, await repositoryHead(store, cluster));
}

async function capturedAnchor(bus: Bus, cluster: string): Promise<HistoryAnchor | undefined> {
  const event = await lastEvent(bus, cluster);
  if (event === undefined) return undefined;
  const { timeline, last, digest, clusterId } = event;
  return { timeline, revision: last, digest, clusterId };
}

async function durableAnchor(bus: Bus, store: ObjectStore, cluster: string): Promise<HistoryAnchor | undefined> {
  const position = (await positions(bus).get(positionKey(cluster)))?.value;
  if (position === undefined) return undefined;
  const { timeline, revision, digest } = position;
  return { timeline, revision, digest, clusterId: await clusterIdOfTimeline(store, cluster, timeline) };
}

/** Returns the newer of two points in a cluster's history, or the first argument if both are equal. */
function newer(one: HistoryAnchor | undefined, other: HistoryAnchor | undefined): HistoryAnchor | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  return comparePositions(other, one) > 0 ? other : one;
}
