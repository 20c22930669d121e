import { clusterSpecSchema } from '@etcd-ops/bus';
import {
  deltaKey,
  fullKey,
  planMerges,
  planRetention,
  retentionPolicyOf,
  type DeltaEntry,
  type FullManifest,
  type Inventory,
  type TimelineInventory,
} from '@etcd-ops/core';
import type { SteadyCluster } from './steady-cluster.ts';

export const DAY_MS = 86_400_000;
export const POSITION = { cluster: 'prod', timeline: 1 };
const MERGE_EVERY_MS = 3_600_000;
const WINDOW_MS = 7 * DAY_MS;
/** The default of the garbage collector: deltas that a merged one replaces stay this long. */
const ORPHAN_GRACE_MS = DAY_MS;

export interface BackupSettings {
  fullsKept: number;
  isMerged: boolean;
  encryption?: 'age' | undefined;
}

/**
 * Returns the full snapshots and deltas that remain after a cluster has run with the settings of `init`. It applies the real merge and
 * retention rules to objects that have only names and no content.
 */
export function survivingBackups(cluster: SteadyCluster, settings: BackupSettings): TimelineInventory {
  const { fullsKept, isMerged, encryption } = settings;
  const { snapshots, merging, retention } = clusterSpecSchema.parse({
    version: 1,
    name: POSITION.cluster,
    endpoints: ['none:1'],
    store: { provider: 'Local', bucket: '/none' },
    retention: { policy: 'LimitBased', maxBackups: fullsKept, pointInTimeWindowMs: WINDOW_MS },
  });
  const timeline: TimelineInventory = { timeline: 1, fulls: [], deltas: [] };
  const inventory: Inventory = { ...POSITION, timelines: [timeline], foreign: [], incomplete: [], damaged: [] };
  const addDelta = ({ first, last }: Pick<DeltaEntry, 'first' | 'last'>, modifiedAtMs: number): void => {
    const name = { ...POSITION, first, last, lastObservedMs: cluster.timeOf(last), encryption };
    timeline.deltas.push({ ...name, key: deltaKey(name), bytes: last - first + 1, modifiedAtMs });
  };
  const merge = (nowMs: number): void => {
    for (let levels = 1; levels <= merging.windowsMs.length; levels++) {
      const policy = { ...merging, windowsMs: merging.windowsMs.slice(0, levels) };
      for (const job of planMerges(inventory, policy, nowMs)) addDelta(job, nowMs);
      timeline.deltas.sort((left, right) => left.first - right.first || left.last - right.last);
    }
  };
  const { startMs, endMs } = cluster;
  for (let nowMs = startMs; ;) {
    const revision = cluster.revisionAt(nowMs);
    if ((nowMs - startMs) % DAY_MS === 0) {
      const name = { ...POSITION, revision, createdAtMs: nowMs, codec: 'zstd' as const, encryption };
      const manifest = { compactRevision: revision, cause: 'schedule' } as FullManifest;
      timeline.fulls.push({ ...name, key: fullKey(name), bytes: 1, modifiedAtMs: nowMs, manifest });
    }
    if (isMerged && ((nowMs - startMs) % MERGE_EVERY_MS === 0 || nowMs === endMs)) merge(nowMs);
    if (nowMs === endMs) break;
    // Older deltas are merged or removed in the end, so they may as well be long from the start.
    const leftMs = endMs - nowMs;
    const isLong = (nowMs - startMs) % MERGE_EVERY_MS === 0 && isMerged && leftMs > 1.2 * ORPHAN_GRACE_MS;
    nowMs += leftMs > WINDOW_MS + 2 * DAY_MS ? DAY_MS : isLong ? MERGE_EVERY_MS : snapshots.deltaPeriodMs;
    addDelta({ first: revision + 1, last: cluster.revisionAt(nowMs) }, nowMs);
  }
  const policy = retentionPolicyOf(retention);
  const { remove } = planRetention(inventory, policy, { nowMs: endMs, orphanGraceMs: ORPHAN_GRACE_MS });
  const removed = new Set(remove.flatMap(({ keys }) => keys));
  const isKept = ({ key }: { key: string }): boolean => !removed.has(key);
  return { timeline: 1, fulls: timeline.fulls.filter(isKept), deltas: timeline.deltas.filter(isKept) };
}
