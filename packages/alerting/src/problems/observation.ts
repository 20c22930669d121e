import {
  currentEtcd,
  ETCD_PROBLEMS,
  groupOf,
  isProtected,
  judgeApply,
  judgeCluster,
  judgeNodes,
  judgeServices,
  ruleOf,
  SERVICE_PROBLEMS,
  type HealthFacts,
  type HealthProblem,
  type LastStored,
} from '@etcd-ops/health';
import { describeEtcd } from '@etcd-ops/health/members';
import {
  askFleetPage,
  failureOf,
  fleetId,
  isNotPermitted,
  isNotServed,
  isStreamMissing,
  runningServices,
  type Bus,
  type ClusterReport,
  type FleetAnswer,
  type LoggedAlert,
  type ProblemGroup,
  type RunningServices,
} from '@etcd-ops/bus';
import type { Invariants } from '@etcd-ops/texts';
import { HEARTBEAT_CHANNEL } from '../notify/heartbeat.ts';

/** An observed problem. `cluster` is absent for a problem of a whole daemon or fleet. */
export interface Finding {
  cluster?: string | undefined;
  problem: HealthProblem;
  /** The group in which notifications combine this problem with the same problem of other clusters. A single cluster has none. */
  group?: ProblemGroup | undefined;
  /** True if the services cannot decrypt the backups. The advice then asks the user to supply the private key. */
  lacksKey?: boolean | undefined;
  /** Whether a standby daemon found the problem. A standby may be unable to reach some etcd members that other daemons can reach. */
  isOfStandby?: boolean;
  /** Whether the problem exists only because the daemon is temporarily waiting. The problem's alert does not fire during that wait. */
  isExpected?: boolean;
}

/** The observed state of all clusters at one time. */
export interface Observation {
  findings: Finding[];
  /** Returns whether this observation would have found the given problem if it existed. An unknown state never resolves an alert. */
  wouldShow: (alert: Pick<LoggedAlert, 'cluster' | 'id'>) => boolean;
  /** For each cluster, which health conditions hold, such as an unbroken chain of backups. */
  invariants?: ReadonlyMap<string, Invariants>;
  /** For each cluster whose repository was read, its last backups and test restores. */
  lastStored?: ReadonlyMap<string, LastStored>;
  /** True if the backups of every cluster are current, so that the heartbeat may be called. */
  isCurrent: boolean;
  clusters: number;
  /** Returns whether other clusters have a problem with the same cause, such as a shared store. */
  isShared?: (finding: Finding) => boolean;
}

type ClusterFacts = HealthFacts & { report: ClusterReport };

export interface ObserveOptions {
  nowMs: number;
  /** All services run in this process, so none can be missing. */
  isAlone?: boolean;
  /** If set, each repository's cached state is first checked against its store. If a store times out, `isCurrent` is false. */
  confirm?: true | undefined;
  /** Returns the details about a cluster that only this process knows. */
  factsOf?: (report: ClusterReport) => Promise<ClusterFacts>;
}

/**
 * Evaluates the health of all clusters from the same reports as the console. Services that do not respond are reported as a problem.
 * @throws EtcdOpsError BUS_UNREACHABLE only if this NATS user still has the permissions of version 0.4 or earlier.
 */
export async function observeServices(bus: Bus, options: ObserveOptions): Promise<Observation> {
  const { nowMs, confirm, isAlone = false, factsOf = (report) => Promise.resolve({ report }) } = options;
  let services: RunningServices | undefined;
  const reports: ClusterReport[] = [];
  let isConfirmed = true;
  let lastApply: FleetAnswer['lastApply'];
  let nodes: FleetAnswer['degradedNodes'];
  try {
    for (let after: string | undefined, isFirst = true; isFirst || after !== undefined; isFirst = false) {
      const page = await askFleetPage(bus, { after, confirm });
      isConfirmed &&= page.confirmed !== false;
      reports.push(...page.clusters);
      services ??= page.services;
      nodes ??= page.degradedNodes;
      lastApply ??= page.lastApply;
      after = page.next;
    }
  } catch (error) {
    if (isNotPermitted(error)) throw error;
    // The restorer service has not answered. Find the most specific cause: NATS has lost its streams, or services are not running.
    if (!isAlone && bus.connected && (await fleetId(bus).then(() => false, isStreamMissing))) {
      return partialObservation([{ problem: { id: 'nats-empty', facts: { storeFlags: [] } } }]);
    }
    const running = isAlone || !isNotServed(error) ? undefined : await runningServices(bus).catch(() => undefined);
    // `running` is undefined if the services were not checked, or could not be checked.
    if (running?.['restorer'] !== false) return noDaemonObservation(error);
    return partialObservation(judgeServices(running).map((problem) => ({ problem })));
  }
  // The reply of the restorer service lists the running services only if a recent request has cached them. Otherwise look them up here.
  if (!isAlone) services ??= await runningServices(bus).catch(() => ({}));
  const judged = judgeClusters(await Promise.all(reports.map(factsOf)), isAlone ? undefined : services, nowMs);
  return withNodes({ ...withApply(judged, lastApply), isCurrent: judged.isCurrent && isConfirmed }, nodes);
}

