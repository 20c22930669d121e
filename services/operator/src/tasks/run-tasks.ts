import type { ClusterSpec } from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import type { BackupObserver } from '../backups/backup-observer.ts';
import { conditionIn, describeThrown } from '../control/conditions.ts';
import { splitResourceKey } from '../control/resource-cache.ts';
import { WorkQueue } from '../control/work-queue.ts';
import { advanceReplacement } from '../member/advance-replacement.ts';
import { advanceRemoval } from '../old-data/advance-removal.ts';
import type { Operator } from '../operator.ts';
import { statefulSetNameOf, TASKS, type EtcdTask, type TaskType } from '../resources/etcd-task.ts';
import { APPROVAL } from '../resources/task-plan.ts';
import { keyOf, pathOf } from '../resources/fields.ts';
import { advanceRestore } from '../restore/advance-restore.ts';
import { advanceLiveChange } from './live-change.ts';
import { advancePin } from './pin-task.ts';
import { advanceProof, advanceSnapshot } from './queued-tasks.ts';
import { ROLLBACK } from './rollback-task.ts';
import {
  dueMs,
  FINALIZER,
  isFinished,
  recordedOutcome,
  TaskFailure,
  TaskRun,
  TaskWaits,
  typeOf,
  type Advance,
} from './task-run.ts';
import { UNDELETE } from './undelete-task.ts';
import { advanceUnpin } from './unpin-task.ts';

const CONCURRENCY_MAX = 16;
/** The minimum delay before a waiting task is checked again. The actual delay is a tenth of the task's age. */
const WAIT_MS_MIN = 1_000;
const WAIT_MS_MAX = 15_000;
/** The longest delay for a timer. A Node.js timer fires immediately if its delay is more than about 24 days. */
const TIMER_MS_MAX = 86_400_000;

const ADVANCE: Record<TaskType, Advance> = {
  snapshot: advanceSnapshot,
  pin: advancePin,
  prove: advanceProof,
  undelete: (run) => advanceLiveChange(run, UNDELETE),
  rollback: (run) => advanceLiveChange(run, ROLLBACK),
  restore: advanceRestore,
  replaceMember: advanceReplacement,
  unpin: advanceUnpin,
  removeOldData: advanceRemoval,
};

