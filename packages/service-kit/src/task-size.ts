import { dirname } from 'node:path';
import { lastDone, lastDoneKey, type Bus, type TaskSize } from '@etcd-ops/bus';
import { readDiskRoom } from '@etcd-ops/core';

/** Estimates a task's size from the cluster's last full, and reads the free space of `directory`. It asks neither etcd nor the store. */
export async function estimateByLastFull(bus: Bus, cluster: string, directory: string): Promise<TaskSize> {
  const [last, roomBytes] = await Promise.all([lastDone(bus).get(lastDoneKey('full', cluster)), readRoom(directory)]);
  const bytes = last?.value.summary['plainBytes'];
  return { bytes: typeof bytes === 'number' ? bytes : undefined, roomBytes };
}

/** Returns the free bytes above the disk's reserve. If the directory does not exist yet, its nearest parent is measured. */
async function readRoom(directory: string): Promise<number | undefined> {
  try {
    const { freeBytes, reserveBytes } = await readDiskRoom(directory);
    return freeBytes - reserveBytes;
  } catch {
    return dirname(directory) === directory ? undefined : await readRoom(dirname(directory));
  }
}
