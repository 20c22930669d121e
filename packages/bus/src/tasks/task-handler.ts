import type { LastDone } from '../messages/tasks/last-done.ts';
import type { KnownFields, TaskSummary } from '../messages/tasks/summaries/task-summary.ts';
import type { Task, TaskOf } from '../messages/tasks/task.ts';
import type { ProgressReport } from './task-progress.ts';

export interface TaskContext {
  /** Aborted when the job is cancelled, the task is preempted, or the worker is stopping and the drain timeout is over. */
  signal: AbortSignal;
  /** Number of this attempt, from 1. */
  attempt: number;
  /**
   * True if the task may have run before. This can be true even in the first attempt, because a run that was handed back to the queue does
   * not count as an attempt.
   */
  isRedelivered: boolean;
  progress: (report: ProgressReport) => void;
  /** The last finished task of this kind for this cluster. */
  lastDone?: LastDone;
}

interface OutcomeOptions {
  /** False when there was nothing to do: such a task adds no entry to the task history, unless the task before it failed. */
  changed?: boolean | undefined;
  /**
   * If the handler finds that the work was already done, this is the time at which it was done. This time is recorded instead of the
   * current time, so that the work does not look more recent than it is.
   */
  doneAtMs?: number | undefined;
}

/** The result of a handler. Only `TaskOutcome.of` creates one, so every summary is checked against its schema by the compiler. */
export class TaskOutcome<K extends Task['kind']> {
  /** A private member keeps object literals and spreads from passing as an outcome. */
  declare private readonly kind: K;
  readonly summary: TaskSummary<K>;
  readonly changed: OutcomeOptions['changed'];
  readonly doneAtMs: OutcomeOptions['doneAtMs'];

  private constructor(summary: TaskSummary<K>, { changed, doneAtMs }: OutcomeOptions) {
    this.summary = summary;
    this.changed = changed;
    this.doneAtMs = doneAtMs;
  }

  static of<K extends Task['kind'], Fields extends TaskSummary<K>>(
    _kind: K,
    summary: KnownFields<K, Fields>,
    options: OutcomeOptions = {},
  ): TaskOutcome<K> {
    return new TaskOutcome<K>(summary, options);
  }
}

/**
 * The function that does the work of a task. If it returns nothing, the task still gets an entry in the task history, but without details.
 */
export type TaskHandler<K extends Task['kind']> = (
  task: TaskOf<K>,
  context: TaskContext,
) => Promise<TaskOutcome<K> | undefined>;

/**
 * Looks for the result of an earlier worker that was killed before it could report. It returns `working` if that worker is still running
 * the task and has only lost its connection to the queue. It returns undefined if the task has to be run.
 */
export type FindUnreported<K extends Task['kind']> = (
  task: TaskOf<K>,
) => Promise<TaskOutcome<K> | 'working' | undefined>;
