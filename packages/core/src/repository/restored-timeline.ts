import { isOfCluster } from './full-of-cluster.ts';
import type { FullEntry, Inventory, TimelineInventory } from './inventory.ts';
import { forkOriginOf } from './origins.ts';

/**
 * Returns whether the newest timeline began because the cluster was restored from a snapshot. The alternatives are that etcd restarted
 * empty, or from an old copy of its disk.
 *
 * The check uses the "lead", which is the raft index minus the revision. Each revision needs a raft entry, so the lead of one data
 * directory never shrinks. An etcd that starts from an old disk therefore has at least the lead of the full snapshots that were taken from
 * that disk. A smaller lead means a new raft log, which only a restore starts. If the snapshots give no clear answer, the result is false.
 *
 * Two restores of one revision have the same lead. An earlier snapshot is therefore not compared if it has another cluster ID, or if the
 * new timeline has none of the changes that followed that snapshot's own restore.
 */
export function isNewestTimelineRestored({ timelines }: Pick<Inventory, 'timelines'>): boolean {
  const newest = timelines.at(-1);
  if (newest === undefined) return false;
  const earlier = timelines
    .slice(0, -1)
    .flatMap((timeline) => indexedFulls(timeline).map((full) => ({ full, restoredAt: restoredAt(timeline, full) })));
  const origin = forkOriginOf(newest);
  const startsAt = Math.min(
    firstSeen(newest),
    origin === undefined || origin.isLowerBound ? Infinity : origin.startsAt,
  );
  return indexedFulls(newest).some((full) => {
    const lower = earlier.filter((one) => one.full.revision <= full.revision);
    const leads = lower
      .filter((one) => one.full.manifest.clusterId === full.manifest.clusterId && one.restoredAt < startsAt)
      .map((one) => raftLead(one.full));
    // -1 is the lead (raft index minus revision) of an empty etcd, which is at revision 1 before its first raft entry.
    return lower.length > 0 && [-1, ...leads].every((lead) => raftLead(full) < lead);
  });
}

function indexedFulls({ fulls }: TimelineInventory): FullEntry[] {
  return fulls.filter((full) => isOfCluster(full) && full.manifest.raftIndex !== undefined);
}

function raftLead({ manifest, revision }: FullEntry): number {
  return manifest.raftIndex! - revision;
}

/** Returns the revision that etcd had when a timeline began. */
function firstSeen({ record, fulls }: TimelineInventory): number {
  return record?.startedAtRevision ?? fulls[0]?.revision ?? Infinity;
}

/** Returns the revision at which a snapshot's cluster was last restored or began its timeline, or 0 if neither is known. */
function restoredAt({ record }: TimelineInventory, { manifest }: FullEntry): number {
  return Math.max(manifest.origins?.at(-1)?.startsAt ?? 0, record?.cause === 'fork' ? record.startedAtRevision : 0);
}
