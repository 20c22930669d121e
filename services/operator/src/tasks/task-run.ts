import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { ClusterSpec, EtcdFacts } from '@etcd-ops/bus';
import type { Surface } from '@etcd-ops/core';
import { buildConditions, timeOf, type Finding } from '../control/conditions.ts';
import { resourceSurface } from '../control/field-names.ts';
import type { Operator } from '../operator.ts';
import { TASK_TYPES, TASKS, type EtcdTask, type TaskStatus, type TaskType } from '../resources/etcd-task.ts';
import { APPROVAL, type TaskPlan } from '../resources/task-plan.ts';
import { GROUP, pathOf } from '../resources/fields.ts';
import { withTypedZone } from './typed-zone.ts';

/** The finalizer that prevents a task from being deleted while the task is keeping a StatefulSet or one of its pods stopped. */
export const FINALIZER = `${GROUP}/restore`;
/** The annotation that records a task's outcome. Tools that restore or copy resources keep annotations, but drop statuses. */
const OUTCOME_ANNOTATION = `${GROUP}/outcome`;
/** The minimum time between two status updates that change only the progress. */
const PROGRESS_INTERVAL_MS = 2_000;
const MESSAGE_LENGTH_MAX = 2_000;

/** The field of each type of task that holds its point in time. */
const MOMENT_FIELDS: Partial<Record<TaskType, string>> = {
  pin: 'pin.at',
  undelete: 'undelete.from',
  rollback: 'rollback.to',
  restore: 'restore.to',
};

/** A permanent failure of a task, which a retry would not fix. */
export class TaskFailure extends Error {
  override readonly name = 'TaskFailure';
}

/** Signals that a task must wait for something outside its control, such as a missing Secret. */
export class TaskWaits extends Error {
  override readonly name = 'TaskWaits';
}

/** Runs the next step of a task. Returns the delay until it is requeued, or undefined to wait for a change of the task. */
export type Advance = (run: TaskRun) => Promise<number | undefined>;

export function typeOf({ spec }: EtcdTask): TaskType {
  return TASK_TYPES.find((type) => spec[type] !== undefined)!;
}

export function isFinished({ status }: EtcdTask): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/** Returns the deadline of an unfinished task, or the time at which a finished task is deleted. Returns undefined if there is none. */
export function dueMs(task: EtcdTask): number | undefined {
  const { metadata, spec, status } = task;
  const [from = '', seconds] = isFinished(task)
    ? [status?.finishedAt, spec.ttlSecondsAfterFinished]
    : [metadata.creationTimestamp, spec.activeDeadlineSeconds];
  return seconds === undefined ? undefined : Date.parse(from) + seconds * 1000;
}

/** Reads `OUTCOME_ANNOTATION`. The annotation is ignored if it was copied from a task with a different name or spec. */
export function recordedOutcome(task: EtcdTask): 'Succeeded' | 'Failed' | undefined {
  return (['Succeeded', 'Failed'] as const).find(
    (phase) => task.metadata.annotations?.[OUTCOME_ANNOTATION] === outcomeText(task, phase),
  );
}

function outcomeText({ metadata: { namespace, name }, spec }: EtcdTask, phase: string): string {
  // The hash is stable, because the API server always returns the fields of a custom resource in sorted order.
  const hash = createHash('sha256').update(JSON.stringify([namespace, name, spec]));
  return `${phase} ${hash.digest('hex').slice(0, 10)}`;
}

export interface TaskSurroundings {
  operator: Operator;
  /**
   * Returns the cluster spec of the task's EtcdBackup. Throws TaskWaits while the EtcdBackup is missing, not accepted, or unknown to the
   * restorer.
   */
  cluster: () => ClusterSpec;
  /** The etcd members that were most recently reported for the task's EtcdBackup. The list is empty if the members are unknown. */
  reportedMembers: () => EtcdFacts['members'];
  /** Whether the EtcdBackup was last reported as blocked because another cluster writes to its repository. */
  isRefusedWriter: () => boolean;
  /** Takes the write lock on the task's etcd until the task stops running. Throws TaskWaits while another task holds it. */
  takeTurn: () => void;
  /** When the status of this task was last written, by the monotonic clock. */
  savedAt: { ms: number };
}

/**
 * One reconciliation of a task. All state of a task is in its status. Each step is written to the status before the step has any effect.
 * That write fails if the task has changed since it was read. After an interruption, the current step may therefore be repeated, but never
 * an earlier step.
 */
export class TaskRun {
  readonly operator: Operator;
  readonly cluster: TaskSurroundings['cluster'];
  readonly reportedMembers: TaskSurroundings['reportedMembers'];
  readonly isRefusedWriter: TaskSurroundings['isRefusedWriter'];
  readonly takeTurn: TaskSurroundings['takeTurn'];
  readonly #savedAt: TaskSurroundings['savedAt'];
  #task: EtcdTask;

  constructor(
    task: EtcdTask,
    { operator, cluster, reportedMembers, isRefusedWriter, takeTurn, savedAt }: TaskSurroundings,
  ) {
    this.#task = task;
    this.operator = operator;
    this.cluster = cluster;
    this.reportedMembers = reportedMembers;
    this.isRefusedWriter = isRefusedWriter;
    this.takeTurn = takeTurn;
    this.#savedAt = savedAt;
  }

  get task(): EtcdTask {
    return this.#task;
  }

  get status(): TaskStatus {
    return this.#task.status ?? {};
  }

