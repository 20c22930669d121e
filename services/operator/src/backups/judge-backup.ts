import { clusterState, judgeCluster, kindOf, ruleOf, type ClusterState, type HealthProblem } from '@etcd-ops/health';
import type { ClusterReport, ListAnswer } from '@etcd-ops/bus';
import { INVARIANT_TEXTS, type Invariants } from '@etcd-ops/texts';
import type { Finding } from '../control/conditions.ts';
import type { EtcdBackup } from '../resources/etcd-backup.ts';
import { describeForKubectl } from './remedies.ts';
import { explains, type Repair } from './running-repair.ts';

/** The information from which the conditions of an EtcdBackup are derived. */
export interface BackupFacts {
  /** The condition Accepted, which says whether the services run with the resource's spec. */
  accepted: Finding & { changedAtMs?: number | undefined; store?: string | undefined };
  /** The cluster's status report from the restorer service. It is absent if that service does not know the cluster, or does not respond. */
  line?: ClusterReport | undefined;
  /** The reason why the restorer service does not respond. */
  fleetProblem?: string | undefined;
  /** The newest range of restorable revisions in the store. `isCurrent` is true if no full snapshot was stored since the listing. */
  listed?: { range: ListAnswer['ranges'][number] | undefined; isCurrent: boolean; problem?: string } | undefined;
  /** All changes before this time are known to be uploaded. */
  storedUntilMs?: number | undefined;
  /** The EtcdTask that has stopped members on purpose, if any. The problems that this task causes are not reported. */
  repair?: Repair | undefined;
  operatorNamespace: string;
}

/** The status of the condition Ready for each state of a cluster. Ready stays True as long as the backups are current. */
const READY_BY_STATE: Record<ClusterState, Finding['status']> = {
  'no-quorum': 'False',
  corrupt: 'False',
  'refuses-writes': 'False',
  'keys-lost': 'False',
  'not-captured': 'False',
  'not-stored': 'False',
  'backup-fails': 'False',
  'proof-failed': 'False',
  'first-backup': 'False',
  'quorum-unknown': 'Unknown',
  'no-answer': 'Unknown',
  'member-down': 'True',
  'almost-full': 'True',
  'task-fails': 'True',
  'not-proven': 'True',
  fine: 'True',
};

export interface BackupProblem {
  /** Identifies the problem, and stays the same for as long as the problem lasts. */
  key: string;
  reason: string;
  message: string;
}

interface Judgement {
  ready: Finding;
  healthy: Finding;
  /** The problems that are not caused by a running task. The list is absent if the problems are unknown. */
  problems?: BackupProblem[];
}

/**
 * Derives an EtcdBackup's warnings and two conditions from what `etcd-ops status` shows: problems and invariants. Ready means that the
 * backups are current, and Healthy means that there is no problem at all. This function does no I/O.
 */
