import {
  OUTCOME_IDS,
  worstLevel,
  type HealthLevel,
  type Invariants,
  type OutcomeId,
  type Outcomes,
} from '@etcd-ops/texts';
import { findProblems } from './find-problems.ts';
import type { HealthFacts, JudgeOptions, Observed } from './health-facts.ts';
import { currentLimitMs, OUTAGE_MS, RECOVERY_MS, WATCHER_SILENT_MS } from './health-limits.ts';
import { judgeInvariants, unexplained } from './invariants.ts';
import { judgeCurrent } from './judge-current.ts';
import { outageStart } from './members/judge-members.ts';
import { affects, fails, OUTAGE_IDS } from './outcome-rules.ts';
import { mostUrgentFirst, type HealthProblem, type JudgedProblem } from './problems/problem.ts';
import { withRecovery } from './recovery/unfinished-recovery.ts';

export interface Health {
  /** The worst outcome. It is at least a warning if there is a problem. */
  verdict: HealthLevel;
  outcomes: Outcomes;
  /** The cluster's own problems, most urgent first. */
  problems: JudgedProblem[];
  /** The results of six single checks, which are evidence for the outcomes. No caller may judge by them. */
  invariants: Invariants;
  /** Whether a heartbeat may promise that a recent state can be restored. */
  isProtected: boolean;
  /** What a caller that judges repeatedly passes as `observed` the next time. */
  observed: Observed;
}

/**
 * Judges the four outcomes of a cluster, for all commands, pages, conditions, metrics and notifications. It is a pure function.
 *
 * An outcome is critical if a problem proves that, or if its time has run out. That time never depends on the cause, so a restart within
 * the limit is not critical, and a change of the cause does not begin the count again.
 */
export function judgeCluster(facts: HealthFacts, options: JudgeOptions): Health {
  const { nowMs } = options;
  const found = findProblems(facts, options);
  const explained = [...found, ...unexplained(facts, found, nowMs)];
  const current = judgeCurrent(facts, explained, options);
  const problems = withRecovery(current.problems, facts.recovery);
  // A forgotten cluster is another one, which says nothing about this cluster.
  const all = [...problems, ...(facts.fleetProblems ?? []).filter(({ id }) => id !== 'cluster-forgotten')];
  const outageSinceMs = outageSince(facts, problems, nowMs);
  const isLate = hasPassed(current.deadlineMs, facts, nowMs);
  const isDown = hasPassed((outageSinceMs ?? Infinity) + OUTAGE_MS, facts, nowMs);
  const invariants = judgeInvariants(facts, problems, { nowMs, isCurrent: current.isRecent });
  const isRestorable = invariants.chain === 'yes' && invariants.keys === 'yes';
  const isKnown: Record<OutcomeId, boolean> = {
    current: current.isRecent,
    restorable: isRestorable,
    etcd: invariants.etcd === 'yes',
    // Losses show in the repository, so it must have been read.
    intact: invariants.chain !== 'unknown',
  };
  const isOverdue: Partial<Record<OutcomeId, boolean>> = { current: isLate, etcd: isDown };
  const levelOf = (id: OutcomeId): HealthLevel => {
    if (isOverdue[id] === true || all.some((one) => fails(id, one, options))) return 'critical';
    return all.some((one) => affects(id, one)) ? 'warning' : isKnown[id] ? 'good' : 'unknown';
  };
  const outcomes = Object.fromEntries(OUTCOME_IDS.map((id) => [id, levelOf(id)])) as Outcomes;
  const judged = problems.map((one) =>
    withSeverity(one, (isLate && affects('current', one)) || (isDown && OUTAGE_IDS.includes(one.id)), options),
  );
  return {
    verdict: worstLevel([...Object.values(outcomes), problems.length === 0 ? 'good' : 'warning']),
    outcomes,
    problems: mostUrgentFirst(judged),
    invariants,
    isProtected:
      current.isKnown &&
      isRestorable &&
      ![outcomes.current, outcomes.restorable, outcomes.etcd].includes('critical') &&
      invariants.etcd !== 'no' &&
      // A refused heartbeat is sent again, because nothing else could show that it works again.
      !problems.some((one) => one.id === 'alerts-undelivered' && one.facts.channel !== 'heartbeat'),
    observed: { currentAtMs: current.atMs, outageSinceMs },
  };
}

