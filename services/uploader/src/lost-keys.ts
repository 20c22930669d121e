import { defineSummary, fullSummarySchema, type LastDone, type TaskSummary } from '@etcd-ops/bus';
import {
  areMostKeysLost,
  EMPTY_REVISION,
  isOtherCluster,
  lazily,
  newestFullOf,
  readInventory,
  type FullManifest,
  type ObjectStore,
  type Origin,
} from '@etcd-ops/core';
import type { z } from 'zod';

/** The schema is strict, because a dropped field could hide a loss. If a summary does not pass, the manifest is read instead. */
const fullBeforeSchema = lazily(() =>
  fullSummarySchema()
    .pick({ clusterId: true, timeline: true, revision: true, keys: true, leasedKeys: true, origins: true })
    .required({ clusterId: true, timeline: true, revision: true }),
);

/** Information about the cluster that was recorded with the previous full snapshot. */
export type FullBefore = Partial<z.infer<ReturnType<typeof fullBeforeSchema>>>;

/** Signs of data loss in a new full snapshot, which are reported in the summary of its task. */
export type FoundLoss = Pick<TaskSummary<'full'>, 'lostKeys' | 'otherCluster'>;

/** Describes the newest full snapshot from the last task, or from the repository if that task failed or ran on an older version. */
export async function readFullBefore(
  store: ObjectStore,
  cluster: string,
  { lastDone, signal }: { lastDone?: LastDone | undefined; signal: AbortSignal },
): Promise<FullBefore> {
  const summary = fullBeforeSchema().safeParse(lastDone?.ok === true ? lastDone.summary : undefined);
  if (summary.success) return summary.data;
  return newestFullOf(await readInventory(store, cluster, { signal }))?.manifest ?? {};
}

/**
 * Compares a new full snapshot with the previous one, and reports if most keys are gone or the cluster id has changed.
 * @param restored Set if the cluster was restored from its own backups between the two snapshots. A new cluster id is then expected.
 */
export async function findLoss(
  before: FullBefore,
  now: Pick<FullManifest, 'cluster' | 'keys' | 'leasedKeys' | 'clusterId'>,
  { restored, store, signal }: { restored: Origin | undefined; store: ObjectStore; signal: AbortSignal },
): Promise<FoundLoss> {
  const { cluster, keys, clusterId } = now;
  const isReplaced =
    restored === undefined &&
    isOtherCluster(before.clusterId, clusterId) &&
    !(await wasNeverWritten(store, cluster, before, signal));
  // A restore of the newest state of the previous snapshot's timeline has lost nothing, even if there are fewer keys now.
  const isLossless = restored?.isLossless === true && restored.timeline === before.timeline;
  return defineSummary('full', {
    ...(!isLossless && areMostKeysLost(before, now) ? { lostKeys: { before: before.keys!, now: keys! } } : {}),
    ...(isReplaced ? { otherCluster: { before: before.clusterId!, now: clusterId } } : {}),
  });
}

/** Returns whether the timeline of the previous snapshot ended at revision 1. If the store cannot be listed, it may have had data. */
async function wasNeverWritten(
  store: ObjectStore,
  cluster: string,
  { timeline, revision }: FullBefore,
  signal: AbortSignal,
): Promise<boolean> {
  if (revision !== EMPTY_REVISION) return false;
  const inventory = await readInventory(store, cluster, { signal }).catch(() => undefined);
  return inventory?.timelines.find((one) => one.timeline === timeline)?.deltas.length === 0;
}
