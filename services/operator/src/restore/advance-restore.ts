import { asideName } from '@etcd-ops/actions/restore';
import { isDeepStrictEqual } from 'node:util';
import { checkRestoredCluster } from '@etcd-ops/actions/verify';
import { firstFailure, isEtcdOpsError } from '@etcd-ops/core';
import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import { describeThrown, timeOf } from '../control/conditions.ts';
import type { RESTORE_STEPS } from '../resources/etcd-task.ts';
import { chosenState, planMoment, plannedFields, storeWaitingChanges } from '../tasks/moments.ts';
import { pinOnce } from '../tasks/pin-task.ts';
import { goTo, stepMs } from '../tasks/steps.ts';
import { TaskFailure, TaskWaits, type Advance, type TaskRun } from '../tasks/task-run.ts';
import { checkPasswords, plannedLockout } from './check-passwords.ts';
import { discardFills } from './discard-fills.ts';
import { examineOldMembers } from './examine-old-members.ts';
import { MemberPods } from './member-pods.ts';
import { describeV2Keys } from './old-v2-keys.ts';
import { planMembers } from './plan-members.ts';
import { findStatefulSet, planRestore, sameStatefulSet } from './plan-restore.ts';
import { asSentence } from './pod-trouble.ts';
import { judgeTarget } from './restore-target.ts';
import { findApprovedState } from './source/plan-source.ts';
import { planSourceTarget, raiseAboveBoth, savesReplacedState } from './source/source-target.ts';
import { accessWithoutBackup } from './source/task-credentials.ts';
import type { StatefulSet } from './stateful-set.ts';
import { accessToOther } from './target-access.ts';
import { idleMs, restoreId, VolumeJobs, type JobsState } from './volume-jobs.ts';
import {
  describeFailedJob,
  describeLowSpace,
  freeBytesAfterStart,
  measureBesideMembers,
  refuseBeforeStop,
} from './volume-space.ts';

type Step = (typeof RESTORE_STEPS)[number];

const POLL_MS = 1_000;
const PIN_DURATION_MS = 30 * 86_400_000;
/** Timeout for stopping the members. A pod on a lost node never terminates by itself. */
const STOP_MS_MAX = 10 * 60_000;
/** This equals the timeout of `verify --boot`, because etcd reads its whole database before it serves requests. */
const CHECK_MS_MAX = 30 * 60_000;
/** How long to wait for members that the operator cannot reach, because they may still be starting. */
const UNREACHED_MS_MAX = 30_000;
const SWAP_RETRY_MS = 15_000;
/** How long a Job's pod may take to be scheduled, get its volumes and pull its image. */
const JOB_START_MS_MAX = 5 * 60_000;
/** How long to wait for the members' pods to be created again. */
const START_MS_MAX = 60_000;
/** How long to wait for the old members after an aborted restore. Bitnami's chart waits a minute before the first readiness probe. */
const RETURN_MS_MAX = 150_000;
const PROBING = 'Checking that the Jobs can run and read the backups.';
const FILLING = 'etcd is stopped. Restoring the data to the volumes.';
const NOT_STOPPED = 'This task has not stopped etcd, and the data of etcd is unchanged.';
const JOBS_REMEDY = 'Use restore.jobs to set the resources and scheduling of the Jobs.';

const STEPS: Record<Step, Advance> = {
  Probe: probe,
  Save: save,
  Stop: stop,
  Fill: fill,
  Swap: swap,
  Start: start,
  Check: check,
  Undo: undo,
};

/**
 * Reconciles a `restore` task, and returns the delay until the next reconciliation. The task's status records which of these steps is
 * current:
 *
 * - Probe tests that Jobs can run and read the backups.
 * - Save checks the free disk space, and pins the target revision so that retention keeps it.
 * - Stop scales the StatefulSet to 0.
 * - Fill writes the restored data to each volume, next to the old data.
 * - Swap moves the restored data into the data directory.
 * - Start and Check start etcd again, and check it.
 *
 * A failure or cancellation in Stop or Fill leads to the step Undo, which removes the new data and starts the old etcd again. From Swap on,
 * the restore is always completed.
 */
