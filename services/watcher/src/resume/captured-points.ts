import { positionKey, positions, type Bus, type ClusterSpec, type LastEvent } from '@etcd-ops/bus';
import { readInventory, readInventoryHead, withFreshEnd } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import type { CapturedPoint, RepositoryPoint } from './resume-point.ts';

/** The mean size of a revision is computed from this many of the newest deltas. */
const DELTAS_MEASURED_MAX = 100;

/** Returns the last captured revision according to the event stream. */
export function pointOfEvent(event: LastEvent): CapturedPoint {
  const { timeline, last, digest, clusterId } = event;
  return { timeline, revision: last, digest, clusterId };
}

/** Reads from NATS the last revision that the uploader has uploaded. */
export async function readDurablePoint(
  bus: Bus,
  cluster: string,
): Promise<(CapturedPoint & { sequence: number }) | undefined> {
  const position = (await positions(bus).get(positionKey(cluster)))?.value;
  if (position === undefined) return undefined;
  const { timeline, revision, digest, sequence } = position;
  const clusterId = position.clusterId === undefined ? undefined : BigInt(`0x${position.clusterId}`);
  return { timeline, revision, digest, clusterId, sequence };
}

/** Reads the last revision of the repository's newest backup chain. */
export async function readRepositoryPoint(
  context: ServiceContext,
  spec: ClusterSpec,
): Promise<RepositoryPoint | undefined> {
  const store = await context.openStore(spec.store);
  // `withFreshEnd` makes sure that the newest objects are listed from the store, and not from a cache.
  const inventory = await readInventory(await withFreshEnd(store, spec.name), spec.name);
  const head = await readInventoryHead(store, inventory);
  if (head === undefined) return undefined;
  const { timeline, revision, digest, clusterId, newestTimeline } = head;
  const hasFull = inventory.timelines.some((entry) => entry.timeline === timeline && entry.fulls.length > 0);
  const deltas = inventory.timelines.find((entry) => entry.timeline === timeline)?.deltas ?? [];
  const endsInDelta = deltas.some(({ last }) => last === revision);
  const revisionBytes = meanRevisionBytes(deltas);
  const point = { timeline, revision, digest, clusterId, newestTimeline, hasFull, endsInDelta };
  return revisionBytes === undefined ? point : { ...point, revisionBytes };
}

/** Returns the mean size of a revision in the newest deltas, or undefined if there are no deltas. */
export function meanRevisionBytes(
  deltas: readonly { first: number; last: number; bytes: number }[],
): number | undefined {
  const newest = deltas.slice(-DELTAS_MEASURED_MAX);
  const revisions = newest.reduce((sum, { first, last }) => sum + last - first + 1, 0);
  const bytes = newest.reduce((sum, delta) => sum + delta.bytes, 0);
  return revisions === 0 ? undefined : bytes / revisions;
}
