import type { EtcdFacts, ClusterReport } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { INVARIANT_IDS, TRUTHS, type InvariantId, type Invariants, type Truth } from '@etcd-ops/texts';
import type { BackupFacts } from './backups/backup-facts.ts';
import { describeEtcd } from './members/describe-etcd.ts';
import type { HealthFacts } from './health-facts.ts';
import { WATCHER_SILENT_MS } from './health-limits.ts';
import { isQuotaUnknown } from './members/judge-members.ts';
import { currentEtcd, hasFullSinceReading, restorableMs, unstoredLimitMs } from './report/judge-report.ts';
import { repositoryEvidence } from './backups/judge-repository.ts';
import { ruleOf } from './problems/problem-rules.ts';
import type { HealthProblem } from './problems/problem.ts';
import { recordedSettings } from './backups/recorded-facts.ts';

/**
 * An invariant is a condition that must hold for a cluster to be protected. Each function here looks for positive evidence of one:
 * - `chain`: the newest state can be restored from the store
 * - `history`: the backups are recent, and are of the running etcd's history
 * - `keys`: the configured encryption keys decrypt the newest backups
 * - `records`: the repository's `cluster.json` is intact
 * - `etcd`: the cluster has a quorum and free space
 * - `alerts`: notifications are delivered
 */
const EVIDENCE: Readonly<Record<InvariantId, (facts: HealthFacts, nowMs: number) => Truth>> = {
  chain: (facts, nowMs) => storedEvidence('chain', facts, nowMs),
  history: (facts, nowMs) => combine(comparedHistory(facts, nowMs), capturedHistory(facts, nowMs)),
  keys: (facts, nowMs) => storedEvidence('keys', facts, nowMs),
  records: (facts, nowMs) => storedEvidence('records', facts, nowMs),
  etcd: (facts, nowMs) => {
    const etcd = observedEtcd(facts, nowMs);
    // Watchers up to version 0.2 send no verdict. A lost quorum is then reported by a problem instead.
    return etcd === undefined || isQuotaUnknown(etcd) ? 'unknown' : truthOf(etcd.verdict?.quorum ?? 'yes');
  },
  alerts: ({ report }) =>
    report?.undelivered === undefined ? 'unknown' : report.undelivered.length === 0 ? 'yes' : 'no',
};

/** Returns whether each invariant holds. A problem can make it false or unknown. It is true only with positive evidence. */
export function judgeInvariants(facts: HealthFacts, problems: readonly HealthProblem[], nowMs: number): Invariants {
  // A problem's rule names the invariant that it `breaks`, and those that it `obscures`, which means makes unknown.
  const rules = problems.map(ruleOf);
  const judge = (id: InvariantId): Truth => {
    if (rules.some(({ breaks }) => breaks === id)) return 'no';
    return rules.some(({ obscures }) => obscures?.includes(id)) ? 'unknown' : EVIDENCE[id](facts, nowMs);
  };
  const invariants = Object.fromEntries(INVARIANT_IDS.map((id) => [id, judge(id)])) as Invariants;
  // If the newest backups are not known to be restorable (`chain`), it is also unknown whether a recent state can be restored.
  return invariants.chain !== 'yes' && invariants.history === 'yes'
    ? { ...invariants, history: 'unknown' }
    : invariants;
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

/** Returns an additional problem for each failed invariant that the existing problems do not explain. */
export function unexplained(invariants: Invariants, problems: readonly HealthProblem[]): HealthProblem[] {
  const explained = new Set(problems.map(ruleOf).map(({ breaks, explains }) => breaks ?? explains));
  return INVARIANT_IDS.filter((id) => invariants[id] === 'no' && !explained.has(id)).map((invariant) => ({
    id: 'invariant-broken',
    facts: { invariant },
  }));
}

/**
 * Returns whether a recent state of this etcd is known to be restorable, and no invariant has failed. The heartbeat to an external monitor
 * is sent only if this is true.
 */
export function isProtected(invariants: Invariants): boolean {
  return invariants.chain === 'yes' && invariants.history === 'yes' && !Object.values(invariants).includes('no');
}

/**
 * Returns whether a cluster without problems gets the verdict `all is well`. Only the checks `chain`, `history` and `etcd` must be known to
 * pass, because the other checks cannot be run from every machine.
 */
export function isWell(invariants: Invariants): boolean {
  return isProtected(invariants) && invariants.etcd === 'yes';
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

function readableBackups({ backups }: HealthFacts): BackupFacts | undefined {
  return backups instanceof EtcdOpsError ? undefined : backups;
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
  // A restorer of version 0.5 reports only the restorable state, and no invariants.
  const truth = truthOf(invariants === undefined && id === 'chain' ? restorable && 'yes' : invariants?.[id]);
  // A scan says nothing about a timeline that was uploaded after it.
  return truth === 'yes' && (restorable?.timeline ?? Infinity) < (durable?.timeline ?? 0) ? 'unknown' : truth;
}

/**
 * Decides whether the backups have the same history as the running etcd. If the watcher service is capturing changes, the answer is yes,
 * because the watcher checks for a diverged history whenever it resumes its watch.
 */
function capturedHistory({ report }: HealthFacts, nowMs: number): Truth {
  const storedMs = report && restorableMs(report);
  if (report === undefined || storedMs === undefined) return 'unknown';
  const { capture, schedules, repository } = report;
  // If deltas are disabled, each full snapshot is compared with etcd, and a missed snapshot is reported as a problem.
  if (schedules.deltaPeriodMs === 0) return 'yes';
  if (capture?.watching !== true) return 'unknown';
  // The defaults keep a capture without a position from looking behind the store.
  const { timeline = Infinity, revision = Infinity, headRevision = 0, lagMs = 0 } = capture;
  const storedEnd = repository?.restorable;
  if (
    storedEnd !== undefined &&
    (storedEnd.timeline - timeline || storedEnd.revision - Math.max(revision, headRevision)) > 0
  ) {
    // The store has a higher revision than the watcher service reports as captured. That is harmless if the watcher's report is older than
    // the upload. If the report is clearly newer, it should include the uploaded revision, so the two histories differ.
    if (Date.parse(capture.at) - Date.parse(storedEnd.at) > WATCHER_SILENT_MS) return 'no';
    if (storedEnd.timeline > timeline) return 'unknown';
  }
  return nowMs - storedMs + lagMs <= unstoredLimitMs(schedules.deltaPeriodMs) ? 'yes' : 'unknown';
}

/** Decides the same from the caller's own comparison of the backups with etcd (`compared`). */
function comparedHistory(facts: HealthFacts, nowMs: number): Truth {
  const { compared, writerHead } = facts;
  const { end, record } = readableBackups(facts) ?? {};
  if (compared === undefined || end === undefined) return 'unknown';
  if (compared.rows === 'other') return 'no';
  // An idle cluster may have compacted the changes of its newest revision. In that case, only the revision numbers can be compared.
  if (compared.ahead === 0) return 'yes';
  // etcd is ahead of the backups, and the store does not show since when. But the writer record may show that etcd was still at
  // the last backed-up revision. In that case, etcd has moved ahead only after the time in that record.
  const idleSeenMs = writerHead?.revision === end.revision ? Date.parse(writerHead.at) : 0;
  const limitMs = unstoredLimitMs(recordedSettings(record).snapshots?.deltaPeriodMs ?? 0);
  return compared.rows === 'same' && nowMs - Math.max(end.timeMs, idleSeenMs) <= limitMs ? 'yes' : 'unknown';
}