export async function advanceRestore(run: TaskRun): Promise<number | undefined> {
  const { phase = 'Pending' } = run.status;
  const step = (run.status.step ?? 'Save') as Step;
  if (phase === 'Pending') return await run.propose(await planRestore(run));
  if (phase === 'AwaitingApproval') return run.isApproved ? await begin(run) : undefined;
  const isBeforeStop = step === 'Probe' || step === 'Save';
  // The steps from Swap on, and Undo, cannot be aborted. Their errors are retried.
  if (!isBeforeStop && step !== 'Stop' && step !== 'Fill') return await STEPS[step](run);
  try {
    if (run.cancellation !== undefined) throw new TaskFailure(run.cancellation);
    return await STEPS[step](run);
  } catch (thrown) {
    const error = firstFailure(thrown);
    const isFinal = isEtcdOpsError(error) ? !error.retriable : isKubernetesError(error, 400, 403, 422);
    // An error that is not final is retried. It aborts the restore only if etcd is stopped and the step is overdue.
    const isRetriedWithoutLimit =
      isBeforeStop || isKubernetesError(error, 409) || (step === 'Fill' && !(error instanceof TaskWaits));
    const isOverdue = !isRetriedWithoutLimit && stepMs(run) > STOP_MS_MAX;
    if (run.operator.signal.aborted || !(error instanceof TaskFailure || isFinal || isOverdue)) throw error;
    const why =
      error instanceof TaskFailure || error instanceof TaskWaits
        ? error.message
        : asSentence(describeThrown(error, run.surface));
    if (!isBeforeStop) return await goTo(run, 'Undo', { message: why, failure: why });
    await new VolumeJobs(run).removeAll();
    return await run.finish('Failed', `${why} ${NOT_STOPPED}`);
  }
}

async function begin(run: TaskRun): Promise<number | undefined> {
  // Throw TaskWaits unless the EtcdBackup is in effect and this task gets the write lock on its etcd.
  if (run.task.spec.backupName !== undefined) run.cluster();
  run.takeTurn();
  // `findApprovedState` returns undefined if the source no longer has the state that was approved.
  const sourceState = hasSource(run) ? await findApprovedState(run) : undefined;
  if (hasSource(run) && sourceState === undefined) return await planAgain(run, 'The repository in restore.source');
  if (run.task.spec.restore!.keepPassword === true) {
    // Check the etcd passwords again, because the etcd users that the EtcdBackup specifies may have changed since the restore was planned.
    const { full } = sourceState ?? (await planMoment(run, plannedFields(run)));
    const { lockout, isRefused } = await checkPasswords(run, full);
    if (isRefused === true) {
      throw new TaskFailure(`${lockout} ${NOT_STOPPED}`);
    }
  }
  await run.setFinalizer(true);
  await run.begin({ step: 'Probe', progress: 'Probe', stepStartedAt: run.now(), message: PROBING });
  return 0;
}

/** Checks, while etcd is still running, that the Jobs can run and that the members' pods can be recreated. */
async function probe(run: TaskRun): Promise<number> {
  const set = await findStatefulSet(run);
  // If the StatefulSet was replaced since the plan was made, the next step makes a new plan.
  if (set !== undefined && set.metadata.uid === run.status.plan?.statefulSetUid) {
    const refusal = set.spec.replicas === 0 ? undefined : await podsOf(run, set).refusal();
    if (refusal !== undefined) {
      throw new TaskFailure(
        `The pods of ${set.metadata.name} could not be created again after the restore: ${refusal} Correct the StatefulSet. To restore its data anyway, scale the StatefulSet to 0 yourself.`,
      );
    }
    const jobs = await new VolumeJobs(run).ensure('probe', set);
    if (jobs.blocked?.isRefused === true) throw new TaskFailure(`${jobs.blocked.why} ${JOBS_REMEDY}`);
    if (!(await areJobsDone(run, jobs, PROBING))) return POLL_MS;
  }
  const pinning = hasSource(run)
    ? ''
    : ', and pinning the backups that the restore needs (protecting them from deletion)';
  return await goTo(run, 'Save', { message: `Measuring the free space on the volumes${pinning}.` });
}

