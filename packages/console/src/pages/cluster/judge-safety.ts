import type { ClusterVerdict, FleetCluster, Timeline, Urgency } from '@etcd-ops/http-api';

export type Level = Urgency | 'unknown';
export type Safety = Exclude<ClusterVerdict['verdict'], 'critical' | 'warning'> | 'warned' | 'at-risk' | 'asking';

export interface SafetyFacts {
  /** The results of the invariants. They are undefined while there is no current response. */
  invariants: FleetCluster['invariants'];
  problems: number;
  /** Whether the first response is still pending. */
  isAsking: boolean;
}

/** Returns whether a recent state of the cluster can be restored. */
export function backupLevel(invariants: FleetCluster['invariants'] = {}): Level {
  // `keys` can only make the level worse, so it need not be known.
  const { chain, history, keys } = invariants;
  if ([chain, history, keys].includes('no')) return 'bad';
  return chain === 'yes' && history === 'yes' ? 'fine' : 'unknown';
}

/**
 * Chooses the headline of a cluster's page. As in `etcd-ops status`, the result is `well` (healthy) only if the invariants have passed. An
 * empty list of problems is not enough.
 */
export function judgeSafety({ invariants = {}, problems, isAsking }: SafetyFacts): Safety {
  if (Object.values(invariants).includes('no')) return 'at-risk';
  if (isAsking) return 'asking';
  if (backupLevel(invariants) !== 'fine' || invariants['etcd'] !== 'yes') return 'unknown';
  return problems === 0 ? 'well' : 'warned';
}

/** Chooses the headline for the verdict of `etcd-ops status`. `warnings` includes those that the page has found itself. */
export function safetyOf(answer: ClusterVerdict | undefined, warnings: number): Safety {
  if (answer === undefined) return 'unknown';
  const { verdict, invariants, writer } = answer;
  if (verdict === 'critical' || Object.values(invariants).includes('no')) return 'at-risk';
  if (verdict !== 'warning' && warnings === 0) return verdict;
  // There are warnings. The headline calls the cluster backed up only with a restorable chain and an active daemon.
  return invariants['chain'] === 'yes' && writer !== undefined ? 'warned' : 'unknown';
}

export type TestResult = { outcome: 'passed' | 'failed'; at: string } | { outcome: 'open' | 'unreadable' | 'none' };

/** Returns the result of the last test restore, from the services' report and from the verification records in the repository. */
export function lastTest(
  reported: FleetCluster['proof'],
  { provedAt, fulls, isProofUnknown }: Pick<Timeline, 'provedAt' | 'fulls' | 'isProofUnknown'>,
): TestResult {
  const [newestStored] = fulls
    .flatMap(({ proofs = [] }) => proofs.filter(({ proof }) => proof === 'chain'))
    .toSorted((left, right) => Date.parse(right.provedAt) - Date.parse(left.provedAt));
  // Prefer the services' report unless a stored result is newer, because the listing of the repository may be minutes old. Without a
  // stored result, its time is NaN and the comparison is false.
  const isReportNewer = reported !== undefined && !(Date.parse(newestStored?.provedAt ?? '') > Date.parse(reported.at));
  const latest = isReportNewer
    ? reported
    : newestStored && { verdict: newestStored.verdict, at: newestStored.provedAt };
  if (latest?.verdict === 'failed') return { outcome: 'failed', at: latest.at };
  if (latest?.verdict === 'unreadable') return { outcome: 'unreadable' };
  // A report has a `revision` if a test restore verified the backups up to that revision.
  const passedAt =
    isReportNewer && (reported.verdict === 'ok' || reported.revision !== undefined) ? reported.at : provedAt;
  if (passedAt !== undefined) return { outcome: 'passed', at: passedAt };
  if (isProofUnknown) return { outcome: 'unreadable' };
  return { outcome: latest?.verdict === 'open' ? 'open' : 'none' };
}
