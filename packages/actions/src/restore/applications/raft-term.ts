import { computeMembership, raisedTerm, type RestoreOptions, Warning } from '@etcd-ops/core';
import type { PlannedRestore } from '../plan-restore.ts';

type Cluster = Pick<RestoreOptions, 'dataDirs' | 'initialCluster' | 'token' | 'raftTerm'>;

/**
 * Chooses the raft term of a restore, unless the caller has specified one. The term is increased only if all members are restored together,
 * for two reasons. Separate restores would choose different terms. And if old members are still running, a single restored member with a
 * higher term would force their leader to step down.
 */
export function planTerm(
  { plan, captured }: Pick<PlannedRestore, 'plan' | 'captured'>,
  { dataDirs, initialCluster, token, raftTerm }: Cluster,
): { raftTerm: number | undefined; warnings: Warning[] } {
  if (raftTerm !== undefined || dataDirs.length === initialCluster.length) {
    return { raftTerm: raftTerm ?? raisedTerm(Date.now()), warnings: [] };
  }
  // A snapshot file or an imported backup has the cluster ID 0 if its cluster is unknown.
  const ids = ['0', computeMembership(initialCluster, token).clusterId.toString(16)];
  const fulls = [plan.full, ...(captured?.timelines.at(-1)?.fulls.slice(-1) ?? [])];
  const mayKeepId = fulls.some(({ manifest }) => ids.includes(manifest.clusterId));
  return { raftTerm, warnings: mayKeepId ? [TERM_FALLS] : [] };
}

/**
 * Warns that the restored cluster has a lower raft term than the old one. A restore to a snapshot file always gets this warning, because
 * etcd resets the term when it restores a file.
 */
export const TERM_FALLS = new Warning('raftTermFalls', {});
