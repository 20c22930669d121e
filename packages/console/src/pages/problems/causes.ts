import type { ClusterProblem, ClusterTask, FleetCluster } from '@etcd-ops/http-api';

/** The maximum number of shared problems above the fleet table. Further problems are shown in each cluster's row. */
const SHARED_MAX = 3;

/** A problem that several clusters have for the same cause. Its details are those of the first cluster. */
export type SharedProblem = ClusterProblem & { clusters: readonly string[] };

/** Keeps one problem for each cause. For example, if several tasks fail because of the same backup store, only one problem remains. */
export function oncePerCause(problems: readonly ClusterProblem[]): ClusterProblem[] {
  return problems.filter(
    ({ group }, index) => group === undefined || problems.findIndex((one) => one.group?.key === group.key) === index,
  );
}

/**
 * Returns the causes that several clusters share, the most urgent first.
 * @param clusters The clusters that the user may see.
 */
export function sharedProblems(clusters: readonly Pick<FleetCluster, 'name' | 'problems'>[]): SharedProblem[] {
  const all = clusters.flatMap(({ name, problems }) => oncePerCause(problems).map((problem) => ({ name, problem })));
  const shared = new Map<string, ClusterProblem & { clusters: string[] }>();
  for (const { name, problem } of all.toSorted((left, right) => criticalFirst(left.problem, right.problem))) {
    if (problem.group?.isOneCause !== true) continue;
    const first = shared.get(problem.group.key);
    if (first === undefined) shared.set(problem.group.key, { ...problem, clusters: [name] });
    else first.clusters.push(name);
  }
  return [...shared.values()].filter((problem) => problem.clusters.length > 1).slice(0, SHARED_MAX);
}

/** A task in a list. `isRepeated` means that the previous task in the list failed with the same error. */
export type ListedTask = ClusterTask & { isRepeated?: boolean };

/** Reorders tasks so that tasks with the same error are adjacent. Each group takes the position of its first task. */
export function tasksByCause<Task extends ClusterTask>(tasks: readonly Task[]): (Task & ListedTask)[] {
  const groups = new Map<unknown, (Task & ListedTask)[]>();
  for (const task of tasks) {
    const group = groups.get(task.group);
    if (group === undefined) groups.set(task.group ?? task, [task]);
    else group.push({ ...task, isRepeated: true });
  }
  return [...groups.values()].flat();
}

export function criticalFirst(left: ClusterProblem, right: ClusterProblem): number {
  return Number(right.severity === 'critical') - Number(left.severity === 'critical');
}
