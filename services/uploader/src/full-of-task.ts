import type { FullTask } from '@etcd-ops/bus';
import {
  decodeManifest,
  findFullBeyond,
  isEtcdOpsError,
  parseObjectKey,
  readInventory,
  timelinePrefix,
  type FullManifest,
  type ObjectStore,
} from '@etcd-ops/core';

/** Maximum clock difference between the process that requests a full snapshot and the process that takes it. */
const CLOCK_SKEW_MS_MAX = 3_600_000;
const MANIFEST_BYTES_MAX = 1024 * 1024;

export interface FullOfTask {
  key: string;
  manifest: FullManifest;
}

/**
 * Finds an existing full snapshot that makes this task unnecessary. For example, an uploader may have uploaded the snapshot and then
 * crashed before reporting it. Each manifest records the id of its task, so the recent manifests are searched for this task's id.
 *
 * If the task has the revision `after`, it was requested by a watcher service that has fallen behind at that revision. A suitable snapshot
 * may have been uploaded just before that request, so every snapshot newer than `after` is accepted.
 */
export async function findFullOfTask(
  { id, cluster, createdAt, after }: FullTask,
  { store, timeline, signal }: { store: ObjectStore; timeline: number; signal: AbortSignal },
): Promise<FullOfTask | undefined> {
  if (after !== undefined) {
    const inventory = await readInventory(store, cluster, { signal });
    const fulls = inventory.timelines.find((one) => one.timeline === timeline)?.fulls ?? [];
    const fullOfThisTask = fulls.find(({ manifest }) => manifest.taskId === id);
    return fullOfThisTask ?? findFullBeyond(inventory, { timeline, revision: after })?.full;
  }
  const sinceMs = Date.parse(createdAt) - CLOCK_SKEW_MS_MAX;
  for await (const { key } of store.list(`${timelinePrefix(cluster, timeline)}full/`, { signal })) {
    const parsed = parseObjectKey(key);
    if (parsed?.kind !== 'manifest' || parsed.createdAtMs < sinceMs) continue;
    const manifest = await readManifest(store, key, signal);
    if (manifest?.taskId === id) return { key: parsed.fullKey, manifest };
  }
  return undefined;
}

/** Reads a manifest. Returns undefined if it is missing or damaged, so that it is not attributed to the task. */
async function readManifest(store: ObjectStore, key: string, signal: AbortSignal): Promise<FullManifest | undefined> {
  try {
    return decodeManifest(await store.get(key, { bytesMax: MANIFEST_BYTES_MAX, signal }));
  } catch (error) {
    if (isEtcdOpsError(error, 'STORE_NOT_FOUND') || isEtcdOpsError(error, 'MANIFEST_DAMAGED')) return undefined;
    throw error;
  }
}
