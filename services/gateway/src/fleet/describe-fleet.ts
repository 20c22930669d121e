import { setImmediate as nextTurn } from 'node:timers/promises';
import type { FailureDescription } from '@etcd-ops/texts/failures';
import {
  currentEtcd,
  describeProblem,
  findFleetProblems,
  groupOf,
  isCapturing,
  judgeCluster,
  unconfigured,
  judgeFleet,
  isProofUnknown,
  newestProof,
  restorableMs,
  summarizeAlarms,
  fleetReach,
} from '@etcd-ops/health';
import { databaseBytes, isAlmostFull } from '@etcd-ops/health/members';
import type { ClusterReport } from '@etcd-ops/bus';
import { EtcdOpsError, ERROR_CODES, type ErrorCode } from '@etcd-ops/core';
import {
  CLUSTER_STATES,
  type ClusterProblem,
  type DescribedFailure,
  type Fleet,
  type FleetCluster,
} from '@etcd-ops/http-api';
import { nextTicks } from '@etcd-ops/service-kit/schedules';
import { HEALTH_LEVELS, type Language } from '@etcd-ops/texts';
import { clusterState } from './cluster-state.ts';
import type { FleetReports } from './fleet-lines.ts';

/** `tick` is the first scheduled time after `fromMs`, so it is the answer for any time in between. */
interface CachedTick {
  fromMs: number;
  tick: string;
}

const CACHED_TICKS_MAX = 1_000;
/** Caches the next run time of each cron schedule. Computing it takes a millisecond, and most clusters share the same schedule. */
const tickCache = new Map<string, CachedTick>();

/** Returns when the next full snapshot is due, or undefined if none is scheduled. */
function nextFull(schedules: ClusterReport['schedules'], nowMs: number): string | undefined {
  const key = `${schedules.timezone} ${schedules.full}`;
  const cached = tickCache.get(key);
  if (cached !== undefined && cached.fromMs <= nowMs && nowMs < Date.parse(cached.tick)) return cached.tick;
  const { full: tick } = nextTicks(schedules, nowMs);
  if (tickCache.size >= CACHED_TICKS_MAX) tickCache.clear();
  if (tick !== undefined) tickCache.set(key, { fromMs: nowMs, tick });
  return tick;
}

/** Describes an error in the user's language. */
export type Describe = (error: EtcdOpsError) => FailureDescription;

/** The settings of one request that determine how texts about a cluster are worded. */
export interface Wording {
  describe: Describe;
  language: Language;
  /** The flags that a printed command needs to connect to the fleet or daemon. */
  flags: readonly string[];
}

const URGENCIES = { good: 'fine', unknown: 'fine', warning: 'look', critical: 'bad' } as const;

/**
 * The number of clusters to process before yielding to the event loop. A browser requests the console's scripts while the cluster list is
 * being built, and those requests must not have to wait.
 */
const CLUSTERS_PER_TURN = 100;

/** Converts the reports of all clusters into the console's list, with the worst verdict first. */
export async function describeClusters(fleet: FleetReports, wording: Wording): Promise<FleetCluster[]> {
  const described: FleetCluster[] = [];
  for (const report of fleet.clusters) {
    described.push(withDeletion(describeReport(report, fleet, wording), report));
    if (described.length % CLUSTERS_PER_TURN === 0) await nextTurn();
  }
  return described.toSorted(worstFirst);
}

/** Returns the problems of the services, and the verdict for them and the given clusters together. */
export function describeInstallation(
  fleet: Omit<FleetReports, 'clusters'>,
  clusters: readonly Pick<FleetCluster, 'verdict' | 'outcomes'>[],
  { language, flags }: Wording,
): Omit<Fleet, 'clusters'> {
  const { verdict, problems } = judgeFleet(findFleetProblems(fleet), clusters, { nowMs: fleet.atMs });
  const described = problems.map((problem) => describeProblem(problem, { language, flags: fleetReach(flags) }));
  return { asOf: new Date(fleet.atMs).toISOString(), verdict, ...(described.length > 0 && { problems: described }) };
}

/** Finds the mass-deletion alarm to which a reported problem refers. */
function alarmFields(
  { cluster, deletions }: ClusterReport,
  facts: object,
  flags: readonly string[],
): Pick<ClusterProblem, 'deletion' | 'unpin' | 'hasVolumes'> {
  // The facts of such a problem are the alarm object itself, so they are compared by identity.
  const alarms = deletions?.alarms?.filter((alarm) => alarm === facts) ?? [];
  const deletion = facts === deletions?.newest ? deletions.newest : summarizeAlarms(alarms)?.newest;
  if (deletion === undefined) return {};
  const { pin, volumes = [], unreadClaims = 0 } = alarms[0] ?? {};
  const connectionFlags = ['--cluster-name', cluster, ...fleetReach(flags)(['unpin'])];
  return {
    deletion,
    ...(pin !== undefined && { unpin: { pin, command: ['etcd-ops', 'unpin', pin, ...connectionFlags] } }),
    ...((volumes.some(({ now }) => now === undefined) || unreadClaims > 0) && { hasVolumes: true }),
  };
}