export function judgeBackup(backup: EtcdBackup, facts: BackupFacts, nowMs: number): Judgement {
  const { line: report, listed, repair, operatorNamespace } = facts;
  const withUnknownHealth = (ready: Finding): Judgement => ({ ready, healthy: { ...ready, status: 'Unknown' } });
  const obstacle = findObstacle(facts);
  if (obstacle !== undefined || report === undefined) {
    return withUnknownHealth(
      obstacle ?? startingFinding('The etcd-ops services have not reported the state of this EtcdBackup yet.'),
    );
  }
  const context = { backup, members: report.capture?.etcd?.members ?? [], operatorNamespace };
  const { invariants, problems: allProblems } = judgeCluster({ report }, { nowMs });
  const { state } = clusterState(allProblems, report, nowMs);
  // Detect a new EtcdBackup whose first full snapshot is unfinished. The uploader service already records an uploaded revision shortly
  // before that snapshot is complete.
  const isNew =
    report.last['full'] === undefined &&
    listed?.range === undefined &&
    report.failures.length === 0 &&
    (state === 'fine' || state === 'first-backup' || (state === 'not-captured' && report.durable === undefined));
  const readiness = judgeReadiness(state, allProblems, invariants);
  // If set, this finding replaces a Ready that would be True.
  const unconfirmed = readiness.status === 'True' ? missingEvidence(report, facts) : undefined;
  const unexplained = allProblems.filter((problem) => repair === undefined || !explains(repair, problem));
  const isRepairRunning = repair !== undefined && repair.endedMs === undefined;
  const isCatchingUp = (readiness.status !== 'True' || unconfirmed !== undefined) && !unexplained.some(isCritical);
  // A restore stops all members, so it is all that is reported until the backups have caught up or another problem is critical.
  if (repair?.reason === 'Restoring' && (isRepairRunning || isCatchingUp)) {
    return withUnknownHealth({ status: 'False', reason: repair.reason, message: repair.message });
  }
  if (isNew) {
    const message = describeForKubectl({ id: 'first-backup', facts: {} }, context);
    return withUnknownHealth({ status: 'False', reason: 'FirstBackup', message });
  }
  // A replacement stops only one member. It is shown first, in place of the problems that it causes.
  const isReplacing =
    repair?.reason === 'ReplacingMember' && (isRepairRunning || unexplained.length < allProblems.length);
  const problems = (isReplacing ? unexplained : allProblems).map((problem) => ({
    key: problemKey(problem),
    reason: reasonOf(problem.id),
    message: describeForKubectl(problem, context),
  }));
  const shown = isReplacing ? [repair, ...problems] : problems;
  const messages = shown.map(({ message }) => message);
  const ready = unconfirmed ?? {
    status: readiness.status,
    // The replacement is the reason of Ready only if no other problem affects the cluster's state.
    reason:
      isReplacing && readiness.status === 'True' && unexplained.every(({ id }) => kindOf(id).state === undefined)
        ? repair.reason
        : readiness.reason,
    message: [...(readiness.status === 'True' ? ['Backups are current.'] : []), ...messages].join('\n'),
  };
  if (shown[0] !== undefined) {
    return { ready, healthy: { status: 'False', reason: shown[0].reason, message: messages.join('\n') }, problems };
  }
  return { ready, healthy: unconfirmed ?? healthWithoutProblems(invariants), problems };
}

/** Returns why the backup cannot be assessed: its spec is not accepted, it is suspended, or the services do not answer. */
function findObstacle({ accepted, fleetProblem, operatorNamespace }: BackupFacts): Finding | undefined {
  if (accepted.status !== 'True') {
    return accepted;
  }
  if (accepted.reason === 'Suspended') {
    return { status: 'False', reason: 'Suspended', message: 'Nothing is backed up while suspend is true.' };
  }
  const pods = `Check the pods of the etcd-ops services and of NATS: \`kubectl -n ${operatorNamespace} get pods\`.`;
  return fleetProblem === undefined
    ? undefined
    : { status: 'Unknown', reason: 'FleetUnreachable', message: `${fleetProblem} ${pods}` };
}

/**
 * Derives the condition Ready from the cluster's state, and then from two invariants of the repository:
 * - `chain` passes if the store has a full snapshot, and the deltas after it have no gap.
 * - `history` passes if the backups end near this etcd's current revision.
 *
 * A problem `obscures` a check if it prevents the check from being evaluated.
 */
