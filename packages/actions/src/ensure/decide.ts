import {
  type DataDirFacts,
  type DataDirState,
  digestFits,
  type Provenance,
  type RestorePlan,
  type Warning,
} from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { describeOtherCluster, whoseData, type KnownClusters } from './known-cluster.ts';

/** The facts by which `ensure` tells this cluster's data from another cluster's. */
export interface Ownership extends KnownClusters {
  /** The cluster id that a new etcd would derive from the given members and cluster token. */
  configured: bigint;
  provenance?: Provenance | undefined;
  allowOtherCluster?: boolean;
}

/** The newest restorable state of the repository; undefined when it holds no backup. */
export interface NewestBackup {
  plan: RestorePlan;
  /** The digest of the rows of the newest revision. The digest may be encrypted, and is null if unknown. */
  digest: string | null;
}

export type EnsureNote = Warning | LocalizedText;

export type Decision =
  | { action: 'leave'; warnings: EnsureNote[] }
  | { action: 'restore'; reason: LocalizedText; moveAside: boolean }
  /** There is no data and no backup, so etcd starts a new cluster if the caller allows that. */
  | { action: 'begin' }
  | {
      action: 'refuse';
      code: 'DATA_DIR_FOREIGN' | 'DATA_DIR_IN_USE';
      reason: string | LocalizedText;
      remedy?: LocalizedText;
      continueWith?: string;
    };

/**
 * Refuses the data directory of a member that was removed from its cluster. etcd would exit if it were started on this directory, and a
 * restore would start a second cluster.
 */
const REMOVED: Decision = {
  action: 'refuse',
  code: 'DATA_DIR_FOREIGN',
  reason: 'the data belongs to a member that has been removed from the cluster',
  remedy: {
    en: 'Rejoin the member with `etcd-ops recover member NAME --peer-urls URL`, which starts the member without its old data. Nothing was changed.',
    zh: '该成员已从集群中移除。请用 `etcd-ops recover member 名称 --peer-urls URL` 让它不带这些数据重新加入。未改动任何内容。',
  },
};

/** Decides what `etcd-ops ensure` does with a member's data directory before etcd starts. It is pure, so tests can cover every case. */
export function decide(state: DataDirState, backup: NewestBackup | undefined, known: Ownership): Decision {
  switch (state.kind) {
    case 'running': {
      const who = state.pid === undefined ? 'another process' : `process ${state.pid}`;
      return { action: 'refuse', code: 'DATA_DIR_IN_USE', reason: `${state.path} is locked by ${who}` };
    }
    case 'foreign':
      return { action: 'refuse', code: 'DATA_DIR_FOREIGN', reason: state.reason };
    case 'missing':
      if (backup === undefined) return { action: 'begin' };
      return {
        action: 'restore',
        reason: { en: 'there is no data in the directory', zh: '没有数据' },
        moveAside: false,
      };
    case 'broken':
      if (state.clusterId !== undefined && isForeign(state.clusterId, known)) {
        return refuseForeign(state.clusterId, known);
      }
      return { action: 'restore', reason: { en: state.reason, zh: `数据已损坏（${state.reason}）` }, moveAside: true };
    case 'healthy':
      return decideHealthy(state, backup, known);
  }
}

function decideHealthy(
  { facts, warnings }: { facts: DataDirFacts; warnings: EnsureNote[] },
  backup: NewestBackup | undefined,
  known: Ownership,
): Decision {
  if (isForeign(facts.clusterId, known)) return refuseForeign(facts.clusterId, known);
  if (facts.isRemoved === true) return REMOVED;
  if (backup === undefined) return { action: 'leave', warnings };
  const backupRevision = backup.plan.revision;
  // If the WAL was not replayed, use an upper bound: each WAL entry that is not in the database yet may add one revision when etcd starts.
  const dirRevision = facts.startRevision ?? facts.revision + facts.entriesAhead;
  if (dirRevision >= backupRevision) {
    // `facts.digest` is of the directory's rows at `backupRevision`. Without both digests, no divergence can be shown.
    const differs =
      typeof facts.digest === 'string' && backup.digest !== null && !digestFits(backup.digest, facts.digest);
    const forkWarning = {
      en: `revision ${backupRevision} in the data directory differs from revision ${backupRevision} in the backups. The histories have diverged, so new backups will go to a new timeline (a separate backup history)`,
      zh: `其 revision ${backupRevision} 与备份中的不同：历史已分叉，备份将在新的时间线中继续`,
    };
    return { action: 'leave', warnings: differs ? [...warnings, forkWarning] : warnings };
  }
  const behind = {
    en: `the data directory ends at revision ${dirRevision}, and the newest backup is at revision ${backupRevision}`,
    zh: `其数据止于 revision ${dirRevision}，而最新的备份在 ${backupRevision}`,
  };
  if (isOldCopy(facts, known)) return { action: 'restore', reason: behind, moveAside: true };
  const { en, zh } = whyLeft(facts);
  return { action: 'leave', warnings: [...warnings, { en: `${behind.en}; ${en}`, zh: `${behind.zh}；${zh}` }] };
}

/**
 * Returns whether the data directory is an outdated copy. A single-member cluster that is behind its own backup has lost writes, for
 * example because an old disk was attached again. There are two exceptions:
 * - A member of a larger cluster catches up from the other members.
 * - A member that was restored on purpose is meant to be behind. A cluster ID that this cluster used earlier counts as such a restore.
 */
function isOldCopy(facts: DataDirFacts, known: Ownership): boolean {
  return facts.members <= 1 && facts.clusterId === known.newest && !wasRestored(facts);
}

/** Returns whether the data was recently restored on purpose. Its new raft log then still has fewer entries than revisions. */
export function wasRestored(facts: DataDirFacts): boolean {
  return facts.consistentIndex + 1n < BigInt(facts.revision);
}

function whyLeft(facts: DataDirFacts): LocalizedText {
  if (facts.members > 1) return { en: 'the other members will bring this member up to date', zh: '其他成员会使其跟上' };
  return {
    en: 'the data directory was restored to an earlier revision on purpose, so it is left unchanged',
    zh: '它是有意恢复到该位置的，因此保持不变',
  };
}

/** Only proof of another cluster counts, because a refusal keeps etcd from starting. */
function isForeign(clusterId: bigint, known: Ownership): boolean {
  if (known.allowOtherCluster === true || clusterId === known.configured) return false;
  return whoseData(clusterId, known.provenance, known) === 'other';
}

function refuseForeign(clusterId: bigint, known: KnownClusters): Decision {
  const reason = describeOtherCluster(clusterId, known);
  return { action: 'refuse', code: 'DATA_DIR_FOREIGN', reason, continueWith: '--allow-other-cluster' };
}
