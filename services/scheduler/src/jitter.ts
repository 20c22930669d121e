import { createHash } from 'node:crypto';

/** Offsets of clusters by name, cached because each check of each clock reads them. */
const places = new Map<string, number>();
const PLACES_MAX = 10_000;

/** Maximum delay as a share of the period: a tick must be over before the next one. */
const PERIOD_SHARE_MAX = 0.5;

/**
 * Delay between a tick and the request of a cluster's task, so that a fleet on one schedule does not start all at once. It depends on the
 * name alone: all schedulers agree, and a cluster keeps its offset. A lone cluster never waits.
 */
export function jitterMs(
  cluster: string,
  options: { clusters: number; jitterMsMax: number; periodMs: number },
): number {
  if (options.clusters <= 1) return 0;
  const rangeMs = Math.min(options.jitterMsMax, options.periodMs * PERIOD_SHARE_MAX);
  return Math.floor(placeOf(cluster) * rangeMs);
}

/** Between 0 and 1. */
function placeOf(cluster: string): number {
  const known = places.get(cluster);
  if (known !== undefined) return known;
  const place = createHash('sha256').update(cluster).digest().readUInt32BE(0) / 2 ** 32;
  if (places.size >= PLACES_MAX) places.clear();
  places.set(cluster, place);
  return place;
}
