import type { Task } from '../messages/tasks/task.ts';
import type { TaskOutcome } from './task-handler.ts';

/** Describes successfully finished work, for the task records. */
export interface DoneWork {
  attempt: number;
  startedMs: number;
  finishedMs: number;
  durationMs: number;
  outcome: TaskOutcome<Task['kind']> | undefined;
}

const REMEMBERED_MAX = 1_000;

/**
 * Tracks the tasks that this process has started, but whose results it has not yet reported to NATS. If the queue redelivers one of these
 * tasks, the process reports the existing result, or lets the running work continue. The work is never repeated, which for a restore would
 * be impossible.
 */
export class UnreportedWork {
  readonly #byTask = new Map<string, DoneWork | 'working'>();
  readonly #deliveriesWhileRunning = new Map<string, number>();
  readonly #searching = new Set<string>();

  /** Records the work on a task. Only the latest thousand tasks are kept. */
  remember(task: Task, work: DoneWork | 'working'): void {
    this.#byTask.set(keyOf(task), work);
    dropOldest(this.#byTask);
  }

  /**
   * Records that the queue redelivered a task that is still running, and returns how often that has happened. The queue's own delivery
   * count cannot be used, because it also includes deliveries in which the task only waited.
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
   * Calls `find` to search for work that other processes have done on the task. The queue can deliver a task twice at almost the same time.
   * Two concurrent searches could conflict, because a search may lock the data that it reads. So the search runs only for the first
   * delivery, and the result for the second delivery is `working`.
   */
  async search<Found>(task: Task, find: () => Promise<Found>): Promise<Found | 'working'> {
    const key = keyOf(task);
    if (this.#searching.has(key)) return 'working';
    this.#searching.add(key);
    try {
      return await find();
    } finally {
      this.#searching.delete(key);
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

/**
 * Returns the map key of a task. It includes the kind and cluster, because tasks that are scheduled for the same time have the same id in
 * all clusters.
 */
function keyOf({ kind, cluster, id }: Task): string {
  return `${kind}/${cluster}/${id}`;
}