  /** The reason why an unfinished task must stop as soon as that is safe, or undefined if it may continue. */
  get cancellation(): string | undefined {
    const { metadata, spec } = this.#task;
    if (metadata.deletionTimestamp !== undefined) return 'The task was deleted.';
    const isOverdue = this.operator.context.clock.now() >= (dueMs(this.#task) ?? Infinity);
    return isOverdue
      ? `The task did not end within its activeDeadlineSeconds of ${spec.activeDeadlineSeconds}.`
      : undefined;
  }

  get isApproved(): boolean {
    const { phase, plan } = this.status;
    return (
      phase === 'AwaitingApproval' &&
      plan !== undefined &&
      this.#task.metadata.annotations?.[APPROVAL]?.trim() === plan.id
    );
  }

  /** Returns an id of eight hex digits for this task and purpose. The id stays the same in every reconciliation of the task. */
  tag(purpose: string): string {
    return createHash('sha256').update(`${this.#task.metadata.uid} ${purpose}`).digest('hex').slice(0, 8);
  }

  /**
   * Writes a plan to the task's status, where it waits for the user's approval. An approval of an earlier plan may still be present, in a
   * manifest or on a task whose status was lost. To keep that approval from starting the task, every plan gets a new id, even if it equals
   * an earlier plan.
   */
  async propose(plan: Omit<TaskPlan, 'id'>, why = ''): Promise<undefined> {
    const { namespace, name, uid, resourceVersion } = this.#task.metadata;
    const hash = createHash('sha256').update(JSON.stringify([uid, resourceVersion, plan]));
    const id = `plan-${hash.digest('hex').slice(0, 10)}`;
    const pause = plan.pauseFirst === undefined ? '' : ` First: ${plan.pauseFirst.join(' ')}`;
    const approve = `kubectl -n ${namespace} annotate --overwrite etcdtask ${name} ${APPROVAL}=${id}`;
    const message = `${why}${plan.summary}${pause} To approve: ${approve}`;
    await this.save({
      phase: 'AwaitingApproval',
      plan: { id, ...plan },
      message,
      step: undefined,
      progress: undefined,
    });
  }

  async begin(changes: TaskStatus): Promise<void> {
    await this.save({ phase: 'Running', startedAt: this.now(), ...changes });
  }

  async finish(phase: 'Succeeded' | 'Failed', message: string, result?: TaskStatus['result']): Promise<undefined> {
    const mergedResult = { ...this.status.result, ...result };
    const changes = { phase, message, finishedAt: this.now(), progress: undefined };
    await this.save(Object.keys(mergedResult).length === 0 ? changes : { ...changes, result: mergedResult });
  }

  async showProgress(progress: string, message = this.status.message): Promise<void> {
    if (performance.now() - this.#savedAt.ms >= PROGRESS_INTERVAL_MS) await this.save({ progress, message });
  }

  /** Merges changes into the status, and records an Event for a new phase, step or plan. Throws 409 if the task has changed. */
  async save(changes: TaskStatus): Promise<void> {
    const before = this.status;
    const merged: TaskStatus = { phase: 'Pending', ...before, type: typeOf(this.#task), ...changes };
    merged.message &&= withTypedZone(merged.message, this.#task.spec).slice(0, MESSAGE_LENGTH_MAX);
    const { generation } = this.#task.metadata;
    const nowMs = this.operator.context.clock.now();
    merged.conditions = buildConditions(findingsOf(merged), { before: before.conditions, generation, nowMs });
    // The JSON round trip drops undefined fields, so that an unchanged status compares equal.
    const status = JSON.parse(JSON.stringify(merged)) as TaskStatus;
    if (isDeepStrictEqual(status, before)) return;
    this.#task = await this.operator.statuses.replace(TASKS, { ...this.#task, status });
    this.#savedAt.ms = performance.now();
    const { phase = 'Pending', step, message = '', plan } = status;
    if (phase === before.phase && step === before.step && plan?.id === before.plan?.id) return;
    const { namespace, name } = this.#task.metadata;
    this.operator.context.logger.info('operator-task-advanced', { namespace, name, type: status.type, phase, step });
    const reason = phase === 'Running' ? (step ?? phase) : phase;
    this.operator.events.record(this.#task, { reason, message, isWarning: phase === 'Failed' || step === 'Undo' });
  }

  async recordOutcome(): Promise<void> {
    const { metadata } = this.#task;
    const { phase = 'Pending' } = this.status;
    if (recordedOutcome(this.#task) === phase) return;
    const annotations = { [OUTCOME_ANNOTATION]: outcomeText(this.#task, phase) };
    const { resourceVersion } = metadata;
    this.#task = await this.operator.api.patch(pathOf(TASKS, metadata), { metadata: { annotations, resourceVersion } });
  }

  async setFinalizer(isWanted: boolean): Promise<void> {
    const { metadata } = this.#task;
    const { finalizers: before = [], resourceVersion } = metadata;
    if (before.includes(FINALIZER) === isWanted) return;
    const finalizers = isWanted ? [...before, FINALIZER] : before.filter((one) => one !== FINALIZER);
    this.#task = await this.operator.api.patch(pathOf(TASKS, metadata), { metadata: { finalizers, resourceVersion } });
  }

  /** Renders messages so that they name the task's fields instead of CLI flags. */
  get surface(): Surface {
    return resourceSurface(MOMENT_FIELDS[typeOf(this.#task)]);
  }

  now(): string {
    return timeOf(this.operator.context.clock.now());
  }
}

function findingsOf({ phase = 'Pending', plan, message = '' }: TaskStatus): Record<string, Finding> {
  const conditionFor = (isTrue: boolean): Finding => ({
    status: isTrue ? 'True' : 'False',
    reason: phase,
    message: isTrue ? message : '',
  });
  return {
    ...(plan === undefined ? {} : { Planned: { status: 'True', reason: 'Planned', message: plan.summary } }),
    Complete: conditionFor(phase === 'Succeeded'),
    Failed: conditionFor(phase === 'Failed'),
  };
}