/** Reconciles each EtcdTask. A finished task is deleted only if it has a time to live, because a GitOps tool would recreate it. */
export async function runTasks(
  operator: Operator,
  observer: Pick<BackupObserver, 'servedCluster' | 'reportedMembers' | 'isRefusedWriter'>,
): Promise<void> {
  const { api, tasks, backups, context, signal } = operator;
  /** The tasks that hold the write lock on an etcd, by `<namespace>/<name>`. The informer's cache would show their phase too late. */
  const lockHolders = new Map<string, EtcdTask>();
  /** When the status of each running task was last written. It outlives a reconciliation, so that progress updates can be throttled. */
  const savedAt = new Map<string, { ms: number }>();

  /** Returns the cluster spec of a task's EtcdBackup, or throws the reason why it is not in effect. */
  const clusterOf = ({ metadata: { namespace }, spec: { backupName: name } }: EtcdTask): ClusterSpec => {
    if (name === undefined) throw new TaskFailure('The task names no EtcdBackup in backupName.');
    const backup = backups.get({ namespace, name });
    if (backup === undefined) throw new TaskWaits(`There is no EtcdBackup ${name} in this namespace.`);
    if (backup.spec.suspend === true) {
      throw new TaskWaits(`The EtcdBackup ${name} is suspended. Remove suspend from its spec.`);
    }
    const cluster = observer.servedCluster(backup);
    if (cluster !== undefined) return cluster;
    const accepted = conditionIn(backup.status, 'Accepted');
    const why =
      accepted?.status === 'False'
        ? `is not accepted: ${accepted.message}`
        : 'has not been picked up by the restorer service yet.';
    throw new TaskWaits(`The EtcdBackup ${name} ${why}`);
  };

  /** Takes the write lock on the task's etcd. Throws TaskWaits while another task holds it. */
  const takeTurn = (task: EtcdTask): void => {
    // Only the tasks that write to etcd have a plan.
    const running = tasks
      .list(task.metadata.namespace)
      .filter(({ status }) => status?.phase === 'Running' && status.plan !== undefined);
    const holder = [...running, ...lockHolders.values()].find((other) => writesToSameEtcd(other, task));
    if (holder !== undefined) throw new TaskWaits(`The task ${holder.metadata.name} is writing to the same etcd.`);
    lockHolders.set(keyOf(task.metadata), task);
  };

  const work = async (key: string): Promise<number | undefined> => {
    // The task is read from the API server, because the informer's cache may not show its latest step yet.
    const task = await api.get<EtcdTask>(pathOf(TASKS, splitResourceKey(key)));
    let run: TaskRun | undefined;
    try {
      if (task === undefined) return undefined;
      const saved = savedAt.get(key) ?? { ms: -Infinity };
      savedAt.set(key, saved);
      run = new TaskRun(task, {
        operator,
        savedAt: saved,
        cluster: () => clusterOf(task),
        reportedMembers: () => {
          const backup = backups.get({ namespace: task.metadata.namespace, name: task.spec.backupName ?? '' });
          return backup === undefined ? [] : observer.reportedMembers(backup);
        },
        isRefusedWriter: () => task.spec.backupName !== undefined && observer.isRefusedWriter(clusterOf(task).name),
        takeTurn: () => takeTurn(task),
      });
      return await advance(run);
    } catch (error) {
      // The task has changed since it was read, so read it again soon.
      if (isKubernetesError(error, 409)) return WAIT_MS_MIN / 4;
      throw error;
    } finally {
      if (run?.status.phase !== 'Running') {
        lockHolders.delete(key);
        savedAt.delete(key);
      }
    }
  };

  const queue = new WorkQueue({
    of: 'EtcdTask',
    concurrencyMax: CONCURRENCY_MAX,
    logger: context.logger,
    signal,
    work,
  });
  /**
   * The uid, approval and deletion time of each task, as last seen. A task is queued only when one of these values changes or the task's
   * status is lost. Ordinary status updates do not queue it.
   */
  const queuedStates = new Map<string, string>();
  const enqueueIfChanged = (task: EtcdTask): void => {
    const { uid, annotations, deletionTimestamp, finalizers = [] } = task.metadata;
    const key = keyOf(task.metadata);
    const state = `${uid} ${annotations?.[APPROVAL]} ${deletionTimestamp} ${task.status?.phase === undefined}`;
    // A finished task needs no more work once its outcome is recorded and its finalizer is removed, unless it has a time to live.
    const isSettled = isFinished(task) && recordedOutcome(task) !== undefined && !finalizers.includes(FINALIZER);
    if (isSettled && dueMs(task) === undefined) queuedStates.delete(key);
    else if (queuedStates.get(key) !== state) {
      queuedStates.set(key, state);
      queue.add(key);
    }
  };
  tasks.follow(enqueueIfChanged);
  tasks.onDelete(({ metadata }) => {
    queuedStates.delete(keyOf(metadata));
    // One more reconciliation releases the lock.
    if (lockHolders.has(keyOf(metadata))) queue.add(keyOf(metadata));
  });
  await queue.ended();
}

function writesToSameEtcd(other: EtcdTask, task: EtcdTask): boolean {
  if (other.metadata.namespace !== task.metadata.namespace || other.metadata.name === task.metadata.name) return false;
  const set = statefulSetNameOf(task.spec);
  const { backupName } = task.spec;
  return (
    (backupName !== undefined && backupName === other.spec.backupName) ||
    (set !== undefined && set === statefulSetNameOf(other.spec))
  );
}

