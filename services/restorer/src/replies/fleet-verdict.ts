import {
  describeClusters,
  describeProblem,
  findFleetProblems,
  groupOf,
  judgeCluster,
  judgeFleet,
  restorableState,
  type Installation,
  type JudgedProblem,
} from '@etcd-ops/health';
import type { ClusterReport, Verdict } from '@etcd-ops/bus';
import { formatTime, HEALTH_LEVELS, shellLine, type HealthLevel } from '@etcd-ops/texts';

/** The information from which a fleet's health is evaluated. The health of a cluster without a report is unknown. */
export type FleetFacts = Installation & { clusters: readonly ClusterReport[] };

interface Finding {
  problem: JudgedProblem;
  report?: ClusterReport | undefined;
}

const PROBLEMS_MAX = 5;
const NAMES_LENGTH_MAX = 80;

/** Returns the verdict for these clusters and the services, and a one-line summary of each cluster. A single cluster gets its outcomes. */
export function describeVerdict(
  names: readonly string[],
  fleet: FleetFacts,
  nowMs: number,
): { verdict: Verdict; lines: string[] } {
  const reports = new Map(fleet.clusters.map((report) => [report.cluster, report]));
  const fleetProblems = findFleetProblems(fleet);
  const clusters = names.map((name) => {
    const report = reports.get(name);
    return { name, report, ...judgeCluster({ report, fleetProblems }, { nowMs }) };
  });
  const whole = judgeFleet(fleetProblems, clusters, { nowMs });
  const levels = clusters.map(({ verdict }) => verdict);
  const findings: Finding[] = [
    ...whole.problems.map((problem) => ({ problem })),
    ...clusters.flatMap(({ problems, report }) => problems.map((problem) => ({ problem, report }))),
  ].toSorted(
    (left, right) => HEALTH_LEVELS.indexOf(right.problem.severity) - HEALTH_LEVELS.indexOf(left.problem.severity),
  );
  // The same problem in several clusters is shown once, with their names.
  const groups = [...Map.groupBy(findings, ({ problem, report }) => groupOf(problem, report).key).values()];
  const counts = HEALTH_LEVELS.filter((level) => levels.includes(level))
    .map((level) => `${levels.filter((other) => other === level).length} ${stateOf(level)}`)
    .toReversed();
  const sentences = [
    whole.verdict === 'good' && 'All is well.',
    whole.problems.length > 0 && 'The etcd-ops installation (the fleet) itself needs attention.',
    names.length === 0 ? 'No cluster is managed.' : `Clusters: ${counts.join(', ')}.`,
    levels.includes('unknown') && 'The state "unknown" means that a cluster or its backups could not be checked yet.',
    groups.length > PROBLEMS_MAX && `\`etcd-ops status\` shows all ${groups.length} problems.`,
  ];
  const verdict = {
    state: stateOf(whole.verdict),
    message: sentences.filter((one) => one !== false).join(' '),
    ...(clusters.length === 1 && { outcomes: clusters[0]!.outcomes }),
    problems: groups.slice(0, PROBLEMS_MAX).map(describeGroup),
  };
  return {
    verdict,
    lines: clusters.map((one) => `${one.name}: ${stateOf(one.verdict)}, ${describeBackups(one.report)}`),
  };
}

function stateOf(level: HealthLevel): Verdict['state'] {
  return level === 'good' ? 'well' : level;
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