/** Shows the progress of a step's Jobs and what blocks them. Returns whether all have completed, and throws if one cannot. */
async function areJobsDone(run: TaskRun, jobs: JobsState, doing: string): Promise<boolean> {
  const { done, isRunning, failed, blocked } = jobs;
  if (failed !== undefined) throw new TaskFailure(describeFailedJob(run, failed));
  if (done === memberCount(run)) return true;
  if (!isRunning && blocked !== undefined && idleMs(run, jobs) > JOB_START_MS_MAX) {
    throw new TaskFailure(`No Job could start for ${JOB_START_MS_MAX / 60_000} minutes. ${blocked.why} ${JOBS_REMEDY}`);
  }
  await run.showProgress(`${run.status.step}: ${done}/${memberCount(run)}`, `${doing} ${blocked?.why ?? ''}`.trim());
  return false;
}

async function save(run: TaskRun): Promise<number | undefined> {
  const { plan } = run.status;
  await new VolumeJobs(run).removeStep('probe');
  const set = await findStatefulSet(run);
  // A user may have scaled the StatefulSet to 0 after the restore was planned. In that case, use the planned number of members.
  const size = set?.spec.replicas === 0 ? { replicas: memberCount(run) } : {};
  const members = set && planMembers(set, { ...run.task.spec.restore!, ...size }).members;
  const isAsPlanned = set?.metadata.uid === plan?.statefulSetUid && isDeepStrictEqual(members, plan?.members);
  if (set === undefined || !isAsPlanned || (await isUnexpectedOtherCluster(run, set))) {
    return await planAgain(run, 'The StatefulSet or the backup');
  }
  const spaceReports = await measureBesideMembers(run, set);
  // The Jobs that measure the free space are still running.
  if (spaceReports === undefined) return POLL_MS;
  const moment = { timeline: plan?.timeline ?? 1, revision: plan?.revision ?? 1 };
  // Look up the approved state again. The space check needs its database sizes, and the backups may have changed since planning.
  const state = await (hasSource(run) ? findApprovedState(run) : planMoment(run, plannedFields(run)));
  if (state === undefined) return await planAgain(run, 'The repository in restore.source');
  await refuseBeforeStop(run, spaceReports, state.database);
  // A pin names only a revision, so it cannot choose between diverged histories.
  if (!hasSource(run) && chosenState(run) === undefined) await pin(run, 'restored by', moment);
  return await goTo(run, 'Stop', { message: 'Stopping the members.' });
}

async function planAgain(run: TaskRun, what: string): Promise<undefined> {
  await new VolumeJobs(run).removeStep('measure');
  const why = `${what} has changed since the plan was approved, so this is a new plan. `;
  return await run.propose(await planRestore(run), why);
}

function hasSource({ task }: TaskRun): boolean {
  return task.spec.restore!.source !== undefined;
}

/**
 * Checks again whether the StatefulSet runs a different cluster than the one that was backed up. The check is repeated because the
 * EtcdBackup may have changed since planning.
 */
async function isUnexpectedOtherCluster(run: TaskRun, set: StatefulSet): Promise<boolean> {
  const { target, members = [] } = run.status.plan ?? {};
  const targetSet = { api: run.operator.api, set, members, pods: await podsOf(run, set).existing() };
  // This call is made only for its refusals: it throws if the StatefulSet is not a valid target for the source.
  if (hasSource(run)) await planSourceTarget(run, targetSet);
  if (target === 'OtherCluster') return false;
  return (await judgeTarget(targetSet, run.cluster().endpoints, run.reportedMembers())) === 'OtherCluster';
}