/**
 * Judges a daemon or fleet as a whole, from its own problems and the verdicts of its clusters.
 * @param options.blindSinceMs Since when the caller has been unable to judge the clusters.
 */
export function judgeFleet(
  problems: readonly HealthProblem[],
  clusters: readonly Pick<Health, 'verdict' | 'outcomes'>[],
  options: JudgeOptions & { blindSinceMs?: number | undefined },
): Pick<Health, 'verdict' | 'problems'> {
  const { nowMs, blindSinceMs = nowMs } = options;
  const isLate = nowMs - blindSinceMs > currentLimitMs() || clusters.some((one) => one.outcomes.current === 'critical');
  const judged = mostUrgentFirst(problems.map((one) => withSeverity(one, isLate && affects('current', one), options)));
  const levels = [...judged.map(({ severity }) => severity), ...clusters.map(({ verdict }) => verdict)];
  return { verdict: worstLevel(levels), problems: judged };
}

/** Gives a problem the severity that it has by itself, such as in the notification about a task. */
export function judgeProblem(problem: HealthProblem, nowMs: number): JudgedProblem {
  return withSeverity(problem, false, { nowMs });
}

function withSeverity(problem: HealthProblem, isOverdue: boolean, options: JudgeOptions): JudgedProblem {
  if (isOverdue) return { ...problem, severity: 'critical', isOverdue };
  return { ...problem, severity: OUTCOME_IDS.some((id) => fails(id, problem, options)) ? 'critical' : 'warning' };
}

/**
 * Returns when the current outage of etcd began, by the earliest source. If none says so, the outage has just begun for a witness that will
 * date it. Without any witness it may have any age.
 */
function outageSince(facts: HealthFacts, problems: readonly HealthProblem[], nowMs: number): number | undefined {
  const outage = problems.find(({ id }) => OUTAGE_IDS.includes(id));
  if (outage === undefined) return undefined;
  const { report, lease, alertedOutage, observed } = facts;
  const hasWatcher = nowMs - Date.parse(report?.capture?.at ?? '') <= WATCHER_SILENT_MS;
  // Beside a watcher, the lease counts only if it has recorded the silence, and not because it was not renewed.
  const isRecorded = (lease?.unseenSince ?? '') < (lease?.renewedAt ?? '');
  const unseenSince = hasWatcher && !isRecorded ? undefined : lease?.unseenSince;
  const starts = [outage.since, outageStart(report?.capture?.etcd), alertedOutage?.since, unseenSince];
  const times = starts.flatMap((at) => (at === undefined ? [] : Date.parse(at)));
  const hasWitness = observed !== undefined || hasWatcher;
  return times.length === 0 && !hasWitness ? -Infinity : Math.min(...times, observed?.outageSinceMs ?? nowMs, nowMs);
}

/** Returns whether a deadline has passed. A recovery that has stopped etcd postpones a deadline, unless that had passed before it began. */
function hasPassed(deadlineMs: number, facts: HealthFacts, nowMs: number): boolean {
  const { recovery, alertedOutage, stoppedForRestoreAt } = facts;
  const beganAt = recovery?.stopped === 'nothing' ? undefined : (recovery?.beganAt ?? alertedOutage?.excusedSince);
  // Without a recovery, the time is NaN and the comparison fails.
  const beganMs = Date.parse(beganAt ?? stoppedForRestoreAt ?? '');
  return nowMs >= (deadlineMs > beganMs ? Math.max(deadlineMs, beganMs + RECOVERY_MS) : deadlineMs);
}
