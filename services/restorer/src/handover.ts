import {
  captureStartKey,
  captureStarts,
  clusterKey,
  clusterSpecs,
  owners,
  WATCHER_SILENCE_MS,
  WATCHERS_PREFIX,
  type Bus,
  type ClusterSpec,
} from '@etcd-ops/bus';
import { readable } from './readable.ts';

/** How long a cluster may be between two watchers. A watcher that already has its share of the clusters waits 8 s before it takes more. */
const UNOWNED_MS_MAX = 15_000;

/**
 * Returns a function that tells since when the capture of a cluster without an owner has been starting. That is the case only while a
 * watcher is running, and only shortly after the cluster was added or released, or the first watcher started. The function returns
 * undefined for any other cluster without an owner, because nothing is about to capture it.
 */
export function handoverReader(bus: Bus): (spec: ClusterSpec) => Promise<string | undefined> {
  let watchers: Promise<number | undefined> | undefined;
  return async ({ name: cluster, snapshots }) => {
    if (snapshots.deltaPeriodMs === 0) return undefined;
    const runningSinceMs = await (watchers ??= readable(watchersRunSince(bus)));
    if (runningSinceMs === undefined) return undefined;
    const [releasedMs = 0, addedMs = 0] = await Promise.all(
      [owners(bus), clusterSpecs(bus)].map((bucket) => readable(bucket.changedMs(clusterKey(cluster)))),
    );
    const sinceMs = Math.max(runningSinceMs, releasedMs, addedMs);
    if (Math.abs(Date.now() - sinceMs) > UNOWNED_MS_MAX) return undefined;
    const saved = await readable(captureStarts(bus).get(captureStartKey(cluster)));
    return saved?.value.at ?? new Date(sinceMs).toISOString();
  };
}

/**
 * Returns when the oldest watcher started, or undefined if none is running. Watchers that have just crashed count for that time, so that a
 * series of crashes is not taken for a start.
 */
async function watchersRunSince(bus: Bus): Promise<number | undefined> {
  const heartbeats = await owners(bus).few(WATCHERS_PREFIX);
  const times = await Promise.all(heartbeats.map(({ key }) => owners(bus).changedMs(key)));
  if (!times.some((timeMs = 0) => Date.now() - timeMs < WATCHER_SILENCE_MS)) return undefined;
  return Math.min(...heartbeats.map(({ value }) => Date.parse(value.since)));
}
