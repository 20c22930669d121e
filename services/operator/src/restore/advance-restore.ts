import { isDeepStrictEqual } from 'node:util';
import { checkRestoredCluster } from '@etcd-ops/actions/verify';
import { isEtcdOpsError } from '@etcd-ops/core';
import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import { describeThrown, timeOf } from '../control/conditions.ts';
import type { RESTORE_STEPS, TaskStatus } from '../resources/etcd-task.ts';
import { planMoment, storeWaitingChanges } from '../tasks/moments.ts';
import { pinOnce } from '../tasks/pin-task.ts';
import { TaskFailure, TaskWaits, type Advance, type TaskRun } from '../tasks/task-run.ts';
import { asideName } from '../volume-job/volume-names.ts';
import { planMembers } from './plan-members.ts';
import { findStatefulSet, planRestore } from './plan-restore.ts';
import { statefulSetPath, type StatefulSet } from './stateful-set.ts';
import { restoreId, VolumeJobs } from './volume-jobs.ts';

type Step = (typeof RESTORE_STEPS)[number];

const POLL_MS = 1_000;
const PIN_MS = 30 * 86_400_000;
/** A pod on a node that is gone never ends by itself. */
const STOP_MS_MAX = 10 * 60_000;
/** As for `verify --boot`: etcd reads all rows before it serves. */
const CHECK_MS_MAX = 30 * 60_000;
/** Members that cannot be reached from here may only be starting. */
const UNREACHED_MS_MAX = 30_000;
const SWAP_AGAIN_MS = 15_000;

const STEPS: Record<Step, Advance> = {
  Save: save,
  Stop: stop,
  Fill: fill,
  Swap: swap,
  Start: start,
  Check: check,
  Undo: undo,
};

/**
 * Restores a StatefulSet, one recorded step after the other. Every volume is filled beside its old data before any old data is moved.
 * Until then, a failure or the deletion of the task starts the old etcd again; from then on, the restore is always completed.
 */
export async function advanceRestore(run: TaskRun): Promise<number | undefined> {
  const { phase = 'Pending', step = 'Save' } = run.status;
  if (phase === 'Pending') return await run.propose(await planRestore(run));
  if (phase === 'AwaitingApproval') return run.isApproved ? await begin(run) : undefined;
  const isDeleted = run.task.metadata.deletionTimestamp !== undefined;
  if (isDeleted && (step === 'Save' || step === 'Check')) return await run.finish('Failed', 'The task was deleted.');
  if (step !== 'Stop' && step !== 'Fill') return await STEPS[step](run);
  try {
    if (isDeleted) throw new TaskFailure('The task was deleted.');
    return await STEPS[step](run);
  } catch (error) {
    const isFinal = isEtcdOpsError(error) ? !error.retriable : isKubernetesError(error, 403, 422);
    const isOverdue = step === 'Stop' && stepMs(run) > STOP_MS_MAX && !isKubernetesError(error, 409);
    if (run.operator.signal.aborted || !(error instanceof TaskFailure || isFinal || isOverdue)) throw error;
    const why = error instanceof TaskFailure || error instanceof TaskWaits ? error.message : describeThrown(error);
    return await goTo(run, 'Undo', { message: why, failure: why });
  }
}

async function begin(run: TaskRun): Promise<number> {
  run.cluster();
  run.takeTurn();
  await run.setFinalizer(true);
  await run.begin({ step: 'Save', progress: 'Save', stepStartedAt: run.now(), message: 'Pinning the moment.' });
  return 0;
}

async function save(run: TaskRun): Promise<number | undefined> {
  const { plan } = run.status;
  const set = await findStatefulSet(run);
  // Somebody may have stopped it by hand since the plan.
  const size = set?.spec.replicas === 0 ? { replicas: sizeOf(run) } : {};
  const members = set && planMembers(set, { ...run.task.spec.restore!, ...size }).members;
  if (set?.metadata.uid !== plan?.statefulSetUid || !isDeepStrictEqual(members, plan?.members)) {
    return await run.propose(
      await planRestore(run),
      'The StatefulSet has changed since the approved plan was made, so this is a new one. ',
    );
  }
  await pin(run, 'restored by', { timeline: plan?.timeline, revision: plan?.revision });
  return await goTo(run, 'Stop', { message: 'Stopping the members.' });
}

