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
 * the running work continues. The work is not repeated. For a restore, repeating the work would not even be possible.
 */
export class UnreportedWork {
  readonly #byTask = new Map<string, DoneWork | 'working'>();
  readonly #deliveriesWhileRunning = new Map<string, number>();
  readonly #searched = new Set<string>();

  /** Records the work on a task. Only the latest thousand tasks are kept. */
  remember(task: Task, work: DoneWork | 'working'): void {
    this.#byTask.set(keyOf(task), work);
    dropOldest(this.#byTask);
  }

  /**
   * Counts a redelivery of a task that another delivery is still running, and returns the number of such redeliveries. The queue's own
   * delivery count cannot be used, because it also includes deliveries in which the task only waited.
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
   * it reads. So only the first delivery searches, and the second delivery gets the result `working`.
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

/**
 * Returns the map key of a task. It includes the kind and cluster, because tasks that are scheduled for the same time have the same id in
 * all clusters.
 */
function keyOf({ kind, cluster, id }: Task): string {
  return `${kind}/${cluster}/${id}`;
}
