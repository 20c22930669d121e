// The six single checks of `-o json` and of the metric `etcdops_invariant`. They also supply the evidence without which an outcome is unknown.
import type { EtcdFacts, ClusterReport } from '@etcd-ops/bus';
import { comparePositions } from '@etcd-ops/core';
import { INVARIANT_IDS, TRUTHS, type InvariantId, type Invariants, type Truth } from '@etcd-ops/texts';
import { describeEtcd } from './members/describe-etcd.ts';
import { readableBackups, type HealthFacts } from './health-facts.ts';
import { WATCHER_SILENT_MS } from './health-limits.ts';
import { isQuotaUnknown } from './members/judge-members.ts';
import { currentEtcd, hasFullSinceReading } from './report/judge-report.ts';
import { repositoryEvidence } from './backups/judge-repository.ts';
import type { HealthProblem, ProblemId } from './problems/problem.ts';

const BROKEN_BY: Readonly<Record<InvariantId, readonly ProblemId[]>> = {
  chain: ['repository-gone', 'first-backup', 'no-backup', 'newest-not-restorable'],
  history: ['not-captured', 'not-stored', 'other-cluster'],
  keys: ['key-wrong', 'recipients-changed'],
  records: ['record-missing'],
  etcd: ['split', 'no-quorum', 'etcd-unreachable', 'corrupt', 'refuses-writes', 'almost-full'],
  alerts: ['alerts-undelivered'],
};

/** These problems break the chain only if they concern the newest backups. */
const EXPLAIN_CHAIN: readonly ProblemId[] = ['damaged', 'proof-failed', 'store-unreadable'];

/** Returns the invariant that fails as long as a problem lasts. */
export function brokenBy(problem: HealthProblem): InvariantId | undefined {
  if (problem.id === 'invariant-broken') return problem.facts.invariant;
  return INVARIANT_IDS.find((id) => BROKEN_BY[id].includes(problem.id));
}

/** Returns whether each invariant holds. It is true only with positive evidence. */
export function judgeInvariants(
  facts: HealthFacts,
  problems: readonly HealthProblem[],
  { nowMs, isCurrent }: { nowMs: number; isCurrent: boolean },
): Invariants {
  const has = (...ids: ProblemId[]): boolean => problems.some(({ id }) => ids.includes(id));
  const stored = (id: 'chain' | 'keys' | 'records'): Truth =>
    has('store-unreadable', 'repository-gone') ? 'unknown' : storedEvidence(id, facts, nowMs);
  const [chain, etcd, undelivered] = [stored('chain'), observedEtcd(facts, nowMs), facts.report?.undelivered];
  const isEtcdUnknown = etcd === undefined || isQuotaUnknown(etcd) || has('majority-elsewhere', 'quorum-unknown');
  const evidence: Invariants = {
    chain,
    history: chain === 'yes' && isCurrent ? 'yes' : 'unknown',
    keys: stored('keys'),
    records: stored('records'),
    etcd: isEtcdUnknown ? 'unknown' : truthOf(etcd.verdict?.quorum ?? 'yes'),
    alerts: undelivered === undefined ? 'unknown' : 'yes',
  };
  const broken = problems.flatMap((problem) => brokenBy(problem) ?? []);
  return { ...evidence, ...Object.fromEntries(broken.map((id) => [id, 'no'])) };
}

/** Returns the invariants whose feature is not configured. JSON reports them as true, and text output shows them as off. */
export function unconfigured(facts: HealthFacts): InvariantId[] {
  const chain = readableBackups(facts)?.chain;
  const isPlain = chain === undefined ? facts.report?.repository?.isPlainText : chain.recipients.length === 0;
  const isOff: Partial<Record<InvariantId, boolean | undefined>> = {
    keys: isPlain,
    alerts: facts.report?.hasNoReceiver,
  };
  return INVARIANT_IDS.filter((id) => isOff[id]);
}