/**
 * Adds the problems of the most recent `etcd-ops apply`, which the restorer service reports. That service cannot report them if it runs
 * version 0.7, or has not searched the stores yet. In those two cases, firing alerts about `apply` are not resolved.
 */
function withApply(observation: Observation, lastApply: FleetAnswer['lastApply']): Observation {
  const isKnown: Record<string, boolean> = {
    'apply-failed': lastApply !== undefined,
    'cluster-forgotten': lastApply?.forgotten !== undefined,
  };
  return {
    ...observation,
    findings: [...observation.findings, ...judgeApply(lastApply).map((problem) => ({ problem }))],
    wouldShow: (alert) => isKnown[alert.id] ?? observation.wouldShow(alert),
  };
}

/**
 * Adds the problems of NATS nodes. The restorer service measures how long a node's problem has lasted, and starts again from zero after a
 * restart. That reset must not resolve the node's alert.
 */
export function withNodes(observation: Observation, nodes: FleetAnswer['degradedNodes']): Observation {
  const problems = judgeNodes(nodes, { isAlert: true });
  return {
    ...observation,
    findings: [...observation.findings, ...problems.map((problem) => ({ problem }))],
    // A node that is listed without a problem has been degraded only briefly, perhaps since that restart, so its state is unknown.
    wouldShow: (alert) =>
      alert.id === 'nats-degraded' ? problems.length === nodes?.length : observation.wouldShow(alert),
  };
}

/** Returns the result of an incomplete observation. It can make alerts fire, but never resolves an alert. */
export function partialObservation(findings: Finding[]): Observation {
  return { findings, wouldShow: () => false, isCurrent: false, clusters: 0 };
}

export function noDaemonObservation(error: unknown): Observation {
  return partialObservation([{ problem: { id: 'no-daemon', facts: { failure: failureOf(error) } } }]);
}

/** Evaluates the health of the services and of each cluster, and combines the results into one observation. */
export function judgeClusters(
  clusters: readonly ClusterFacts[],
  services: RunningServices | undefined,
  nowMs: number,
): Observation {
  const findings: Finding[] = services === undefined ? [] : judgeServices(services).map((problem) => ({ problem }));
  const areServicesKnown = !findings.some(({ problem }) => problem.id === 'services-unknown');
  const sourcesByCluster = new Map<string, KnownSources>();
  const invariants = new Map<string, Invariants>();
  const lastStored = new Map<string, LastStored>();
  for (const facts of clusters) {
    const { cluster, repository } = facts.report;
    const { problems, invariants: clusterInvariants } = judgeCluster(facts, { nowMs });
    invariants.set(cluster, clusterInvariants);
    if (repository?.lastStored !== undefined) lastStored.set(cluster, repository.lastStored);
    for (const problem of problems) {
      if (ruleOf(problem).isFleetWide) {
        // A fleet-wide problem is reported once, so it is taken only from the first cluster.
        if (facts === clusters[0]) findings.push({ problem });
        continue;
      }
      const group = clusters.length > 1 ? groupOf(problem, facts.report) : undefined;
      findings.push({ cluster, problem, group, lacksKey: repository?.lacksKey });
    }
    sourcesByCluster.set(cluster, knownSources(facts, problems, nowMs));
  }
  // Keep sending heartbeats if the heartbeat is the only failing notification channel. Otherwise etcd-ops could never notice that the
  // heartbeat works again.
  const onlyHeartbeatFails = clusters[0]?.report.undelivered?.every(({ channel }) => channel === HEARTBEAT_CHANNEL);
  const allowsHeartbeat = (clusterInvariants: Invariants): boolean =>
    isProtected(onlyHeartbeatFails === true ? { ...clusterInvariants, alerts: 'yes' } : clusterInvariants);
  const isCurrent =
    sourcesByCluster.size > 0 && services?.['uploader'] !== false && [...invariants.values()].every(allowsHeartbeat);
  return {
    findings,
    wouldShow: wouldShowCheck(sourcesByCluster, areServicesKnown),
    invariants,
    lastStored,
    isCurrent,
    clusters: sourcesByCluster.size,
    isShared: sharedCauseCheck(clusters),
  };
}

function sharedCauseCheck(clusters: readonly ClusterFacts[]): (finding: Finding) => boolean {
  return ({ cluster, problem }) => {
    const group = groupOf(problem, clusters.find(({ report }) => report.cluster === cluster)?.report);
    return (
      group.isOneCause &&
      clusters.some(({ report }) => report.cluster !== cluster && groupOf(problem, report).key === group.key)
    );
  };
}

/** Which of the three sources of problems (members, tasks and repository) could be read for a cluster. */
type KnownSources = Record<'members' | 'tasks' | 'repository', boolean>;

function knownSources(
  { report, members }: ClusterFacts,
  problems: readonly HealthProblem[],
  nowMs: number,
): KnownSources {
  const has = (...ids: HealthProblem['id'][]): boolean => problems.some(({ id }) => ids.includes(id));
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