async function stop(run: TaskRun): Promise<number> {
  await new VolumeJobs(run).removeStep('measure');
  const remainingPods = await podsOf(run, await sameStatefulSet(run)).stop();
  if (remainingPods.length > 0) {
    if (stepMs(run) > STOP_MS_MAX) throw new TaskFailure(`These pods did not stop: ${remainingPods.join(', ')}.`);
    await run.showProgress(`Stop: ${remainingPods.length} left`);
    return POLL_MS;
  }
  // Compute the revision to which the restored data is bumped. That revision must exceed every revision that clients have seen, so it is
  // known only after etcd has stopped. The revision is saved in the task's status, because all members need the same value.
  const raisedRevision = await (hasSource(run) ? raiseAboveBoth : bumpAboveBackup)(run);
  const replacedStatePin = savesReplacedState(run) ? await pinReplacedState(run) : undefined;
  return await goTo(run, 'Fill', {
    raisedRevision,
    result: replacedStatePin && { pin: replacedStatePin.id },
    message: FILLING,
  });
}

/** Uploads the backlog, and returns a start revision that is above every backed-up revision. */
async function bumpAboveBackup(run: TaskRun): Promise<number> {
  await storeWaitingChanges(run);
  const { bumped } = await planMoment(run, { ...plannedFields(run), safeBump: true });
  if (bumped === undefined) {
    throw new TaskFailure(
      'The restorer service did not return the bumped revision at which the restored etcd should start.',
    );
  }
  return bumped.revision;
}

/** Pins etcd's state from before the restore. A permanent error is ignored, because damaged backups may be the reason for the restore. */
async function pinReplacedState(run: TaskRun) {
  // Without a timeline and a revision, the newest state is pinned.
  return await pin(run, 'replaced by', { timeline: undefined, revision: undefined }).catch((error: unknown) => {
    if (isEtcdOpsError(error) && !error.retriable) return undefined;
    throw error;
  });
}

async function fill(run: TaskRun): Promise<number> {
  const set = await sameStatefulSet(run);
  if (set.spec.replicas !== 0 || (await podsOf(run, set).existing()).length > 0) {
    throw new TaskFailure(
      `${set.metadata.name} was scaled up during the restore. Pause the controller that manages the StatefulSet, and create another restore task.`,
    );
  }
  const jobs = await new VolumeJobs(run).ensure('fill', set);
  if (!(await areJobsDone(run, jobs, FILLING))) return POLL_MS;
  const result = { ...run.status.result, freeBytes: await freeBytesAfterStart(run, jobs.reports) };
  return await goTo(run, 'Swap', { result, message: 'Moving the old data into a separate folder on each volume.' });
}

/** Replaces the old data with the restored data on all volumes. No member may run until every volume has the restored data. */
async function swap(run: TaskRun): Promise<number | undefined> {
  const set = await findStatefulSet(run);
  if (set === undefined) {
    const situation =
      'The StatefulSet was deleted. Some of its volumes may hold the restored data, and others the old data.';
    return await run.finish('Failed', `${situation} ${describeUndo(run)}`);
  }
  const remainingPods = await podsOf(run, set).stop();
  if (remainingPods.length > 0) {
    throw new TaskWaits(
      `${remainingPods.join(', ')} started during the restore. Pause the controller that manages the StatefulSet.`,
    );
  }
  const jobs = new VolumeJobs(run);
  // Delete the Jobs of the step Fill before creating new Jobs, because the namespace's quota may allow only one Job per member. The earlier
  // step Probe has tested only that one Job per member can run.
  await jobs.removeStep('fill');
  const { done, failed, blocked } = await jobs.ensure('swap', set);
  if (done === memberCount(run)) return await goTo(run, 'Start', { message: 'Starting the members.' });
  const progress = `Swap: ${done}/${memberCount(run)}`;
  const situation = `etcd stays stopped until all members have the restored data. So far, ${done} of ${memberCount(run)} members have it.`;
  if (failed !== undefined) {
    await run.save({
      progress,
      message: `${situation} The Job ${failed.name} is retried after an error: ${failed.why} ${describeOldData(run)}`,
    });
    await jobs.remove(failed.name);
    return SWAP_RETRY_MS;
  }
  await run.showProgress(progress, blocked && `${situation} ${blocked.why} ${describeOldData(run)}`);
  return POLL_MS;
}

