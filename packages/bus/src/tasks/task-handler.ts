import type { LastDone } from '../messages/tasks/last-done.ts';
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

export interface TaskOutcome {
  /** Details for the task history, such as keys, revisions and bytes. They must be serializable as JSON. */
  summary?: Record<string, unknown>;
  /** False when there was nothing to do: such a task adds no entry to the task history, unless the task before it failed. */
  changed?: boolean;
  /**
   * If the handler finds that the work was already done, this is the time at which it was done. This time is recorded instead of the
   * current time, so that the work does not look more recent than it is.
   */
  doneAtMs?: number;
}

/**
 * The function that does the work of a task. If it returns nothing, the task still gets an entry in the task history, but without details.
 */
export type TaskHandler<K extends Task['kind']> = (
  task: TaskOf<K>,
  context: TaskContext,
) => Promise<TaskOutcome | undefined>;

/**
 * Looks for the result of an earlier worker that was killed before it could report. It returns `working` if that worker is still running
 * the task and has only lost its connection to the queue. It returns undefined if the task has to be run.
 */
export type FindUnreported<K extends Task['kind']> = (task: TaskOf<K>) => Promise<TaskOutcome | 'working' | undefined>;
