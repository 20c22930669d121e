import { positionKey, positions, type Bus, type Position } from '@etcd-ops/bus';
import type { ObjectStore } from '@etcd-ops/core';
import type { Clock } from '@etcd-ops/service-kit';
import type { CutPosition, CutStep } from './delta-cutter.ts';
import { positionFromRepository } from './position-from-repository.ts';

interface Recorder {
  bus: Bus;
  clock: Clock;
}

/**
 * How far a cluster's events have been uploaded (the position), as recorded in NATS. `revision` is the KV revision of that record, and is
 * undefined if NATS has no record.
 */
export interface Recorded {
  position: CutPosition | undefined;
  /** The id of the etcd cluster that the position belongs to. It is set only if `timeline.json` in the repository has the same id. */
  clusterId?: bigint | undefined;
  revision: number | undefined;
  deltaKey?: string | undefined;
}

/** Reads the position up to which a cluster's events have been uploaded. If NATS has no position, it is derived from the repository. */
export async function readRecorded(
  cluster: string,
  { bus, store, signal }: { bus: Bus; store: ObjectStore; signal: AbortSignal },
): Promise<Recorded> {
  const stored = await positions(bus).get(positionKey(cluster));
  if (stored !== undefined) {
    const { timeline, revision, digest, sequence, deltaKey } = stored.value;
    const clusterId = stored.value.clusterId === undefined ? undefined : BigInt(`0x${stored.value.clusterId}`);
    return { position: { timeline, revision, digest, sequence }, clusterId, revision: stored.revision, deltaKey };
  }
  return { position: await positionFromRepository({ bus, store, cluster, signal }), revision: undefined };
}

/**
 * Records how far the events have been uploaded, with a compare-and-set. Returns the record's new KV revision, or undefined if another
 * process updated the record first.
 */
export async function savePosition(
  step: CutStep,
  stored: {
    cluster: string;
    clusterId: bigint | undefined;
    revision: number | undefined;
    deltaKey: string | undefined;
  },
  { bus, clock }: Recorder,
): Promise<number | undefined> {
  const value: Position = {
    version: 1,
    ...step.position,
    ...recordedId(stored.clusterId),
    ...(stored.deltaKey === undefined ? {} : { deltaKey: stored.deltaKey }),
    updatedAt: new Date(clock.now()).toISOString(),
  };
  const key = positionKey(stored.cluster);
  return stored.revision === undefined
    ? positions(bus).create(key, value)
    : positions(bus).update(key, value, stored.revision);
}

/** Records that the stream was read up to this sequence, and contained nothing to upload. */
export async function recordCovered(
  position: CutPosition,
  sequence: number,
  { cluster, clusterId, revision }: { cluster: string; clusterId: bigint | undefined; revision: number | undefined },
  { bus, clock }: Recorder,
): Promise<void> {
  const updatedAt = new Date(clock.now()).toISOString();
  const value: Position = { version: 1, ...position, ...recordedId(clusterId), sequence, updatedAt };
  // Create the record of the upload position if it is missing. After NATS has lost its data, nothing else recreates that record for an idle
  // cluster.
  if (revision === undefined) await positions(bus).create(positionKey(cluster), value);
  else await positions(bus).update(positionKey(cluster), value, revision);
}

function recordedId(clusterId: bigint | undefined): Pick<Position, 'clusterId'> {
  return clusterId === undefined ? {} : { clusterId: clusterId.toString(16) };
}