async function start(run: TaskRun): Promise<number | undefined> {
  await new VolumeJobs(run).removeAll();
  const set = await findStatefulSet(run);
  if (set === undefined) {
    return await run.finish(
      'Failed',
      `The StatefulSet was deleted. Its volumes hold the restored data. ${describeUndo(run)}`,
    );
  }
  const whyNoPod = await podsOf(run, set).start();
  // Create all pods even if the task was cancelled, because the StatefulSet controller might never create the remaining pods.
  if (whyNoPod !== undefined && stepMs(run) < START_MS_MAX) {
    await run.showProgress('Start', `Starting the members. ${whyNoPod}`);
    return POLL_MS;
  }
  return await goTo(run, 'Check', { message: 'Waiting for the members to serve requests.' });
}

/** The ids of the plan's warnings that still matter after the restore, and are therefore repeated in its result. */
const REPEATED_WARNINGS = /^(?:encryptionKeys|timeUncertain|timeInPause|timeWithoutDeltas|timeAfterBackups)/;

async function check(run: TaskRun): Promise<number | undefined> {
  const { raisedRevision = 0, plan } = run.status;
  const fail = (why: string) =>
    run.finish(
      'Failed',
      `${why} The volumes of ${run.task.spec.restore!.statefulSetName} hold the restored data. ${describeUndo(run)}`,
    );
  if (run.cancellation !== undefined) return await fail(`${run.cancellation} The restored etcd was not checked.`);
  const { state, why } = await examineRestoredEtcd(run);
  if (state === 'wrong') return await fail(why);
  if (state === 'serves') {
    const message = [
      `etcd serves the state of revision ${plan?.revision}${plan?.source ? ` of ${plan.source.repository}` : ''}. Its revision was bumped to ${raisedRevision}. ${why} ${describeOldData(run)}`,
      ...(plan?.findings ?? []).flatMap((one) => (REPEATED_WARNINGS.test(one.id) ? one.message : [])),
      ...describeLowSpace(run),
      ...describeV2Keys(plan ?? {}, asideName(restoreId(run))),
    ].join(' ');
    return await run.finish('Succeeded', message, { timeline: plan?.timeline, revision: plan?.revision });
  }
  if (stepMs(run) > CHECK_MS_MAX) return await fail(`The restored etcd did not pass its check. ${why}`);
  await run.showProgress('Check', `Waiting for the members to serve requests. ${why}${plannedLockout(plan)}`);
  return POLL_MS;
}

async function examineRestoredEtcd(run: TaskRun): ReturnType<typeof checkRestoredCluster> {
  const { api, context, signal } = run.operator;
  const { raisedRevision: revision = 0, plan: { target, members = [] } = {} } = run.status;
  const set = await findStatefulSet(run);
  if (set === undefined) return { state: 'waits', why: 'The StatefulSet was deleted.' };
  const pods = podsOf(run, set);
  // Leave the StatefulSet alone if its size has changed. A user may have scaled it down in order to put the data from before the restore
  // back.
  if (set.spec.replicas !== members.length) {
    return { state: 'waits', why: `The StatefulSet has ${set.spec.replicas} replicas.` };
  }
  const trouble = (await pods.start()) ?? (await pods.trouble());
  if (trouble !== undefined) return { state: 'waits', why: trouble };
  try {
    const targetSet = { api, set, members, pods: await pods.existing() };
    const { backupName, restore } = run.task.spec;
    const access =
      backupName === undefined
        ? await accessWithoutBackup(run, targetSet)
        : await context.etcd.accessOf(target === 'OtherCluster' ? await accessToOther(run, targetSet) : run.cluster());
    // The address may lead to a different etcd. The peer URLs then show whether the restored members are the ones that respond.
    const mayBeAnother = target === 'Unknown' || restore?.etcd?.service !== undefined;
    return await checkRestoredCluster(access, {
      revision,
      members: members.length,
      ...(mayBeAnother && { peerUrls: members.flatMap(({ peerUrls }) => peerUrls) }),
      acceptsUnreached: stepMs(run) > UNREACHED_MS_MAX,
      signal,
    });
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (signal.aborted || !(error instanceof TaskWaits || isEtcdOpsError(error))) throw error;
    return { state: 'waits', why: error instanceof TaskWaits ? error.message : describeThrown(error, run.surface) };
  }
}

