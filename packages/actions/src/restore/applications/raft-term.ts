import { computeMembership, raisedTerm, type RestoreOptions, Warning } from '@etcd-ops/core';
import type { PlannedRestore } from '../plan-restore.ts';

type Cluster = Pick<RestoreOptions, 'dataDirs' | 'initialCluster' | 'token' | 'raftTerm'>;

/**
 * Chooses the raft term of a restore, unless the caller has. It is raised only if all members are written together. Separate runs would
 * choose different terms, and a single member with a raised one would depose the leader of old members that still run.
 */
export function planTerm(
  { plan, captured }: Pick<PlannedRestore, 'plan' | 'captured'>,
  { dataDirs, initialCluster, token, raftTerm }: Cluster,
): { raftTerm: number | undefined; warnings: Warning[] } {
  if (raftTerm !== undefined || dataDirs.length === initialCluster.length) {
    return { raftTerm: raftTerm ?? raisedTerm(Date.now()), warnings: [] };
  }
  // A file, or an import, has the id 0 if its cluster is not known.
  const ids = ['0', computeMembership(initialCluster, token).clusterId.toString(16)];
  const fulls = [plan.full, ...(captured?.timelines.at(-1)?.fulls.slice(-1) ?? [])];
  const mayKeepId = fulls.some(({ manifest }) => ids.includes(manifest.clusterId));
  return { raftTerm, warnings: mayKeepId ? [TERM_FALLS] : [] };
}

/** This also holds for every snapshot file, because etcd's own restore begins with the first term. */
export const TERM_FALLS = new Warning('raftTermFalls', {});
