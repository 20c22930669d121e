import {
  judgeApply,
  judgeNodes,
  judgeServices,
  type HealthFacts,
  type HealthProblem,
  type Installation,
} from '@etcd-ops/health';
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
  type RunningServices,
} from '@etcd-ops/bus';

/** The facts that a process has gathered about all its clusters at one time, before they are judged. */
export interface Survey {
  clusters: ReadonlyMap<string, HealthFacts>;
  /** The problems of the daemon or fleet as a whole. */
  problems: readonly HealthProblem[];
  /**
   * `complete`: the services have reported on all clusters. `blind`: they should have, but have not. `standby`: no services run here. Only
   * a complete survey resolves alerts, and allows a heartbeat.
   */
  extent: 'complete' | 'blind' | 'standby';
  /** False if something forbids the heartbeat, such as a store that was not listed in time. */
  isConfirmed?: boolean;
  /** Returns whether the source of an alert's problem was read, or undefined to leave that to the clusters' facts. */
  wouldShow?: (alert: Pick<LoggedAlert, 'cluster' | 'id'>) => boolean | undefined;
}

export interface SurveyOptions {
  /** All services run in this process, so none can be missing. */
  isAlone?: boolean;
  /** If set, each repository's cached state is first checked against its store. */
  confirm?: true | undefined;
  /** Returns the details about a cluster that only this process knows. */
  factsOf?: (report: ClusterReport) => Promise<HealthFacts>;
}

/**
 * Gathers the same reports as the console. Services that do not respond are reported as a problem.
 * @throws EtcdOpsError BUS_UNREACHABLE only if this NATS user may not request the reports.
 */
export async function surveyServices(bus: Bus, options: SurveyOptions = {}): Promise<Survey> {
  const { confirm, isAlone = false, factsOf = (report) => Promise.resolve({ report }) } = options;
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
      return blindSurvey([{ id: 'nats-empty', facts: { storeFlags: [] } }]);
    }
    const running = isAlone || !isNotServed(error) ? undefined : await runningServices(bus).catch(() => undefined);
    // `running` is undefined if the services were not checked, or could not be checked.
    if (running?.['restorer'] !== false) return noDaemonSurvey(error);
    return blindSurvey(judgeServices(running));
  }
  // The reply of the restorer service lists the running services only if a recent request has cached them. Otherwise look them up here.
  if (!isAlone) services ??= await runningServices(bus).catch(() => ({}));
  const facts = await Promise.all(reports.map(async (report) => [report.cluster, await factsOf(report)] as const));
  const survey: Survey = {
    clusters: new Map(facts),
    problems: isAlone || services === undefined ? [] : judgeServices(services),
    extent: 'complete',
    // An idle etcd stays backed up without an uploader, but its next change would not be.
    isConfirmed: isConfirmed && services?.['uploader'] !== false,
  };
  return withInstallation(survey, { lastApply, degradedNodes: nodes });
}

/** Adds the problems of the last `etcd-ops apply` and of the NATS nodes. Their alerts are resolved only if the restorer knows about them. */
export function withInstallation(survey: Survey, { lastApply, degradedNodes }: Omit<Installation, 'services'>): Survey {
  const nodeProblems = judgeNodes(degradedNodes, { isAlert: true });
  const isKnown: Record<string, boolean> = {
    'apply-failed': lastApply !== undefined,
    'cluster-forgotten': lastApply?.forgotten !== undefined,
    // A node that is listed without a problem has been degraded only briefly, perhaps since a restart of the restorer.
    'nats-degraded': nodeProblems.length === degradedNodes?.length,
  };
  const problems = [...survey.problems, ...judgeApply(lastApply), ...nodeProblems];
  return { ...survey, problems, wouldShow: ({ id }) => isKnown[id] };
}

export function blindSurvey(problems: readonly HealthProblem[]): Survey {
  return { clusters: new Map(), problems, extent: 'blind' };
}

export function noDaemonSurvey(error: unknown): Survey {
  return blindSurvey([{ id: 'no-daemon', facts: { failure: failureOf(error) } }]);
}

/** Adds facts about one cluster to a survey. Problems are added to those that it has. */
export function withFacts(survey: Survey, cluster: string, facts: HealthFacts): Survey {
  const before = survey.clusters.get(cluster);
  const found = [...(before?.found ?? []), ...(facts.found ?? [])];
  return { ...survey, clusters: new Map(survey.clusters).set(cluster, { ...before, ...facts, found }) };
}
