import { raisedTerm, type RestoreOptions, Warning } from '@etcd-ops/core';

type Cluster = Pick<RestoreOptions, 'dataDirs' | 'initialCluster' | 'raftTerm'>;

/**
 * Chooses the raft term of a restore, unless the caller has specified one. The term is increased only if all members are restored together,
 * because separate restores would choose different terms. Those get a new cluster ID, for which clients accept any term.
 */
export function planTerm({ dataDirs, initialCluster, raftTerm }: Cluster): number | undefined {
  return raftTerm ?? (dataDirs.length === initialCluster.length ? raisedTerm(Date.now()) : undefined);
}

/**
 * Warns that the restored cluster has a lower raft term than the old one. A restore to a snapshot file always gets this warning, because
 * etcd resets the term when it restores a file.
 */
export const TERM_FALLS = new Warning('raftTermFalls', {});
