import { dirname } from 'node:path';
import { lastDone, lastDoneKey, readSummary, type Bus, type TaskSize } from '@etcd-ops/bus';
import { bytesBelowLimit, readFreeSpace } from '@etcd-ops/core';

/**
 * Estimates the size of a task from the size of the cluster's last full snapshot. NATS has recorded that size, so neither etcd nor the
 * store is queried. `freeBytes` in the result is the usable disk space in `directory`.
 */
export async function estimateByLastFull(bus: Bus, cluster: string, directory: string): Promise<TaskSize> {
  const [last, freeBytes] = await Promise.all([
    lastDone(bus).get(lastDoneKey('full', cluster)),
    readUsableBytes(directory),
  ]);
  return { bytes: readSummary('full', last?.value.summary).plainBytes, freeBytes };
}

/**
 * Returns how many bytes a task may use in a directory. This is the free disk space minus the reserved space, within the pod's storage
 * limit. If the directory does not exist yet, its nearest existing parent is measured.
 */
async function readUsableBytes(directory: string): Promise<number | undefined> {
  try {
    const { freeBytes, reserveBytes } = await readFreeSpace(directory);
    return Math.min(freeBytes - reserveBytes, bytesBelowLimit(directory));
  } catch {
    return dirname(directory) === directory ? undefined : await readUsableBytes(dirname(directory));
  }
}
