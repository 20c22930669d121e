import { isOfCluster } from './full-of-cluster.ts';
import type { FullEntry, Inventory } from './inventory.ts';

/**
 * Returns whether the cluster of the newest timeline was restored from a snapshot, rather than restarted empty or from an old disk.
 *
 * The check uses the "lead", which is the raft index minus the revision. Each revision needs a raft entry, so the lead never shrinks on one
 * disk. An old disk therefore has at least the lead of the full snapshots that were taken from it. A smaller lead means a new raft log,
 * which only a restore starts. If the snapshots give no clear answer, the result is false.
 */
export function isNewestTimelineRestored({ timelines }: Pick<Inventory, 'timelines'>): boolean {
  const hasIndex = (full: FullEntry): boolean => isOfCluster(full) && full.manifest.raftIndex !== undefined;
  const raftLead = ({ manifest, revision }: FullEntry): number => manifest.raftIndex! - revision;
  const earlier = timelines.slice(0, -1).flatMap(({ fulls }) => fulls.filter(hasIndex));
  return (timelines.at(-1)?.fulls ?? []).filter(hasIndex).some((full) => {
    const leads = earlier.filter(({ revision }) => revision <= full.revision).map(raftLead);
    // An empty etcd is at revision 1 before its first raft entry.
    return leads.length > 0 && [-1, ...leads].every((lead) => raftLead(full) < lead);
  });
}