async function stop(run: TaskRun): Promise<number> {
  const set = await sameStatefulSet(run);
  if (set.spec.replicas !== 0) await scale(run, 0);
  const pods = await remainingPods(run);
  if (pods.length > 0) {
    if (stepMs(run) > STOP_MS_MAX) throw new TaskFailure(`These pods did not stop: ${pods.join(', ')}.`);
    await run.showProgress(`Stop: ${pods.length} left`);
    return POLL_MS;
  }
  // Only now is the highest revision known that clients may have seen. All members must get the same one, so it is recorded.
  await storeWaitingChanges(run);
  const { timeline = 1, revision = 1 } = run.status.plan ?? {};
  const { bumped } = await planMoment(run, { timeline, revision, safeBump: true });
  if (bumped === undefined) throw new TaskFailure('The restorer named no raised revision.');
  // Damage among the newest objects may be the very reason for this restore.
  const last = await pin(run, 'replaced by', { timeline: undefined, revision: undefined }).catch((error: unknown) => {
    if (isEtcdOpsError(error) && !error.retriable) return undefined;
    throw error;
  });
  return await goTo(run, 'Fill', {
    raisedRevision: bumped.revision,
    result: last && { pin: last.id },
    message: 'Filling the volumes.',
  });
}

async function fill(run: TaskRun): Promise<number> {
  const set = await sameStatefulSet(run);
  if (set.spec.replicas !== 0 || (await remainingPods(run)).length > 0) {
    throw new TaskFailure(
      `Something scaled ${set.metadata.name} up during the restore. Pause what manages it, and create another task.`,
    );
  }
  const { done, failed } = await new VolumeJobs(run).ensure('fill', set);
  if (failed !== undefined) throw new TaskFailure(`The Job ${failed.name} failed: ${failed.why}`);
  if (done === sizeOf(run)) return await goTo(run, 'Swap', { message: 'Moving the old data aside.' });
  await run.showProgress(`Fill: ${done}/${sizeOf(run)}`);
  return POLL_MS;
}

/** Some members may have the new data already, so none may run until all have it. */
async function swap(run: TaskRun): Promise<number | undefined> {
  const set = await findStatefulSet(run);
  if (set === undefined) {
    return await run.finish('Failed', 'The StatefulSet was deleted. Some of its volumes may hold the restored data.');
  }
  if (set.spec.replicas !== 0) await scale(run, 0);
  const pods = await remainingPods(run);
  if (pods.length > 0) {
    throw new TaskWaits(`Something started ${pods.join(', ')} during the restore. Pause what manages the StatefulSet.`);
  }
  const jobs = new VolumeJobs(run);
  const { done, failed } = await jobs.ensure('swap', set);
  if (failed !== undefined) {
    await run.save({ message: `etcd stays stopped, and the Job ${failed.name} is repeated after: ${failed.why}` });
    await jobs.remove(failed.name);
    return SWAP_AGAIN_MS;
  }
  if (done === sizeOf(run)) return await goTo(run, 'Start', { message: 'Starting the members.' });
  await run.showProgress(`Swap: ${done}/${sizeOf(run)}`);
  return POLL_MS;
}

async function start(run: TaskRun): Promise<number | undefined> {
  await new VolumeJobs(run).removeAll();
  if ((await findStatefulSet(run)) === undefined) {
    return await run.finish('Failed', 'The StatefulSet was deleted. Its volumes hold the restored data.');
  }
  await scale(run, sizeOf(run));
  return await goTo(run, 'Check', { message: 'Waiting for the members.' });
}

