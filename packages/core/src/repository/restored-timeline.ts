import { isOfCluster } from './full-of-cluster.ts';
import type { FullEntry, Inventory } from './inventory.ts';

/**
 * Returns whether the newest timeline began because the cluster was restored from a snapshot. The alternatives are that etcd restarted
 * empty, or from an old copy of its disk.
 *
 * The check uses the "lead", which is the raft index minus the revision. Each revision needs a raft entry, so the lead of one data
 * directory never shrinks. An etcd that starts from an old disk therefore has at least the lead of the full snapshots that were taken from
 * that disk. A smaller lead means a new raft log, which only a restore starts. If the snapshots give no clear answer, the result is false.
 */
export function isNewestTimelineRestored({ timelines }: Pick<Inventory, 'timelines'>): boolean {
  const hasIndex = (full: FullEntry): boolean => isOfCluster(full) && full.manifest.raftIndex !== undefined;
  const raftLead = ({ manifest, revision }: FullEntry): number => manifest.raftIndex! - revision;
  const earlier = timelines.slice(0, -1).flatMap(({ fulls }) => fulls.filter(hasIndex));
  return (timelines.at(-1)?.fulls ?? []).filter(hasIndex).some((full) => {
    const leads = earlier.filter(({ revision }) => revision <= full.revision).map(raftLead);
    // -1 is the lead (raft index minus revision) of an empty etcd, which is at revision 1 before its first raft entry.
    return leads.length > 0 && [-1, ...leads].every((lead) => raftLead(full) < lead);
  });
}
