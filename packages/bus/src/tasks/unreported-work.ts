import type { Task } from '../messages/tasks/task.ts';
import type { TaskOutcome } from './task-handler.ts';

/** Describes successfully finished work, for the task records. */
export interface DoneWork {
  attempt: number;
  startedMs: number;
  finishedMs: number;
  durationMs: number;
  outcome: TaskOutcome;
}

const REMEMBERED_MAX = 1_000;

/**
 * Tracks the work of this process whose result has not been reported to NATS yet. If such a task is redelivered, its result is reported or
 * the running work continues. The work is not repeated, which for a restore would not even be possible.
 */
export class UnreportedWork {
  readonly #byTask = new Map<string, DoneWork | 'working'>();
  readonly #deliveriesWhileRunning = new Map<string, number>();
  readonly #searched = new Set<string>();

  /** Keeps the latest thousand tasks. */
  remember(task: Task, work: DoneWork | 'working'): void {
    this.#byTask.set(keyOf(task), work);
    dropOldest(this.#byTask);
  }

  /**
   * Counts one more delivery that was left to the worker that still runs the task, and returns the total. The queue's own count would also
   * include deliveries that only waited.
   */
  countLeft(task: Task): number {
    const count = (this.#deliveriesWhileRunning.get(keyOf(task)) ?? 0) + 1;
    this.#deliveriesWhileRunning.set(keyOf(task), count);
    dropOldest(this.#deliveriesWhileRunning);
    return count;
  }

  of(task: Task): DoneWork | 'working' | undefined {
    return this.#byTask.get(keyOf(task));
  }

  /**
   * Searches for work that other processes have done on the task. Two deliveries of a task can arrive together, and a search may lock what
   * it reads. The second delivery therefore leaves the task to the first.
   */
  async search<Found>(task: Task, find: () => Promise<Found>): Promise<Found | 'working'> {
    const key = keyOf(task);
    if (this.#searched.has(key)) return 'working';
    this.#searched.add(key);
    try {
      return await find();
    } finally {
      this.#searched.delete(key);
    }
  }

  /** Forgets a task after its result was reported or its work has failed. */
  forget(task: Task): void {
    this.#byTask.delete(keyOf(task));
  }
}

function dropOldest(byTask: Map<string, unknown>): void {
  if (byTask.size > REMEMBERED_MAX) byTask.delete(byTask.keys().next().value!);
}

/** Includes kind and cluster, because the tasks of one tick have the same id in all clusters. */
function keyOf({ kind, cluster, id }: Task): string {
  return `${kind}/${cluster}/${id}`;
}