/** Aborts the restore in two phases: it removes the restored data, and then starts the old members and waits for them. */
async function undo(run: TaskRun): Promise<number | undefined> {
  // Keep the bumped revision in the task's status for as long as a volume may contain restored data with that revision.
  if (run.status.raisedRevision !== undefined) {
    const leftovers = await discardFills(run);
    if (leftovers === undefined) return POLL_MS;
    return await goTo(run, 'Undo', {
      raisedRevision: undefined,
      failure: [run.status.failure, ...leftovers].join(' '),
    });
  }
  await new VolumeJobs(run).removeAll();
  const set = await findStatefulSet(run);
  const { plan, failure } = run.status;
  const failWith = (situation: string) => run.finish('Failed', `${failure} ${situation}`);
  const failUnchecked = (why: string) => failWith(`No data was replaced, and the members were not checked. ${why}`);
  if (set === undefined || set.metadata.uid !== plan?.statefulSetUid) {
    return await failUnchecked('The StatefulSet was deleted.');
  }
  if (plan.wasStopped === true) {
    return await failWith(
      'The data of etcd is unchanged. The StatefulSet stays stopped, because it was already stopped before the task.',
    );
  }
  // If another controller or a user has scaled the StatefulSet to a different size, keep that size.
  if (set.spec.replicas !== 0 && set.spec.replicas !== memberCount(run)) {
    return await failUnchecked(`The StatefulSet has ${set.spec.replicas} replicas now.`);
  }
  const whyNoPod = await podsOf(run, set).start();
  const { state, why } = whyNoPod === undefined ? await examineOldMembers(run, set) : { state: 'wait', why: whyNoPod };
  if (state !== 'wait') {
    return await (state === 'serve'
      ? failWith('The data of etcd is unchanged, and all members are serving again.')
      : failUnchecked(why));
  }
  if (stepMs(run) >= (whyNoPod === undefined ? RETURN_MS_MAX : START_MS_MAX)) {
    return await failWith(`No data was replaced, but not all members are serving again. ${why}`);
  }
  await run.showProgress(
    'Undo',
    `${failure} Waiting for the members to start again with their old data. ${whyNoPod ?? (await podsOf(run, set).trouble()) ?? ''}`.trim(),
  );
  return POLL_MS;
}

function describeOldData(run: TaskRun): string {
  const where = run.status.step === 'Swap' ? 'still in its original location, or in' : 'in';
  return `The old data is ${where} ${asideName(restoreId(run))} in each data directory.`;
}

/** Returns the text that tells the user how to get back the state from before the restore. */
function describeUndo(run: TaskRun): string {
  const { pin: replacedStatePin } = run.status.result ?? {};
  const byPin =
    replacedStatePin === undefined
      ? ''
      : `create a restore with to: { pin: ${replacedStatePin} }${hasSource(run) ? ' and no source' : ''}, or `;
  return `${describeOldData(run)} To undo the restore, ${byPin}stop all members and replace the restored files with the old data.`;
}

function memberCount({ status }: TaskRun): number {
  return status.plan?.members?.length ?? 0;
}

/** Pins a revision for this task. If another cluster writes to the repository, it returns undefined, and the restore runs without a pin. */
async function pin(
  run: TaskRun,
  purpose: string,
  moment: { timeline: number | undefined; revision: number | undefined },
) {
  // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- This expiry date is stored.
  const until = timeOf(run.operator.context.clock.now() + PIN_DURATION_MS);
  const reason = `${purpose} the task ${run.task.metadata.name}`;
  try {
    return await pinOnce(run, { purpose: `${purpose} ${run.status.plan?.id}`, reason, until, ...moment });
  } catch (error) {
    if (isEtcdOpsError(error, 'REPOSITORY_IN_USE')) return undefined;
    throw error;
  }
}

function podsOf({ operator, status }: TaskRun, set: StatefulSet): MemberPods {
  return new MemberPods(operator.api, set, status.plan?.members);
}
