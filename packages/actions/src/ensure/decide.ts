import { type DataDirFacts, type DataDirState, digestFits, type RestorePlan, type Warning } from '@etcd-ops/core';
import { isForeign, type KnownClusters } from './known-cluster.ts';

/** The newest restorable state of the repository; undefined when it holds no backup. */
export interface NewestBackup {
  plan: RestorePlan;
  /** Digest of the rows of the newest revision, possibly sealed; null when unknown. */
  digest: string | null;
}

export type Decision =
  | { action: 'leave'; warnings: (Warning | string)[] }
  | { action: 'restore'; reason: string; moveAside: boolean }
  /** No data and no backup: etcd begins a new cluster, if the caller allows that. */
  | { action: 'begin' }
  | { action: 'refuse'; code: 'DATA_DIR_FOREIGN' | 'DATA_DIR_IN_USE' | 'DATA_DIR_BROKEN'; reason: string };

/** Decides what to do with a data directory. A pure function, so that tests can cover every case. */
export function decide(state: DataDirState, backup: NewestBackup | undefined, known: KnownClusters): Decision {
  switch (state.kind) {
    case 'running': {
      const who = state.pid === undefined ? 'another process' : `process ${state.pid}`;
      return { action: 'refuse', code: 'DATA_DIR_IN_USE', reason: `${state.path} is locked by ${who}` };
    }
    case 'foreign':
      return { action: 'refuse', code: 'DATA_DIR_FOREIGN', reason: state.reason };
    case 'missing':
      if (backup === undefined) return { action: 'begin' };
      return { action: 'restore', reason: 'there is no data', moveAside: false };
    case 'broken':
      if (state.clusterId !== undefined && isForeign(state.clusterId, known)) return foreign(state.clusterId, known);
      if (backup === undefined) return { action: 'refuse', code: 'DATA_DIR_BROKEN', reason: state.reason };
      return { action: 'restore', reason: state.reason, moveAside: true };
    case 'healthy':
      return decideHealthy(state, backup, known);
  }
}

function decideHealthy(
  { facts, warnings }: { facts: DataDirFacts; warnings: (Warning | string)[] },
  backup: NewestBackup | undefined,
  known: KnownClusters,
): Decision {
  if (isForeign(facts.clusterId, known)) return foreign(facts.clusterId, known);
  if (backup === undefined) return { action: 'leave', warnings };
  const head = backup.plan.revision;
  // Where the log was not applied, each entry that the database lacks may become a revision when etcd starts.
  const reachable = facts.startRevision ?? facts.revision + facts.entriesAhead;
  if (reachable >= head) {
    const differs =
      typeof facts.digest === 'string' && backup.digest !== null && !digestFits(backup.digest, facts.digest);
    const fork = `its revision ${head} is not the one that was backed up: the histories have diverged, and the backup continues in a new timeline`;
    return { action: 'leave', warnings: differs ? [...warnings, fork] : warnings };
  }
  const behind = `it ends at revision ${reachable}, and the newest backup is at ${head}`;
  if (isOldCopy(facts, known)) return { action: 'restore', reason: behind, moveAside: true };
  return { action: 'leave', warnings: [...warnings, `${behind}; ${whyLeft(facts)}`] };
}

/**
 * Returns whether the directory is an old copy. A single member behind its own backup has lost writes: an old disk was attached again. One
 * of several members catches up from the others. A member that was restored on purpose begins a new log, so it has fewer entries than
 * revisions.
 */
function isOldCopy(facts: DataDirFacts, known: KnownClusters): boolean {
  return facts.members <= 1 && facts.clusterId === known.newest && !wasRestored(facts);
}

/** Returns whether the data was restored on purpose, and recently enough that its log has not caught up with its revisions. */
export function wasRestored(facts: DataDirFacts): boolean {
  return facts.consistentIndex + 1n < BigInt(facts.revision);
}

function whyLeft(facts: DataDirFacts): string {
  if (facts.members > 1) return 'the other members bring it up to date';
  return 'it was restored to that point on purpose, so it is left unchanged';
}

function foreign(clusterId: bigint, known: KnownClusters): Decision {
  const ids = [...known.recorded].map((id) => id.toString(16)).join(', ');
  const reason = `it is the data of cluster ${clusterId.toString(16)}, and the backups are of ${ids}`;
  return { action: 'refuse', code: 'DATA_DIR_FOREIGN', reason };
}
