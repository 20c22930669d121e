import { isDeepStrictEqual } from 'node:util';
import { formatBytes } from '@etcd-ops/texts';
import type { PlannedMember } from '../resources/task-plan.ts';
import { MemberPods } from '../restore/member-pods.ts';
import { membersWithVolumes } from '../restore/plan-members.ts';
import { findStatefulSet, sameStatefulSet } from '../restore/plan-restore.ts';
import type { StatefulSet } from '../restore/stateful-set.ts';
import { admitsSecondPod } from '../restore/volume-claims.ts';
import { isSettled, VolumeJobs, type JobNodes } from '../restore/volume-jobs.ts';
import { TaskFailure, TaskWaits, type TaskRun } from '../tasks/task-run.ts';
import { describeObstacle, planRemoval } from './plan-removal.ts';

const POLL_MS = 1_000;
/** Timeouts for the Jobs. They are longer than those of a restore's optional Jobs, for which any waiting prolongs etcd's outage. */
const JOB_TIMEOUTS = { blockedMs: 120_000, idleMs: 300_000 };

/**
 * Reconciles a `removeOldData` task, and returns the delay until the next reconciliation. Jobs list the folders of old data on the members'
 * volumes. Once the user has approved that list, Jobs remove the folders. No Job runs while another task writes to this etcd.
 *
 * The task needs neither etcd nor the backups, because a full volume may have made both unavailable.
 */
export async function advanceRemoval(run: TaskRun): Promise<number | undefined> {
  const { phase = 'Pending' } = run.status;
  if (phase === 'Pending') return await propose(run);
  if (phase === 'AwaitingApproval') {
    if (!run.isApproved) return undefined;
    // `takeTurn` throws TaskWaits while another task writes to this etcd.
    run.takeTurn();
    await run.begin({ stepStartedAt: run.now(), message: 'Removing the old data.' });
    return 0;
  }
  try {
    return await remove(run);
  } catch (error) {
    if (error instanceof TaskFailure) await new VolumeJobs(run).removeStep('remove');
    throw error;
  }
}

/** Lists the old data with one Job per member, and proposes the plan. It is called repeatedly until the Jobs have settled. */
async function propose(run: TaskRun): Promise<number | undefined> {
  const options = run.task.spec.removeOldData!;
  const set = await findStatefulSet(run);
  if (set === undefined) throw new TaskWaits(`There is no StatefulSet ${options.statefulSetName} in this namespace.`);
  run.takeTurn();
  const members = membersWithVolumes(set, options);
  const nodes = await findJobNodes(run, set, members);
  const activity = 'Looking for old data on the volumes.';
  if (run.status.stepStartedAt === undefined) await run.save({ stepStartedAt: run.now(), message: activity });
  const jobs = new VolumeJobs(run, members);
  const jobsState = await jobs.ensure('measure', set, nodes);
  if (!isSettled(run, jobsState, JOB_TIMEOUTS)) {
    await run.showProgress(`${jobsState.done}/${nodes.size}`, `${activity} ${jobsState.blocked?.why ?? ''}`.trim());
    return POLL_MS;
  }
  await jobs.removeStep('measure');
  const plan = planRemoval(set, members, jobsState);
  if (plan.folders.length > 0) return await run.propose(plan);
  const { warnings } = plan;
  // There is nothing to remove. With a warning, old data may still exist, so the task does not count as a success.
  if (warnings !== undefined) throw new TaskFailure(`Nothing was removed. ${warnings.join(' ')}`);
  return await run.finish('Succeeded', `The volumes have no ${options.folders?.join(', ') ?? 'old data'}.`);
}

async function remove(run: TaskRun): Promise<number | undefined> {
  const { members = [], folders = [], wasStopped } = run.status.plan ?? {};
  const giveUp = (why: string) =>
    new TaskFailure(`${why} Create another removeOldData task to see which old data is left.`);
  if (run.cancellation !== undefined) throw giveUp(run.cancellation);
  const set = await sameStatefulSet(run);
  const currentMembers = membersWithVolumes(set, { ...run.task.spec.removeOldData!, replicas: members.length });
  // A folder that the pod template names may be in use by etcd.
  const isFolderInPodTemplate = folders.some(({ name }) => JSON.stringify(set.spec.template.spec).includes(name));
  // Detect whether etcd was stopped when the plan was made, and has been started since. A Job with a different SELinux label could now lock
  // etcd out of its volume. The labels are known to match only if a Job has read the volume while etcd was running.
  const hasStarted = wasStopped === true && set.spec.replicas !== 0;
  if (isFolderInPodTemplate || hasStarted || !isDeepStrictEqual(currentMembers, members)) {
    throw giveUp('The StatefulSet has changed since the plan was made.');
  }
  const membersWithOldData = members.filter((member) => folders.some(({ pod }) => pod === member.pod));
  const jobs = new VolumeJobs(run);
  const jobsState = await jobs.ensure('remove', set, await findJobNodes(run, set, membersWithOldData));
  if (!isSettled(run, jobsState, JOB_TIMEOUTS)) {
    await run.showProgress(
      `${jobsState.done}/${membersWithOldData.length}`,
      `Removing the old data. ${jobsState.blocked?.why ?? ''}`.trim(),
    );
    return POLL_MS;
  }
  if (jobsState.done < membersWithOldData.length) throw giveUp(describeObstacle(jobsState));
  await jobs.removeStep('remove');
  const size = formatBytes(folders.reduce((sum, { bytes }) => sum + bytes, 0));
  return await run.finish(
    'Succeeded',
    `Removed ${size} of old data from ${membersWithOldData.map(({ pod }) => pod).join(', ')}.`,
  );
}

/** Returns the nodes on which the Jobs must run. @throws TaskWaits while a member's pod has exclusive access to its volume. */
async function findJobNodes(run: TaskRun, set: StatefulSet, members: readonly PlannedMember[]): Promise<JobNodes> {
  const pods = await new MemberPods(run.operator.api, set, members).existing();
  const nodes = new Map<string, string | undefined>();
  for (const member of members) {
    const node = pods.find(({ metadata }) => metadata.name === member.pod)?.spec?.nodeName;
    if (node !== undefined && !(await admitsSecondPod(run, member))) {
      const { namespace, name } = set.metadata;
      throw new TaskWaits(
        `The volume of ${member.pod} is ReadWriteOncePod, so etcd must be stopped until this task has ended: \`kubectl -n ${namespace} scale statefulset ${name} --replicas=0\`.`,
      );
    }
    nodes.set(member.pod, node);
  }
  return nodes;
}
