import {
  affects,
  fails,
  judgeCluster,
  judgeFleet,
  PROBLEM_STATES,
  ruleOf,
  type Health,
  type HealthProblem,
  type JudgedProblem,
} from '@etcd-ops/health';
import type { ClusterReport, ListAnswer } from '@etcd-ops/bus';
import { OUTCOME_IDS, OUTCOME_TEXTS, type Outcomes } from '@etcd-ops/texts';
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
  /** The problems of the fleet as a whole. */
  serviceProblems?: readonly HealthProblem[] | undefined;
  /** The newest range of restorable revisions in the store. `isCurrent` is true if no full snapshot was stored since the listing. */
  listed?: { range: ListAnswer['ranges'][number] | undefined; isCurrent: boolean; problem?: string } | undefined;
  /** All changes before this time are known to be uploaded. */
  storedUntilMs?: number | undefined;
  /** The EtcdTask that has stopped members on purpose, if any. It is shown as the cause of the warnings that it explains. */
  repair?: Repair | undefined;
  operatorNamespace: string;
}

const READY_OUTCOMES = ['current', 'restorable', 'etcd'] as const;
const FIRST_BACKUP: HealthProblem = { id: 'first-backup', facts: {} };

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
 * Words the result of `judgeCluster` as an EtcdBackup's warnings and two conditions. Healthy is the verdict, and Ready follows from the
 * outcomes. What only the operator knows, such as a changed spec, can keep a condition from being True, but never makes it better.
 */
export function judgeBackup(backup: EtcdBackup, facts: BackupFacts, nowMs: number): Judgement {
  const { line: report, repair, serviceProblems: fleetProblems = [], operatorNamespace } = facts;
  const obstacle = findObstacle(facts);
  if (obstacle !== undefined || report === undefined) {
    const ready =
      obstacle ?? startingFinding('The etcd-ops services have not reported the state of this EtcdBackup yet.');
    // A suspended cluster is a warning, as in `etcd-ops status`.
    return { ready, healthy: { ...ready, status: ready.reason === 'Suspended' ? 'False' : 'Unknown' } };
  }
  const context = { backup, members: report.capture?.etcd?.members ?? [], operatorNamespace };
  const health = judgeCluster({ report, fleetProblems, stoppedForRestoreAt: repair?.stoppedAt }, { nowMs });
  // A problem of the services concerns the owner of an EtcdBackup only if it delays the backups.
  const delays = judgeFleet(fleetProblems, [health], { nowMs }).problems.filter((one) => affects('current', one));
  const all = [...health.problems, ...delays].toSorted(
    (left, right) => Number(isCritical(right)) - Number(isCritical(left)),
  );
  if (isFirstBackup(report, health)) {
    const message = (delays.length > 0 ? delays : [FIRST_BACKUP])
      .map((one) => describeForKubectl(one, context))
      .join('\n');
    const waiting = { status: 'False', reason: 'FirstBackup', message } as const;
    return { ready: waiting, healthy: waiting };
  }
  const unexplained = all.filter((problem) => repair === undefined || !explains(repair, problem));
  const problems = unexplained.map((problem) => ({
    key: problemKey(problem),
    reason: reasonOf(problem.id),
    message: describeForKubectl(problem, context),
  }));
  const isRunning = repair !== undefined && repair.endedMs === undefined;
  const task = isRunning || unexplained.length < all.length ? repair : undefined;
  const shown = task === undefined ? problems : [...problems, task];
  const message = shown.map((one) => one.message).join('\n');
  const doubt: Finding | undefined =
    task?.reason === 'Restoring' ? { status: 'False', reason: task.reason, message } : missingEvidence(report, facts);
  const ready = readinessOf({ ...health, problems: all }, { unexplained, task, message, nowMs });
  return {
    ready: doubt !== undefined && (ready.status !== 'False' || doubt.reason === 'Restoring') ? doubt : ready,
    healthy: healthOf(health, shown[0] === undefined ? doubt : { reason: shown[0].reason, message }),
    problems,
  };
}

/** Returns whether nothing is wrong, except that the first backup is awaited. Until a watcher takes a new cluster, it is not captured. */
function isFirstBackup({ failures, last, durable }: ClusterReport, { verdict, problems }: Health): boolean {
  const isAwaited = ({ id }: HealthProblem): boolean =>
    id === 'first-backup' || (id === 'not-captured' && durable === undefined);
  const isUntried = last['full'] === undefined && failures.length === 0;
  return isUntried && verdict === 'warning' && problems.length > 0 && problems.every(isAwaited);
}

/** Returns the condition Healthy. `cause` is the first problem, or else the reason why a good verdict may be outdated. */
function healthOf({ verdict, outcomes }: Health, cause: Omit<Finding, 'status'> | undefined): Finding {
  const hasProblem = verdict === 'warning' || verdict === 'critical';
  if (cause !== undefined) return { ...cause, status: hasProblem ? 'False' : 'Unknown' };
  if (verdict !== 'good') return noEvidence(outcomes);
  return {
    status: 'True',
    reason: 'Healthy',
    message: 'etcd is serving requests, and its latest state can be restored.',
  };
}

/** Returns the condition Ready. A deletion or a gap leaves it True, because the newest state is backed up. */
function readinessOf(
  { outcomes, problems }: Health,
  shown: { unexplained: readonly JudgedProblem[]; task: Repair | undefined; message: string; nowMs: number },
): Finding {
  const { unexplained, task, message, nowMs } = shown;
  const isFailed = outcomes.current === 'warning' || READY_OUTCOMES.some((id) => outcomes[id] === 'critical');
  if (isFailed || problems.some(isOpenLoss)) {
    const isCause = (one: HealthProblem): boolean =>
      affects('current', one) || isOpenLoss(one) || READY_OUTCOMES.some((id) => fails(id, one, { nowMs }));
    const cause = problems.find(isCause);
    return { status: 'False', reason: cause === undefined ? 'NotStored' : readyReasonOf(cause), message };
  }
  if (problems.some(({ id }) => id === 'store-unreadable')) {
    return { status: 'Unknown', reason: 'StoreUnreadable', message };
  }
  if (outcomes.current === 'unknown') return noEvidence(outcomes);
  const notable = unexplained.find((one) => isCritical(one) || PROBLEM_STATES.has(one.id));
  const reason = notable === undefined ? (task?.reason ?? 'Current') : readyReasonOf(notable);
  return { status: 'True', reason, message: `Backups are current.\n${message}`.trim() };
}

/** Returns whether etcd has restarted without its data. The newest backups are then those of an emptied etcd. */
function isOpenLoss({ facts }: HealthProblem): boolean {
  return 'isOpen' in facts && facts.isOpen;
}

/** Related problems share a reason of Ready. For example, an unreachable etcd is `NotCaptured`. */
function readyReasonOf(problem: HealthProblem): string {
  const { id } = problem;
  if (isOpenLoss(problem)) return 'KeysLost';
  return id === 'no-backup' ? 'NothingRestorable' : reasonOf(PROBLEM_STATES.get(id) ?? id);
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

function noEvidence(outcomes: Outcomes): Finding {
  const unknown = OUTCOME_IDS.filter((id) => outcomes[id] === 'unknown');
  const message = unknown.map((id) => `It is not known whether ${OUTCOME_TEXTS[id].en}.`).join(' ');
  return { status: 'Unknown', reason: 'NoEvidence', message };
}

function isCritical({ severity }: JudgedProblem): boolean {
  return severity === 'critical';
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
