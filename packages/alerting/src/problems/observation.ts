import {
  currentEtcd,
  ETCD_PROBLEMS,
  groupOf,
  judgeCluster,
  judgeFleet,
  ruleOf,
  SERVICE_PROBLEMS,
  type Health,
  type HealthFacts,
  type HealthProblem,
  type JudgedProblem,
  type LastStored,
  type Observed,
} from '@etcd-ops/health';
import { describeEtcd } from '@etcd-ops/health/members';
import type { LoggedAlert, ProblemGroup } from '@etcd-ops/bus';
import type { Survey } from './survey.ts';

/** An observed problem. `cluster` is absent for a problem of a whole daemon or fleet. */
export interface Finding {
  cluster?: string | undefined;
  problem: JudgedProblem;
  /** The group in which notifications combine this problem with the same problem of other clusters. A single cluster has none. */
  group?: ProblemGroup | undefined;
  /** True if the services cannot decrypt the backups. The advice then asks the user to supply the private key. */
  lacksKey?: boolean | undefined;
  /** Whether a standby daemon found the problem. A standby may be unable to reach some etcd members that other daemons can reach. */
  isOfStandby?: boolean;
  /** Whether a failed task is about to run again. The problem's alert does not fire during that wait. */
  isExpected?: boolean;
}

/** The observed state of all clusters at one time. */
export interface Observation {
  findings: Finding[];
  /** Returns whether this observation would have found the given problem if it existed. An unknown state never resolves an alert. */
  wouldShow: (alert: Pick<LoggedAlert, 'cluster' | 'id'>) => boolean;
  health?: ReadonlyMap<string, Health>;
  /** For each cluster whose repository was read, its last backups and test restores. */
  lastStored?: ReadonlyMap<string, LastStored>;
  /** True if the backups of every cluster are current, so that the heartbeat may be called. */
  isCurrent: boolean;
  clusters: number;
  /** Returns whether other clusters have a problem with the same cause, such as a shared store. */
  isShared?: (finding: Finding) => boolean;
}

/** Returns an observation that can make alerts fire, but never resolves an alert. */
export function partialObservation(findings: Finding[]): Observation {
  return { findings, wouldShow: () => false, isCurrent: false, clusters: 0 };
}

/** Judges one survey after another, and passes on what the earlier ones have shown. */
export class SurveyJudge {
  /** The times are by the monotonic clock, so that a step of the wall clock neither causes nor delays a page. */
  #observed = new Map<string, Observed>();
  #sightedMs: number | undefined;

  judge(survey: Survey, { nowMs, monotonicMs }: { nowMs: number; monotonicMs: number }): Observation {
    const { extent, problems: fleetProblems } = survey;
    const toWallMs = nowMs - monotonicMs;
    if (extent !== 'blind' || this.#sightedMs === undefined) this.#sightedMs = monotonicMs;
    const health = new Map<string, Health>();
    const sources = new Map<string, KnownSources>();
    const lastStored = new Map<string, LastStored>();
    const findings: Finding[] = [];
    for (const [cluster, facts] of survey.clusters) {
      const { report } = facts;
      const observed = shifted(this.#observed.get(cluster), toWallMs);
      const judged = judgeCluster({ ...facts, fleetProblems, observed }, { nowMs });
      // A fleet-wide problem is reported once, so it is taken only from the first cluster.
      for (const problem of judged.problems) {
        const group = survey.clusters.size > 1 ? groupOf(problem, report) : undefined;
        const details = { group, lacksKey: report?.repository?.lacksKey, isOfStandby: extent === 'standby' };
        if (!ruleOf(problem).isFleetWide) findings.push({ cluster, problem, ...details });
        else if (health.size === 0) findings.push({ problem });
      }
      health.set(cluster, judged);
      sources.set(cluster, knownSources(facts, judged.problems, nowMs));
      if (report?.repository?.lastStored !== undefined) lastStored.set(cluster, report.repository.lastStored);
    }
    const remembered = [...health].map(([cluster, { observed }]) => [cluster, shifted(observed, -toWallMs)] as const);
    this.#observed = new Map(remembered);
    const fleet = judgeFleet(fleetProblems, [...health.values()], { nowMs, blindSinceMs: this.#sightedMs + toWallMs });
    const isRead = wouldShowCheck(sources, !fleetProblems.some(({ id }) => id === 'services-unknown'));
    return {
      findings: [...fleet.problems.map((problem) => ({ problem })), ...findings],
      wouldShow: (alert) => survey.wouldShow?.(alert) ?? (extent === 'complete' && isRead(alert)),
      health,
      ...(extent === 'complete' && { lastStored }),
      isCurrent:
        extent === 'complete' &&
        survey.isConfirmed !== false &&
        health.size > 0 &&
        [...health.values()].every(({ isProtected }) => isProtected),
      clusters: health.size,
      isShared: sharedCauseCheck(survey.clusters),
    };
  }
}

function shifted({ currentAtMs, outageSinceMs }: Observed = {}, byMs: number): Observed {
  const shift = (timeMs: number | undefined) => (timeMs === undefined ? undefined : timeMs + byMs);
  return { currentAtMs: shift(currentAtMs), outageSinceMs: shift(outageSinceMs) };
}

function sharedCauseCheck(clusters: Survey['clusters']): (finding: Finding) => boolean {
  return ({ cluster, problem }) => {
    const group = groupOf(problem, clusters.get(cluster ?? '')?.report);
    return (
      group.isOneCause &&
      [...clusters].some(([name, { report }]) => name !== cluster && groupOf(problem, report).key === group.key)
    );
  };
}

/** Which of the three sources of problems (members, tasks and repository) could be read for a cluster. */
type KnownSources = Record<'members' | 'tasks' | 'repository', boolean>;

function knownSources(
  { report, members }: HealthFacts,
  problems: readonly HealthProblem[],
  nowMs: number,
): KnownSources {
  const has = (...ids: HealthProblem['id'][]): boolean => problems.some(({ id }) => ids.includes(id));
  if (report === undefined) return { members: false, tasks: false, repository: false };
  const capturesChanges = report.schedules.deltaPeriodMs > 0;
  const etcd = members === undefined ? currentEtcd(report.capture, nowMs) : describeEtcd(members);
  // An outage of etcd hides other problems of the members, and also causes task failures. The state of both members and tasks is then
  // treated as unknown.
  const hasOutage = has('etcd-unreachable', 'no-quorum', 'quorum-unknown', 'split', 'majority-elsewhere');
  return {
    members: !hasOutage && (etcd !== undefined || !capturesChanges),
    tasks: !hasOutage && !has('first-backup') && (!capturesChanges || report.capture?.watching === true),
    repository: report.repository !== undefined && !has('store-unreadable', 'repository-gone'),
  };
}

/** Returns the function that decides whether the source of an alert's problem was read, so that its absence means something. */
function wouldShowCheck(known: ReadonlyMap<string, KnownSources>, areServicesKnown: boolean): Observation['wouldShow'] {
  return ({ cluster, id }) => {
    // An alert without a cluster is about the services. Any complete observation disproves `no-daemon`.
    if (cluster === undefined) return id === 'no-daemon' || areServicesKnown;
    const sources = known.get(cluster);
    // Resolve the alerts of a cluster that was removed. If NATS lists no cluster at all, keep the alerts. It is more likely that NATS has
    // lost its data than that every cluster was removed.
    if (sources === undefined) return known.size > 0;
    if (id in ETCD_PROBLEMS) return sources.members;
    return id in SERVICE_PROBLEMS ? sources.tasks : sources.members && sources.repository;
  };
}
