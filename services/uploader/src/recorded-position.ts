import { positionKey, positions, type Bus, type Position } from '@etcd-ops/bus';
import type { ObjectStore } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';
import type { CutPosition } from './delta-cutter.ts';
import { positionFromRepository } from './position-from-repository.ts';

/** How far a cluster's events have been uploaded, as recorded in a key-value bucket of NATS. */
export interface RecordedPosition {
  position: CutPosition | undefined;
  /** The id of the etcd cluster that the position belongs to. It is set only if `timeline.json` in the repository has the same id. */
  clusterId?: bigint | undefined;
  /** The object key of the last uploaded delta, if it is known. */
  deltaKey?: string | undefined;
  /** The version of the entry in NATS, for a compare-and-set. It is undefined if NATS has no entry. */
  entryVersion: number | undefined;
}

/** Reads a cluster's position. If NATS has none, it is derived from the repository. */
export async function readPosition(
  cluster: string,
  { bus, store, signal }: { bus: Bus; store: ObjectStore; signal: AbortSignal },
): Promise<RecordedPosition> {
  const entry = await positions(bus).get(positionKey(cluster));
  if (entry === undefined) {
    return { ...(await positionFromRepository({ bus, store, cluster, signal })), entryVersion: undefined };
  }
  const { timeline, revision, digest, sequence, clusterId, deltaKey } = entry.value;
  return {
    position: { timeline, revision, digest, sequence },
    clusterId: clusterId === undefined ? undefined : BigInt(`0x${clusterId}`),
    deltaKey,
    entryVersion: entry.revision,
  };
}

/** Saves a position if the entry still has `entryVersion`. Returns the new version, or undefined if another process was first. */
export async function savePosition(
  cluster: string,
  { position, clusterId, deltaKey, entryVersion }: RecordedPosition & { position: CutPosition },
  { bus, clock }: { bus: Bus; clock: Clock },
): Promise<number | undefined> {
  const value: Position = {
    version: 1,
    ...position,
    ...(clusterId === undefined ? {} : { clusterId: clusterId.toString(16) }),
    ...(deltaKey === undefined ? {} : { deltaKey }),
    updatedAt: new Date(clock.now()).toISOString(),
  };
  const key = positionKey(cluster);
  return entryVersion === undefined
    ? positions(bus).create(key, value)
    : positions(bus).update(key, value, entryVersion);
}