async function check(run: TaskRun): Promise<number | undefined> {
  const { context, signal } = run.operator;
  const { raisedRevision = 0, plan } = run.status;
  const aside = `The old data is in ${asideName(restoreId(run))} in each data directory.`;
  let waitsFor: string;
  try {
    const access = await context.etcd.accessOf(run.cluster());
    const expected = {
      revision: raisedRevision,
      members: sizeOf(run),
      acceptsUnreached: stepMs(run) > UNREACHED_MS_MAX,
    };
    const outcome = await checkRestoredCluster(access, { ...expected, signal });
    if (outcome.state === 'wrong') return await run.finish('Failed', `${outcome.why} ${aside}`);
    if (outcome.state === 'serves') {
      const message = `etcd serves the state of revision ${plan?.revision} at revision ${raisedRevision}. ${outcome.why} ${aside}`;
      return await run.finish('Succeeded', message, { timeline: plan?.timeline, revision: plan?.revision });
    }
    waitsFor = outcome.why;
  } catch (error) {
    if (signal.aborted || !(error instanceof TaskWaits || isEtcdOpsError(error))) throw error;
    waitsFor = error instanceof TaskWaits ? error.message : describeThrown(error);
  }
  if (stepMs(run) > CHECK_MS_MAX) {
    return await run.finish('Failed', `The restored etcd did not pass its check. ${waitsFor} ${aside}`);
  }
  await run.showProgress('Check', `Waiting for the members. ${waitsFor}`);
  return POLL_MS;
}

async function undo(run: TaskRun): Promise<undefined> {
  await new VolumeJobs(run).removeAll();
  const set = await findStatefulSet(run);
  const { plan, failure } = run.status;
  // One that was stopped before the task stays stopped.
  const isStarted = set !== undefined && set.metadata.uid === plan?.statefulSetUid && plan.wasStopped !== true;
  if (isStarted && set.spec.replicas === 0) await scale(run, sizeOf(run));
  return await run.finish(
    'Failed',
    `${failure} The data of etcd is unchanged${isStarted ? ', and the StatefulSet is scaled up again' : ''}.`,
  );
}

async function goTo(run: TaskRun, step: Step, changes: TaskStatus): Promise<number> {
  await run.save({ step, progress: step, stepStartedAt: run.now(), ...changes });
  return 0;
}

function stepMs({ status, operator }: TaskRun): number {
  return operator.context.clock.now() - Date.parse(status.stepStartedAt ?? '');
}

function sizeOf({ status }: TaskRun): number {
  return status.plan?.members?.length ?? 0;
}

async function pin(
  run: TaskRun,
  purpose: string,
  moment: { timeline: number | undefined; revision: number | undefined },
) {
  const until = timeOf(run.operator.context.clock.now() + PIN_MS);
  const reason = `${purpose} the task ${run.task.metadata.name}`;
  return await pinOnce(run, { purpose: `${purpose} ${run.status.plan?.id}`, reason, until, ...moment });
}

async function sameStatefulSet(run: TaskRun): Promise<StatefulSet> {
  const set = await findStatefulSet(run);
  if (set === undefined || set.metadata.uid !== run.status.plan?.statefulSetUid) {
    throw new TaskFailure('The StatefulSet was deleted.');
  }
  return set;
}

async function scale({ task, operator }: TaskRun, replicas: number): Promise<void> {
  const path = statefulSetPath(task.metadata.namespace, task.spec.restore!.statefulSetName);
  await operator.api.patch(`${path}/scale`, { spec: { replicas } });
}

/** A pod exists until its kubelet has seen its containers end. */
async function remainingPods({ task, status, operator }: TaskRun): Promise<string[]> {
  const names = (status.plan?.members ?? []).map(({ pod }) => pod);
  const pods = await Promise.all(
    names.map((pod) => operator.api.get(`/api/v1/namespaces/${task.metadata.namespace}/pods/${pod}`)),
  );
  return names.filter((_, index) => pods[index] !== undefined);
}