/** Reconciles a task once. Returns the delay until the next reconciliation, which also respects the deadline and the time to live. */
async function advance(run: TaskRun): Promise<number | undefined> {
  const isDeleted = run.task.metadata.deletionTimestamp !== undefined;
  let delayMs: number | undefined;
  const outcome = run.status.phase === undefined ? recordedOutcome(run.task) : undefined;
  if (outcome !== undefined) {
    await run.finish(outcome, 'The status of this task was lost, but the task had already ended. It is not repeated.');
  }
  // A deleted task continues only if it is running, because it may have to clean up.
  if (!isFinished(run.task) && (!isDeleted || run.status.phase === 'Running')) {
    try {
      // A running task handles its own cancellation, because only some steps can stop safely.
      if (run.status.phase !== 'Running' && run.cancellation !== undefined) {
        const waitReason =
          run.status.phase === 'AwaitingApproval'
            ? 'The task was still waiting for approval, so its plan was not carried out.'
            : run.status.message;
        throw new TaskFailure(`${run.cancellation} ${waitReason ?? ''}`.trim());
      }
      delayMs = await ADVANCE[typeOf(run.task)](run);
      warnOfWrongApproval(run);
    } catch (error) {
      delayMs = await handleFailure(error, run);
    }
  }
  if (isFinished(run.task) && !isDeleted) await run.recordOutcome();
  if (run.status.phase !== 'Running') await run.setFinalizer(false);
  const { api, context } = run.operator;
  const untilDueMs = (dueMs(run.task) ?? Infinity) - context.clock.now();
  if (untilDueMs <= 0 && isFinished(run.task)) {
    await api.delete(pathOf(TASKS, run.task.metadata));
    return undefined;
  }
  // An overdue task that has not finished must be looked at again, so that it can end.
  if (untilDueMs <= 0) return delayMs ?? WAIT_MS_MIN;
  return untilDueMs === Infinity ? delayMs : Math.min(delayMs ?? Infinity, untilDueMs, TIMER_MS_MAX);
}

function warnOfWrongApproval(run: TaskRun): void {
  const { task, status, operator } = run;
  const given = task.metadata.annotations?.[APPROVAL];
  if (status.phase !== 'AwaitingApproval' || given === undefined || run.isApproved) return;
  const message = `The annotation ${APPROVAL} is "${given}", but the id of the plan is ${status.plan?.id}. The task was not started.`;
  operator.events.record(task, { reason: 'NotApproved', message, isWarning: true });
}

/** Shows a failure in the task's status. A temporary failure is rethrown, so that the step is retried. */
async function handleFailure(error: unknown, run: TaskRun): Promise<number | undefined> {
  if (run.operator.signal.aborted || isKubernetesError(error, 409)) throw error;
  const isBeforeFirstFull = isEtcdOpsError(error, 'NO_BACKUP') && run.status.phase !== 'Running';
  if (error instanceof TaskWaits || isBeforeFirstFull) {
    await run.save({ message: error instanceof TaskWaits ? error.message : describeThrown(error, run.surface) });
    const ageMs = run.operator.context.clock.now() - Date.parse(run.task.metadata.creationTimestamp ?? '');
    return Math.min(WAIT_MS_MAX, Math.max(WAIT_MS_MIN, ageMs / 10));
  }
  // A restore or a member replacement that has begun must not be marked as failed here, because it has to run its cleanup steps first.
  const hasBegun = run.status.phase === 'Running' && run.status.step !== undefined;
  if (!hasBegun && error instanceof TaskFailure) return await run.finish('Failed', error.message);
  if (!hasBegun && isEtcdOpsError(error) && !error.retriable) {
    return await run.finish('Failed', describeThrown(error, run.surface));
  }
  const isCrdOutdated = isKubernetesError(error, 422) && error.message.includes('status.step');
  const why = isCrdOutdated
    ? 'The CRD of EtcdTask is from an earlier version. Apply the CRDs from the installed version of the Helm chart.'
    : describeThrown(error, run.surface);
  await run.save({ message: `Retrying after an error: ${why}` });
  throw error;
}
