import type { ClusterReport, StandingFailure } from '@etcd-ops/bus';
import { judgeHealth } from './judge-health.ts';
import { CLUSTER_STATES, type ClusterState } from './problems/problem-kind.ts';
import { kindOf, type HealthProblem } from './problems/problem.ts';

/** The one state that the HTTP API and the operator give a cluster, with the facts of the problem that causes it. */
export interface StateOfCluster {
  state: ClusterState;
  since?: string | undefined;
  /** Members that work, keys that are left or bytes that are used, and the whole. */
  counts?: [number, number] | undefined;
  failure?: StandingFailure | undefined;
}

/**
 * Derives the state only from problems that the services report. Those of the repository are left out, because programs wait for
 * a state, and an intended loss of keys would block them for days.
 */
export function clusterState(all: readonly HealthProblem[], report: ClusterReport, nowMs: number): StateOfCluster {
  const { repository, ...ofServices } = report;
  const reported = repository === undefined || all.length === 0 ? all : judgeHealth({ report: ofServices }, { nowMs });
  const problems = reported.filter(({ id }) => all.some((one) => one.id === id));
  for (const state of CLUSTER_STATES) {
    const cause = problems.find(({ id }) => kindOf(id).state === state);
    if (cause === undefined) continue;
    const { id } = cause;
    // Older watchers do not report since when a quorum is lost.
    const seenAt = id === 'no-quorum' || id === 'quorum-unknown' ? report.capture?.etcd?.at : undefined;
    const failure = report.failures.find(({ of, code }) =>
      id === 'repository-gone' ? code === 'REPOSITORY_GONE' : of === failedTask(cause),
    );
    return { state, since: cause.since ?? seenAt, counts: countsOf(cause), failure };
  }
  return { state: 'fine' };
}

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