/**
 * Adds an unresolved mass-deletion alarm to a cluster's entry in the console's list. The alarm is shown separately from the cluster's
 * state, because the cluster and its backups may be healthy after an accidental deletion.
 */
function withDeletion(cluster: FleetCluster, { deletions }: ClusterReport): FleetCluster {
  if (deletions === undefined) return cluster;
  // `open` counts all unresolved alarms, including the newest.
  return { ...cluster, deletion: { ...deletions.newest, others: deletions.open - 1 } };
}

/** Sorts by verdict, then by state, and finally by name. */
function worstFirst(left: FleetCluster, right: FleetCluster): number {
  return (
    HEALTH_LEVELS.indexOf(right.verdict) - HEALTH_LEVELS.indexOf(left.verdict) ||
    CLUSTER_STATES.indexOf(left.state) - CLUSTER_STATES.indexOf(right.state) ||
    (left.name < right.name ? -1 : 1)
  );
}

/** Evaluates the health of one cluster, and returns its row in the console's list. */
export function describeReport(
  report: ClusterReport,
  fleet: Omit<FleetReports, 'clusters'>,
  { describe, language, flags }: Wording,
): FleetCluster {
  const nowMs = fleet.atMs;
  const { cluster: name, labels = {}, capture, last, schedules } = report;
  const proven = newestProof(report);
  const fleetProblems = findFleetProblems(fleet);
  const { verdict, outcomes, problems, invariants } = judgeCluster({ report, fleetProblems }, { nowMs });
  const { state, since, counts, failure } = clusterState(problems, report, nowMs);
  const restorableTo = restorableMs(report);
  const capturing = isCapturing(report, nowMs);
  // The last known revision of an unreachable cluster may be outdated, so it cannot show how far the backups lag.
  const isUnreachable =
    state === 'no-answer' || (capture?.watching === false && currentEtcd(capture, nowMs)?.verdict?.quorum !== 'yes');
  const { revision, headRevision } = (isUnreachable ? undefined : capture) ?? {};
  const bytes = databaseBytes(capture?.etcd) ?? last['full']?.plainBytes;
  const nextFullAt = nextFull(schedules, nowMs);
  const described = problems.map((problem) => ({
    ...describeProblem(problem, {
      language,
      cluster: name,
      flags: fleetReach(flags),
      lacksKey: report.repository?.lacksKey === true,
    }),
    group: groupOf(problem, report),
    ...alarmFields(report, problem.facts, flags),
  }));
  return {
    name,
    labels,
    verdict,
    outcomes,
    problems: described,
    invariants,
    unconfigured: unconfigured({ report }),
    ...(verdict === 'unknown' && { isUnconfirmed: true }),
    ...(proven === undefined && isProofUnknown(report) && { isProofUnknown: true }),
    state,
    urgency: URGENCIES[verdict],
    ...(since === undefined ? {} : { since }),
    ...(counts === undefined ? {} : { counts }),
    ...(failure === undefined ? {} : { failure: describeStanding(failure, describe) }),
    ...(restorableTo === undefined ? {} : { restorableTo: new Date(restorableTo).toISOString() }),
    ...(capturing === undefined ? {} : { isCapturing: capturing }),
    ...(proven === undefined ? {} : { proof: proofOf(proven) }),
    ...(revision === undefined || headRevision === undefined ? {} : { behind: Math.max(0, headRevision - revision) }),
    ...(bytes === undefined ? {} : { databaseBytes: bytes }),
    ...(capture?.etcd?.quotaBytes === undefined ? {} : { quotaBytes: capture.etcd.quotaBytes }),
    ...(isAlmostFull(capture?.etcd) ? { isAlmostFull: true } : {}),
    ...(capture?.written === undefined ? {} : { written: capture.written }),
    ...(last['full'] === undefined ? {} : { lastFull: { at: last['full'].at, ok: last['full'].ok } }),
    ...(nextFullAt === undefined ? {} : { nextFull: nextFullAt }),
  };
}

function proofOf({ at, verdict, revision }: NonNullable<ClusterReport['proven']>): NonNullable<FleetCluster['proof']> {
  return { at, verdict, ...(revision === undefined ? {} : { revision }) };
}

/** Describes a failure that a service has reported, in the user's language. `of` names what failed: a kind of task, or `capture`. */
export function describeStanding(failure: ClusterReport['failures'][number], describe: Describe): DescribedFailure {
  const { of, at, code, message, remedy, facts = {} } = failure;
  // A newer service may send error codes that this version does not know.
  if (!Object.hasOwn(ERROR_CODES, code)) {
    return { of, at, code, title: message, detail: message, remedy: remedy ?? '' };
  }
  const error = EtcdOpsError.relayed(code as ErrorCode, {
    message,
    facts,
    ...(remedy === undefined ? {} : { remedy }),
  });
  const described = describe(error);
  const omitted = described.isWhyOmitted && { isDetailOmitted: described.isWhyOmitted };
  return {
    of,
    at,
    code,
    title: described.message,
    message,
    detail: described.why,
    ...omitted,
    remedy: described.remedy,
  };
}
