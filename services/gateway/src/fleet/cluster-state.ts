import type { ClusterReport, StandingFailure } from '@etcd-ops/bus';
import { findProblems, PROBLEM_STATES, type HealthProblem } from '@etcd-ops/health';
import type { ClusterState } from '@etcd-ops/http-api';

/** The one state that the HTTP API gives a cluster, with the facts of the problem that causes it. */
interface StateOfCluster {
  state: ClusterState;
  since?: string | undefined;
  /** Working members and all voters, remaining keys and previous keys, or used bytes and the quota, depending on the problem. */
  counts?: [number, number] | undefined;
  failure?: StandingFailure | undefined;
}

/**
 * Reduces a cluster's health problems to one state.
 *
 * Only the problems that the running services report are used. Those found in the repository are ignored, because the repository shows even
 * an intended mass deletion as a problem for days. That would block programs that wait for the state `fine`.
 */
export function clusterState(
  allProblems: readonly HealthProblem[],
  report: ClusterReport,
  nowMs: number,
): StateOfCluster {
  const { repository, ...reportWithoutRepository } = report;
  // Search the report again without the repository. A late upload is never the repository's problem.
  const serviceProblems =
    repository === undefined || allProblems.length === 0
      ? allProblems
      : findProblems({ report: reportWithoutRepository }, { nowMs });
  const problems = allProblems.filter(({ id }) => id === 'not-stored' || serviceProblems.some((one) => one.id === id));
  for (const [id, state] of PROBLEM_STATES) {
    const cause = problems.find((one) => one.id === id);
    if (cause === undefined) continue;
    const failure = report.failures.find(({ of, code }) =>
      id === 'repository-gone' ? code === 'REPOSITORY_GONE' : of === failedTask(cause),
    );
    return { state: state as ClusterState, since: cause.since, counts: countsOf(cause), failure };
  }
  return { state: 'fine' };
}

/** Returns the task whose failure belongs to a problem, in the form of the failure's field `of`. */
function failedTask(problem: HealthProblem): string | undefined {
  switch (problem.id) {
    case 'etcd-unreachable':
      return 'capture';
    case 'not-captured':
    case 'not-stored':
    case 'backup-fails':
    case 'task-fails':
      return problem.facts.failure?.of;
    default:
      return undefined;
  }
}

function countsOf({ id, facts }: HealthProblem): StateOfCluster['counts'] {
  switch (id) {
    case 'no-quorum':
    case 'quorum-unknown':
      return [facts.answering, facts.voters];
    case 'member-down':
      return [facts.voters - facts.members.length, facts.voters];
    case 'keys-lost':
      return [facts.keys, facts.keysBefore];
    case 'almost-full':
      return [facts.bytes, facts.quotaBytes];
    default:
      return undefined;
  }
}
