import {
  clusterRecordKey,
  decodeTimelineRecord,
  encodeClusterRecord,
  encodeTimelineRecord,
  isEtcdOpsError,
  keepLastState,
  timelineRecordKey,
  type ObjectStore,
  type PinRecord,
  type TimelineRecord,
} from '@etcd-ops/core';

const RECORD_BYTES_MAX = 1024 * 1024;

/** The start of a timeline. */
export interface TimelineStart {
  cluster: string;
  timeline: number;
  clusterId: bigint;
  revision: number;
  /** Start time, in milliseconds since the epoch. */
  atMs: number;
  previous?: { timeline: number; revision: number };
}

export interface RepositoryOptions {
  store: ObjectStore;
  /**
   * Throws if a local repository has disappeared since the task began. It is called before a full snapshot or a timeline record is written,
   * because either would make the empty mount point pass for the repository from then on.
   */
  requireRepository?: (() => Promise<void>) | undefined;
}

/** Writes `cluster.json` unless it exists. */
export async function recordCluster(
  store: ObjectStore,
  { cluster, clusterId, atMs }: Pick<TimelineStart, 'cluster' | 'clusterId' | 'atMs'>,
): Promise<void> {
  const createdAt = new Date(atMs).toISOString();
  const record = { version: 1, kind: 'cluster', cluster, clusterId: clusterId.toString(16), createdAt } as const;
  await store.put(clusterRecordKey(cluster), encodeClusterRecord(record), { ifAbsent: true });
}

/**
 * Writes `cluster.json` and `timeline.json`, unless they exist. An existing file is kept, because the earliest record of a timeline's start
 * is authoritative.
 *
 * Before it writes the files, the function pins the last restorable state of the earlier timelines. A new timeline is therefore never
 * recorded without that pin.
 * @returns The pin, if this call created it.
 */
export async function recordTimeline(
  { store, requireRepository }: RepositoryOptions,
  start: TimelineStart,
): Promise<PinRecord | undefined> {
  const { cluster, timeline, revision, previous } = start;
  if ((await store.stat(timelineRecordKey(cluster, timeline))) !== undefined) {
    await recordCluster(store, start);
    return undefined;
  }
  await requireRepository?.();
  const pin = timeline > 1 ? await keepLastState(store, { cluster, timeline, beganMs: start.atMs }) : undefined;
  await recordCluster(store, start);
  const record: TimelineRecord = {
    version: 1,
    kind: 'timeline',
    timeline,
    clusterId: start.clusterId.toString(16),
    startedAtRevision: revision,
    cause: timeline === 1 ? 'first' : 'fork',
    ...(previous === undefined ? {} : { previousTimeline: previous.timeline, previousRevision: previous.revision }),
    startedAt: new Date(start.atMs).toISOString(),
  };
  await store.put(timelineRecordKey(cluster, timeline), encodeTimelineRecord(record), { ifAbsent: true });
  return pin;
}

/** Returns the etcd cluster id from `timeline.json`. Returns undefined if there is no readable record. */
export async function clusterIdOfTimeline(
  store: ObjectStore,
  cluster: string,
  timeline: number,
): Promise<bigint | undefined> {
  try {
    const bytes = await store.get(timelineRecordKey(cluster, timeline), { bytesMax: RECORD_BYTES_MAX });
    return BigInt(`0x${decodeTimelineRecord(bytes).clusterId}`);
  } catch (error) {
    if (isEtcdOpsError(error, 'STORE_NOT_FOUND') || isEtcdOpsError(error, 'MANIFEST_DAMAGED')) return undefined;
    throw error;
  }
}
