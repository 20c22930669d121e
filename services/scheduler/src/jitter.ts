import { createHash } from 'node:crypto';

/** Caches the offset of each cluster, because every timer reads the offset whenever it wakes up. */
const offsets = new Map<string, number>();
const OFFSETS_MAX = 10_000;

/** Maximum delay as a fraction of the schedule's period, so that a task is requested before the next tick. */
const PERIOD_SHARE_MAX = 0.5;

/**
 * Returns the delay between a tick and the request of a cluster's task, so that the clusters of a fleet do not all start at once. The
 * offset depends only on the cluster's name, so it is stable and the same on all schedulers. A fleet with one cluster has no delay.
 */
export function jitterMs(
  cluster: string,
  options: { clusters: number; jitterMsMax: number; periodMs: number },
): number {
  if (options.clusters <= 1) return 0;
  const rangeMs = Math.min(options.jitterMsMax, options.periodMs * PERIOD_SHARE_MAX);
  return Math.floor(offsetFraction(cluster) * rangeMs);
}

/** Hashes the name of a cluster to a number between 0 and 1. */
function offsetFraction(cluster: string): number {
  const known = offsets.get(cluster);
  if (known !== undefined) return known;
  const offset = createHash('sha256').update(cluster).digest().readUInt32BE(0) / 2 ** 32;
  if (offsets.size >= OFFSETS_MAX) offsets.clear();
  offsets.set(cluster, offset);
  return offset;
}
