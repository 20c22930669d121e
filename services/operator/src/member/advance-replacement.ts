import { isDeepStrictEqual } from 'node:util';
import { isEtcdOpsError } from '@etcd-ops/core';
import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import { describeThrown } from '../control/conditions.ts';
import type { TaskStatus } from '../resources/etcd-task.ts';
import type { PlannedMember } from '../resources/task-plan.ts';
import { MemberPods } from '../restore/member-pods.ts';
import { findStatefulSet, sameStatefulSet } from '../restore/plan-restore.ts';
import { VolumeJobs } from '../restore/volume-jobs.ts';
import { describeFailedJob, measureBesideMembers, refuseBeforeStop } from '../restore/volume-space.ts';
import { takeFull } from '../tasks/queued-tasks.ts';
import { goTo, stepMs } from '../tasks/steps.ts';
import { TaskFailure, TaskWaits, type Advance, type TaskRun } from '../tasks/task-run.ts';
import { applyRecovery, observeMember, planRecovery } from './member-recovery.ts';
import { approvesRemovals, joinsAsVoter, planReplacement } from './plan-replacement.ts';
import { releasePod, stopPod } from './stopped-pod.ts';

const POLL_MS = 1_000;
/** Delay before a failed step is retried. It is long, because a step may compare hashes, and members serve no writes while they hash. */
const RETRY_MS = 10_000;

const STEPS: Partial<Record<NonNullable<TaskStatus['step']>, { advance: Advance; minutesMax: number }>> = {
  Save: { advance: saveStep, minutesMax: 60 },
  Stop: { advance: stopStep, minutesMax: 10 },
  Add: { advance: addStep, minutesMax: 5 },
  Swap: { advance: swapStep, minutesMax: 10 },
  Check: { advance: checkStep, minutesMax: 30 },
};

/**
 * Reconciles a `replaceMember` task with the logic of `etcd-ops recover member`, and returns the delay until the next reconciliation. The
 * task has these steps:
 *
 * - Save takes a full snapshot, and checks the free disk space.
 * - Stop deletes the pod. A finalizer keeps the pod from being recreated.
 * - Add replaces the member in etcd's member list.
 * - Swap moves the member's old data aside.
 * - Check removes the finalizer, and waits until the member is a voting member.
 *
 * The pod is stopped before the member list changes, so that neither its start script nor its preStop hook interferes. After a failure, the
 * step Undo removes the finalizer. Another task can then continue the replacement from the state of the member list.
 */
export async function advanceReplacement(run: TaskRun): Promise<number | undefined> {
  const { phase = 'Pending', step = 'Save' } = run.status;
  if (phase === 'Pending') {
    return await run.propose(await planReplacement(run));
  }
  if (phase === 'AwaitingApproval') {
    return run.isApproved ? await begin(run) : undefined;
  }
  if (step === 'Undo') {
    await removeJobsAndReleasePod(run);
    return await run.finish(
      'Failed',
      `${run.status.failure} The task no longer keeps the pod stopped, but it is unknown whether the etcd member works. Create another task to continue the replacement.`,
    );
  }
  const { advance, minutesMax } = STEPS[step]!;
  try {
    if (run.cancellation !== undefined) {
      throw new TaskFailure(run.cancellation);
    }
    const delayMs = await advance(run);
    if (run.status.phase === 'Running' && stepMs(run) > minutesMax * 60_000) {
      throw new TaskFailure(`The step ${step} did not end within ${minutesMax} minutes. ${run.status.message}`);
    }
    return delayMs;
  } catch (error) {
    // A shutdown or a conflicting write is not a failure of the step. The task is reconciled again.
    if (run.operator.signal.aborted || isKubernetesError(error, 409)) {
      throw error;
    }
    const why =
      error instanceof TaskFailure || error instanceof TaskWaits ? error.message : describeThrown(error, run.surface);
    // etcd refuses changes for some seconds after a member has left or joined, so most of its refusals are retried.
    // NOTHING_TO_DO means that the member is healthy, so the task fails instead of replacing it.
    const isFinal =
      error instanceof TaskFailure ||
      isKubernetesError(error, 400, 403, 422) ||
      isEtcdOpsError(error, 'PROOF_FAILED') ||
      isEtcdOpsError(error, 'NOTHING_TO_DO');
    if (!isFinal && stepMs(run) <= minutesMax * 60_000) {
      await run.save({ message: `Retrying after an error: ${why}` });
      return RETRY_MS;
    }
    await new VolumeJobs(run).removeStep('measure');
    return step === 'Save'
      ? await run.finish('Failed', `${why} Nothing was changed.`)
      : await goTo(run, 'Undo', { message: why, failure: why });
  }
}

async function begin(run: TaskRun): Promise<number> {
  // Throw TaskWaits unless the EtcdBackup is in effect and this task gets the write lock on its etcd.
  run.cluster();
  run.takeTurn();
  await run.setFinalizer(true);
  await run.begin({ step: 'Save', progress: 'Save', stepStartedAt: run.now(), message: 'Taking a full snapshot.' });
  // A delay of 0 starts the next step at once.
  return 0;
}

