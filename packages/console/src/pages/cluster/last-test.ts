import type { FleetCluster, Timeline } from '@etcd-ops/http-api';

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
