import {
  describeClusters,
  describeProblem,
  groupOf,
  judgeApply,
  judgeCluster,
  judgeNodes,
  judgeServices,
  restorableState,
  type HealthProblem,
} from '@etcd-ops/health';
import type { ClusterReport, FleetAnswer, Verdict } from '@etcd-ops/bus';
import { formatTime, shellLine } from '@etcd-ops/texts';

/** The information from which a fleet's health is evaluated. The health of a cluster without a report is unknown. */
export type FleetFacts = Pick<FleetAnswer, 'clusters' | 'services' | 'lastApply' | 'degradedNodes'>;

interface Finding {
  problem: HealthProblem;
  report?: ClusterReport | undefined;
}

const WORST_FIRST = ['critical', 'warning', 'unknown', 'well'] as const;
const PROBLEMS_MAX = 5;
const NAMES_LENGTH_MAX = 80;

/** Returns the overall health verdict for these clusters and the services, and a one-line summary of each cluster. */
export function judgeFleet(
  names: readonly string[],
  fleet: FleetFacts,
  nowMs: number,
): { verdict: Verdict; lines: string[] } {
  const reports = new Map(fleet.clusters.map((report) => [report.cluster, report]));
  const clusters = names.map((name) => {
    const report = reports.get(name);
    const { problems, verdict } = judgeCluster({ report }, { nowMs });
    const state: Verdict['state'] = verdict === 'good' ? 'well' : verdict;
    return { name, report, problems, state };
  });
  const installationProblems = [
    ...judgeServices(fleet.services ?? {}),
    ...judgeApply(fleet.lastApply),
    ...judgeNodes(fleet.degradedNodes),
  ];
  const states = clusters.map(({ state }) => state);
  const state = worstOf([...installationProblems.map(severityOf), ...states, names.length === 0 ? 'unknown' : 'well']);
  const findings: Finding[] = [
    ...installationProblems.map((problem) => ({ problem })),
    ...clusters.flatMap(({ problems, report }) => problems.map((problem) => ({ problem, report }))),
  ].toSorted(
    (left, right) => WORST_FIRST.indexOf(severityOf(left.problem)) - WORST_FIRST.indexOf(severityOf(right.problem)),
  );
  // The same problem in several clusters is shown once, with their names.
  const groups = [...Map.groupBy(findings, ({ problem, report }) => groupOf(problem, report).key).values()];
  const counts = WORST_FIRST.filter((one) => states.includes(one)).map(
    (one) => `${states.filter((other) => other === one).length} ${one}`,
  );
  const sentences = [
    state === 'well' && 'All is well.',
    installationProblems.length > 0 && 'The etcd-ops installation (the fleet) itself needs attention.',
    names.length === 0 ? 'No cluster is managed.' : `Clusters: ${counts.join(', ')}.`,
    states.includes('unknown') && 'The state "unknown" means that a cluster or its backups could not be checked yet.',
    groups.length > PROBLEMS_MAX && `\`etcd-ops status\` shows all ${groups.length} problems.`,
  ];
  const message = sentences.filter((one) => one !== false).join(' ');
  const lines = clusters.map((one) => `${one.name}: ${one.state}, ${describeBackups(one.report)}`);
  return { verdict: { state, message, problems: groups.slice(0, PROBLEMS_MAX).map(describeGroup) }, lines };
}

function severityOf(problem: HealthProblem): Verdict['state'] {
  return describeProblem(problem, { language: 'en' }).severity;
}

function worstOf(states: readonly Verdict['state'][]): Verdict['state'] {
  return WORST_FIRST.find((one) => states.includes(one)) ?? 'unknown';
}

function describeGroup(group: Finding[]): Verdict['problems'][number] {
  const names = [...new Set(group.flatMap(({ report }) => report?.cluster ?? []))];
  const { id, severity, message, advice, command } = describeProblem(group[0]!.problem, {
    language: 'en',
    cluster: names[0],
  });
  const subject =
    names.length > 1 ? describeClusters(names, { language: 'en', lengthMax: NAMES_LENGTH_MAX }) : names[0];
  return {
    id,
    severity,
    message: subject === undefined ? message : `${subject}: ${message}`,
    advice: `${advice} ${shellLine(command)}`,
  };
}

function describeBackups(report: ClusterReport | undefined): string {
  const end = report && restorableState(report);
  return end === undefined ? 'no backup is known' : `backed up to revision ${end.revision} of ${formatTime(end.at)}`;
}