/** Returns a problem for a broken chain, or for backups of another history, unless an existing problem explains that. */
export function unexplained(facts: HealthFacts, problems: readonly HealthProblem[], nowMs: number): HealthProblem[] {
  const explained = problems.map((one) => (EXPLAIN_CHAIN.includes(one.id) ? 'chain' : brokenBy(one)));
  // Without any backup, the chain is missing and not broken.
  const hasBackups = (readableBackups(facts)?.chain ?? facts.report?.repository?.restorable) !== undefined;
  const failed = [
    ...(hasBackups && storedEvidence('chain', facts, nowMs) === 'no' ? (['chain'] as const) : []),
    ...(isOtherHistory(facts) ? (['history'] as const) : []),
  ];
  return failed
    .filter((id) => !explained.includes(id))
    .map((invariant) => ({ id: 'invariant-broken', facts: { invariant } }));
}

/** Returns the member status that the caller has just read, or else the status that the watcher reported recently. */
export function observedEtcd({ members, report }: HealthFacts, nowMs: number): EtcdFacts | undefined {
  const isAnswered = members?.facts.endpoints.some(({ status }) => status !== undefined) === true;
  return isAnswered ? describeEtcd(members) : currentEtcd(report?.capture, nowMs);
}

/** Merges the evidence of several sources: any `no` wins, and otherwise any `yes`. */
function combine(...sources: Truth[]): Truth {
  return sources.includes('no') ? 'no' : sources.includes('yes') ? 'yes' : 'unknown';
}

function truthOf(word: string | undefined): Truth {
  return TRUTHS.find((truth) => truth === word) ?? 'unknown';
}

/**
 * Returns the result of one invariant, from both the caller's scan of the repository and the services' scan. The services' scan is needed
 * to notice backups that have gone missing.
 */
function storedEvidence(id: 'chain' | 'keys' | 'records', facts: HealthFacts, nowMs: number): Truth {
  const backups = readableBackups(facts);
  const ownTruth = backups === undefined ? 'unknown' : repositoryEvidence(backups)[id];
  const reported = facts.report === undefined ? 'unknown' : reportedEvidence(id, facts.report, nowMs);
  // A failure in the services' scan is ignored if a full snapshot has been stored since.
  return reported === 'no' && isReadingSuperseded(facts) ? ownTruth : combine(ownTruth, reported);
}

/** Returns whether the services' last scan of the repository is outdated, because a full snapshot has been stored since. */
export function isReadingSuperseded(facts: HealthFacts): boolean {
  const { report } = facts;
  if (report?.repository === undefined) return false;
  return (
    hasFullSinceReading(report) ||
    (readableBackups(facts)?.newestFull?.timeMs ?? 0) > Date.parse(report.repository.at) ||
    // The scan found no backup, but the caller has found one.
    (readableBackups(facts)?.chain !== undefined && report.repository.problems.some(({ id }) => id === 'no-backup'))
  );
}

function reportedEvidence(id: InvariantId, { repository, durable }: ClusterReport, nowMs: number): Truth {
  if (repository === undefined || nowMs > Date.parse(repository.expiresAt ?? '')) return 'unknown';
  const { restorable, invariants } = repository;
  const truth = truthOf(invariants?.[id]);
  // A scan says nothing about a timeline that was uploaded after it.
  return truth === 'yes' && (restorable?.timeline ?? Infinity) < (durable?.timeline ?? 0) ? 'unknown' : truth;
}

/** Returns whether the running etcd has another history than the backups, by the caller's comparison or by the watcher's report. */
function isOtherHistory({ compared, report }: HealthFacts): boolean {
  if (compared?.rows === 'other') return true;
  const [capture, storedEnd] = [report?.capture, report?.repository?.restorable];
  if (capture?.watching !== true || storedEnd === undefined) return false;
  // The defaults keep a capture without a position from looking behind the store.
  const { timeline = Infinity, revision = Infinity, headRevision = 0 } = capture;
  const isStoreAhead = comparePositions(storedEnd, { timeline, revision: Math.max(revision, headRevision) }) > 0;
  // A report that is clearly newer than the upload should include the uploaded revision.
  return isStoreAhead && Date.parse(capture.at) - Date.parse(storedEnd.at) > WATCHER_SILENT_MS;
}