async function saveStep(run: TaskRun): Promise<number | undefined> {
  const set = await findStatefulSet(run);
  const spaceReports = set === undefined ? [] : await measureBesideMembers(run, set);
  const result = await takeFull(run);
  // Both are undefined while their work is still running.
  if (result === undefined || spaceReports === undefined) {
    return POLL_MS;
  }
  // Plan the replacement again. Since the user's approval, the member may have recovered, or another member may have failed.
  const [approved, plan] = [run.status.plan!, await planReplacement(run)];
  const fields = ['statefulSetUid', 'members', 'steps', 'alsoRemoved'] as const;
  if (!fields.every((field) => isDeepStrictEqual(plan[field], approved[field]))) {
    await new VolumeJobs(run).removeStep('measure');
    return await run.propose(plan, 'The members have changed since the plan was approved, so this is a new plan. ');
  }
  // A member that has already joined needs no restart. It may still need to be promoted from learner, or to have an alarm disarmed.
  if (!plan.steps!.includes('start')) {
    return await goTo(run, 'Check', { result, message: 'Waiting for the member to join the cluster.' });
  }
  await refuseBeforeStop(run, spaceReports, { bytes: plan.databaseBytes ?? 0 });
  const { pod } = replacedMember(run);
  const forceCommand = `kubectl -n ${run.task.metadata.namespace} delete pod ${pod} --force`;
  return await goTo(run, 'Stop', {
    result,
    message: `Stopping ${pod}. If you are certain that its node is powered off, run \`${forceCommand}\`.`,
  });
}

async function stopStep(run: TaskRun): Promise<number> {
  await new VolumeJobs(run).removeStep('measure');
  const set = await sameStatefulSet(run);
  // `stopPod` returns true once the pod is stopped and cannot be recreated. The later steps check that again.
  if (await stopPod(run)) {
    return await goTo(run, 'Add', { message: 'Replacing the old member with a new one in the member list of etcd.' });
  }
  // The pod is created if it is missing, because only an existing pod can get the finalizer.
  await new MemberPods(run.operator.api, set, [replacedMember(run)]).start(set.spec.replicas);
  return POLL_MS;
}

async function addStep(run: TaskRun): Promise<number> {
  const member = replacedMember(run);
  const asVoter = joinsAsVoter(run, await sameStatefulSet(run));
  if (!(await stopPod(run))) {
    return POLL_MS;
  }
  const recovery = await planRecovery(run, member, { isDown: true, asVoter });
  if (!approvesRemovals(run.status.plan!, recovery)) {
    throw new TaskWaits(
      'Another member is down. Removing that member is not among the steps that you approved for this task.',
    );
  }
  await applyRecovery(run, recovery);
  const { cluster, listed: listedMember } = await observeMember(run, member);
  // Continue only if the member is newly added and has never started. etcd must never start with an empty raft log under a member id that
  // has already voted.
  if (listedMember?.state !== 'unstarted') {
    throw new TaskWaits('The member list of etcd does not show the new member.');
  }
  const joining = { memberId: listedMember.id.toString(16), clusterId: cluster.facts.clusterId.toString(16) };
  return await goTo(run, 'Swap', { joining, message: 'Preparing the volume.' });
}

async function swapStep(run: TaskRun): Promise<number> {
  const set = await sameStatefulSet(run);
  if (!(await stopPod(run))) {
    return POLL_MS;
  }
  const { done, failed, blocked } = await new VolumeJobs(run).ensure('join', set);
  if (failed !== undefined) {
    throw new TaskFailure(describeFailedJob(run, failed));
  }
  if (blocked?.isRefused === true) {
    throw new TaskFailure(`${blocked.why} Use replaceMember.jobs to set the resources and scheduling of the Job.`);
  }
  // There is one Job, for the one member.
  if (done === 1) {
    return await goTo(run, 'Check', { message: 'Waiting for the member to join the cluster.' });
  }
  await run.showProgress('Swap', `Preparing the volume. ${blocked?.why ?? ''}`.trim());
  return POLL_MS;
}

async function checkStep(run: TaskRun): Promise<number | undefined> {
  const member = replacedMember(run);
  const wait = async (why: string): Promise<number> => {
    await run.showProgress('Check', `Waiting for the member to join the cluster. ${why}`);
    return 2 * POLL_MS;
  };
  await removeJobsAndReleasePod(run);
  const set = await sameStatefulSet(run);
  const pods = new MemberPods(run.operator.api, set, [member]);
  const trouble = (await pods.start(set.spec.replicas)) ?? (await pods.trouble());
  const { cluster, listed: listedMember } = await observeMember(run, member);
  if (listedMember === undefined || listedMember.state === 'unstarted' || listedMember.state === 'lost') {
    return await wait(trouble ?? `${member.name} has not joined yet.`);
  }
  // Do not wait for the pod to be ready while the member is a learner or the alarm CORRUPT is active, because a readiness probe may fail in
  // both cases.
  if (!listedMember.isLearner && !cluster.alarms.some(({ kind }) => kind === 'CORRUPT') && trouble !== undefined) {
    return await wait(trouble);
  }
  try {
    const recovery = await planRecovery(run, member);
    // A plan that would start the member anew means that it has not joined properly. That is final only if its data is unsound.
    if (recovery.steps.includes('start')) {
      const isUnsound = recovery.rejoins[0]?.member?.sound.value === 'no';
      throw new (isUnsound ? TaskFailure : TaskWaits)(`${recovery.why.en}.`);
    }
    // Promote the learner or disarm the alarm. The next reconciliation then finds nothing to do.
    await applyRecovery(run, recovery);
    return 0;
  } catch (error) {
    // NOTHING_TO_DO means success here. `recover member` reports it only for a healthy voting member whose hash matches that of most
    // members.
    if (!isEtcdOpsError(error, 'NOTHING_TO_DO')) {
      throw error;
    }
  }
  const votes = `${cluster.votes.healthy} of ${set.spec.replicas} members serve requests`;
  return await run.finish(
    'Succeeded',
    `${member.name} is a voting member again, and its data matches the other members. ${votes}.`,
  );
}

async function removeJobsAndReleasePod(run: TaskRun): Promise<void> {
  for (const step of ['measure', 'join'] as const) await new VolumeJobs(run).removeStep(step);
  await releasePod(run);
}

function replacedMember({ status }: TaskRun): PlannedMember {
  return status.plan!.members![0]!;
}
