import type { Task, TaskOf } from '../messages/tasks/task.ts';
import type { Obstacle, SlotDemand, TaskSize } from './task-slots.ts';

/**
 * The hooks through which a service describes what its tasks need: an object store, memory and disk space. The worker's concurrency
 * limiter, `TaskSlots`, uses them to decide which task gets a slot to run in.
 */
export interface TaskNeeds<K extends Task['kind']> {
  /**
   * Returns the name of the backup store that the task uses. The worker shares its capacity fairly between stores. By default, each cluster
   * is treated as if it had its own store.
   */
  storeOf?: (task: TaskOf<K>) => string | undefined;
  /** Returns what prevents the task from running. It is called often while a task waits, so it MUST NOT make network requests. */
  obstacleOf?: (task: TaskOf<K>) => Obstacle | undefined;
  /**
   * Returns whether the error was caused by an outage of the task's backup store. If so, the failed attempt does not count against the
   * task's limit of attempts.
   */
  confirmOutage?: (task: TaskOf<K>, error: unknown) => Promise<boolean>;
  /**
   * Returns whether to leave the task to another worker, because the task needs files that are on that worker's machine and not on this
   * one. The function MUST NOT make network requests.
   */
  isForOthers?: (task: TaskOf<K>) => boolean;
  /** Returns whether another worker should try the task after this error. The failed attempt is then not counted. */
  handsOver?: (task: TaskOf<K>, error: unknown) => Promise<boolean>;
  /** Estimates the size of the task. It MUST end within seconds. */
  measure?: (task: TaskOf<K>) => Promise<TaskSize>;
}

/** Returns whether the task may have been requested through the API, rather than scheduled. Only such tasks can be cancelled. */
export function isRequested(task: Task): boolean {
  return task.kind === 'restore' || task.cause === 'request' || task.cause === 'flush';
}

/** Describes a task for `TaskSlots`, which decides when it may run. */
export function toSlotDemand<K extends Task['kind']>(task: TaskOf<K>, needs: TaskNeeds<K>): SlotDemand {
  return {
    cluster: task.cluster,
    store: needs.storeOf?.(task) ?? task.cluster,
    isRequested: isRequested(task),
    createdMs: Date.parse(task.createdAt),
    obstacle: () => needs.obstacleOf?.(task),
    measure: async () => (await needs.measure?.(task)) ?? {},
  };
}