function judgeReadiness(
  state: ClusterState,
  problems: readonly HealthProblem[],
  invariants: Invariants,
): Omit<Finding, 'message'> {
  const stateReason = state === 'fine' ? 'Current' : reasonOf(state);
  // If etcd's changes are no longer being captured, the backups are not current, even if the state of the members is unknown.
  const status = problems.some(({ id }) => id === 'not-captured') ? 'False' : READY_BY_STATE[state];
  if (status !== 'True') {
    return { status, reason: stateReason };
  }
  // `isOpen` marks a data loss that is not resolved yet.
  if (problems.some(({ facts }) => 'isOpen' in facts && facts.isOpen)) {
    return { status: 'False', reason: 'KeysLost' };
  }
  const broken = (['chain', 'history'] as const).find((id) => invariants[id] === 'no');
  if (broken !== undefined) {
    // Take the reason from the problem that breaks or explains the invariant, if there is one.
    const { id = 'invariant-broken' } = problems[0] ?? {};
    return { status: 'False', reason: id === 'no-backup' ? 'NothingRestorable' : reasonOf(id) };
  }
  const obscuring = problems.find(({ id }) => id === 'store-unreadable');
  if (obscuring !== undefined) {
    return { status: 'Unknown', reason: reasonOf(obscuring.id) };
  }
  const critical = problems.find(isCritical);
  return { status, reason: state === 'fine' && critical !== undefined ? reasonOf(critical.id) : stateReason };
}

/** Returns why the backups cannot be reported as current yet, although no problem is known. */
function missingEvidence(
  { capture, schedules, durable, repository }: ClusterReport,
  { accepted, listed }: BackupFacts,
): Finding | undefined {
  const isReportedSinceChange = capture !== undefined && Date.parse(capture.at) > (accepted.changedAtMs ?? 0);
  // A delta period of 0 turns the capture off, so there is no watch to wait for.
  if (schedules.deltaPeriodMs > 0 && !(isReportedSinceChange && capture.watching)) {
    return startingFinding(
      capture?.waitsFor ?? 'The etcd-ops services have not yet started to back up changes with the current spec.',
    );
  }
  if (listed?.problem !== undefined) {
    return { status: 'Unknown', reason: 'StoreUnreadable', message: listed.problem };
  }
  if (listed === undefined || (listed.range === undefined && !listed.isCurrent)) {
    return startingFinding('The operator is listing the backups in the store.');
  }
  if (listed.range === undefined) {
    return {
      status: 'False',
      reason: 'NothingRestorable',
      message: 'The store contains no full snapshot for this EtcdBackup.',
    };
  }
  // A new timeline may have begun because etcd lost data. Whether data was lost is known only after the new timeline has been read from the
  // store.
  const isUnread = (repository?.restorable?.timeline ?? 1) < (capture?.timeline ?? durable?.timeline ?? 1);
  return isUnread
    ? startingFinding(
        'The revision history of etcd has changed, for example through a restore. The new history is being compared with the backups.',
      )
    : undefined;
}

function healthWithoutProblems(invariants: Invariants): Finding {
  if (invariants.history === 'yes' && invariants.etcd === 'yes') {
    return {
      status: 'True',
      reason: 'Healthy',
      message: 'etcd is serving requests, and its latest state can be restored.',
    };
  }
  const unknown = (['chain', 'history', 'etcd'] as const).filter((id) => invariants[id] !== 'yes');
  const message = unknown.map((id) => `It is not known whether ${INVARIANT_TEXTS[id].en}.`).join(' ');
  return { status: 'Unknown', reason: 'NoEvidence', message };
}

function isCritical(problem: HealthProblem): boolean {
  return 'severity' in problem && problem.severity === 'critical';
}

function startingFinding(message: string): Finding {
  return { status: 'Unknown', reason: 'Starting', message };
}

/** Converts an id such as `keys-lost` into a condition's reason, `KeysLost`. */
function reasonOf(id: string): string {
  return id.replaceAll(/(?:^|-)(\w)/g, (_, first: string) => first.toUpperCase());
}

/**
 * Returns a key that identifies a problem, and changes whenever a new alert would be sent for it. The problem's rule names two fields:
 * `per` distinguishes problems of the same kind, and `extent`, such as `members`, shows how far the problem has spread.
 */
function problemKey(problem: HealthProblem): string {
  const { per = '', extent = '' } = ruleOf(problem);
  const task = problem.id === 'task-fails' ? problem.facts.failure.of : undefined;
  const values: Record<string, unknown> = { since: problem.since, task, ...problem.facts };
  return JSON.stringify([problem.id, values[per], values[extent]]);
}
