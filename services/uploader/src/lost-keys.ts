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

/** Facts of the cluster recorded with the previous full. */
export type FullBefore = Partial<z.infer<typeof summarySchema>>;

/** Findings about a new full that need attention: for the summary of its task. */
export interface FoundLoss {
  lostKeys?: { before: number; now: number };
  otherCluster?: { before: string; now: string };
}

/**
 * Returns the facts of the newest stored full: from the last task, or from the repository when that task failed or ran an older version.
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
 * @param restored Set if the cluster was restored from these backups in between. That explains a new cluster id.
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
