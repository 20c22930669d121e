import type { LastDone } from '@etcd-ops/bus';
import {
  areMostKeysLost,
  isOtherCluster,
  newestFullOf,
  originSchema,
  readInventory,
  type FullManifest,
  type ObjectStore,
  type Origin,
} from '@etcd-ops/core';
import { z } from 'zod';

const summarySchema = z.object({
  clusterId: z.string(),
  timeline: z.number(),
  revision: z.number(),
  keys: z.number().exactOptional(),
  leasedKeys: z.number().exactOptional(),
  origins: z.array(originSchema()).exactOptional(),
});

/** Information about the cluster that was recorded with the previous full snapshot. */
export type FullBefore = Partial<z.infer<typeof summarySchema>>;

/** Signs of data loss in a new full snapshot, which are reported in the summary of its task. */
export interface FoundLoss {
  lostKeys?: { before: number; now: number };
  otherCluster?: { before: string; now: string };
}

/**
 * Returns the information recorded with the newest full snapshot. It comes from the last task, or from the repository if that task failed
 * or ran on an older version of etcd-ops.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function readFullBefore(
  store: ObjectStore,
  cluster: string,
  { lastDone, signal }: { lastDone?: LastDone | undefined; signal: AbortSignal },
): Promise<FullBefore> {
  const summary = summarySchema.safeParse(lastDone?.ok === true ? lastDone.summary : undefined);
  if (summary.success) return summary.data;
  return newestFullOf(await readInventory(store, cluster, { signal }))?.manifest ?? {};
}

/**
 * Compares a new full snapshot with the previous one, and reports if most keys are gone or the cluster id has changed.
 * @param restored Set if the cluster was restored from its own backups between the two snapshots. A new cluster id is then expected.
 */
export function findLoss(
  before: FullBefore,
  now: Pick<FullManifest, 'keys' | 'leasedKeys' | 'clusterId'>,
  restored: Origin | undefined,
): FoundLoss {
  const { keys, clusterId } = now;
  const isLossless = restored?.isLossless === true && restored.timeline === before.timeline;
  return {
    ...(!isLossless && areMostKeysLost(before, now) ? { lostKeys: { before: before.keys!, now: keys! } } : {}),
    ...(restored === undefined && isOtherCluster(before.clusterId, clusterId)
      ? { otherCluster: { before: before.clusterId!, now: clusterId } }
      : {}),
  };
}
