import type { JudgedProblem } from '@etcd-ops/health';
import type { EtcdFacts } from '@etcd-ops/bus';
import type { EtcdBackup } from '../resources/etcd-backup.ts';
import type { EtcdTask } from '../resources/etcd-task.ts';

/** How long the services may keep reporting a problem after a task has fixed it. */
const REPORT_LAG_MS = 60_000;

/** An EtcdTask that has stopped members on purpose, to restore the cluster or to replace one of them. */
export interface Repair {
  reason: 'Restoring' | 'ReplacingMember';
  message: string;
  /** The names of the members that the task stops. */
  members: string[];
  /** When a restore began to stop etcd. A replacement keeps the quorum, so it excuses no outage. */
  stoppedAt: string | undefined;
  /** When the task succeeded, or undefined while it runs. */
  endedMs: number | undefined;
}

/**
 * Returns whether a problem is an expected side effect of the task. A problem is unexpected if it is critical, if it concerns a member
 * that the task did not stop, or if it began after the task ended.
 */
export function explains({ reason, members, endedMs = Infinity }: Repair, problem: JudgedProblem): boolean {
  if (problem.severity === 'critical' || Date.parse(problem.since ?? '') > endedMs) {
    return false;
  }
  // A member that has not started yet may be reported by its id instead of its name.
  const isStoppedMember = (name: string): boolean => members.includes(name) || /^[0-9a-f]{12,16}$/.test(name);
  return (
    reason === 'Restoring' ||
    (problem.id === 'member-down' && problem.facts.members.every(isStoppedMember)) ||
    (problem.id === 'member-joining' && isStoppedMember(problem.facts.member))
  );
}

/**
 * Finds a task that has stopped members of an EtcdBackup's etcd, and is still running or has just finished. This includes a task that
 * restores this etcd from another cluster's backups.
 */
export function findRepair(
  tasks: readonly EtcdTask[],
  { metadata }: EtcdBackup,
  members: EtcdFacts['members'],
  nowMs: number,
): Repair | undefined {
  const repairs = tasks.flatMap(({ metadata: { name }, spec, status = {} }): Repair[] => {
    const { phase, step = 'Probe', plan, finishedAt = '' } = status;
    // A restore into another cluster names the source's EtcdBackup, so its target is recognised by the planned members.
    const targetsThisEtcd =
      plan?.target === 'OtherCluster'
        ? spec.backupName !== metadata.name &&
          members.some((member) =>
            plan.members?.some((one) => one.name === member.name && one.peerUrls.includes(member.peerUrl ?? '')),
          )
        : spec.backupName === metadata.name;
    const justEnded = phase === 'Succeeded' && nowMs - Date.parse(finishedAt) < REPORT_LAG_MS;
    // The steps Probe and Save run before any member is stopped.
    if (!targetsThisEtcd || step === 'Probe' || step === 'Save' || !(phase === 'Running' || justEnded)) {
      return [];
    }
    const { podName } = spec.replaceMember ?? {};
    const activity = podName === undefined ? 'is restoring this etcd' : `is replacing ${podName}`;
    const state = justEnded
      ? 'has succeeded, and the etcd-ops services have yet to report the new state of etcd'
      : activity;
    const message = `The task ${name} ${state}: \`kubectl -n ${metadata.namespace} get etcdtask ${name} -o wide\`.`;
    return [
      {
        reason: podName === undefined ? 'Restoring' : 'ReplacingMember',
        message,
        members: plan?.members?.map((one) => one.name) ?? [],
        stoppedAt: podName === undefined ? status.stoppedAt : undefined,
        endedMs: justEnded ? Date.parse(finishedAt) : undefined,
      },
    ];
  });
  // A running task takes precedence over one that has just ended.
  return repairs.find(({ endedMs }) => endedMs === undefined) ?? repairs[0];
}
