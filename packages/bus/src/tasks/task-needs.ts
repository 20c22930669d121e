import type { Task, TaskOf } from '../messages/task.ts';
import type { Obstacle, SlotDemand, TaskSize } from './task-slots.ts';

/** What a service knows about the resources of its tasks. */
export interface TaskNeeds<K extends Task['kind']> {
  /** Tasks with the same name share the slots of one store; default: each cluster has its own. */
  storeOf?: (task: TaskOf<K>) => string | undefined;
  /** Asked often while a task waits, so it MUST NOT ask a server. */
  obstacleOf?: (task: TaskOf<K>) => Obstacle | undefined;
  /** Whether the error was caused by an outage of the task's store. Such an attempt does not count. */
  confirmOutage?: (task: TaskOf<K>, error: unknown) => Promise<boolean>;
  /** MUST end within seconds. */
  measure?: (task: TaskOf<K>) => Promise<TaskSize>;
}

/** Whether the task may be a job of the API. Only those can be cancelled. */
export function isRequested(task: Task): boolean {
  return task.kind === 'restore' || task.cause === 'request' || task.cause === 'flush';
}

export function demandOf<K extends Task['kind']>(task: TaskOf<K>, needs: TaskNeeds<K>): SlotDemand {
  return {
    cluster: task.cluster,
    store: needs.storeOf?.(task) ?? task.cluster,
    isRequested: isRequested(task),
    createdMs: Date.parse(task.createdAt),
    obstacle: () => needs.obstacleOf?.(task),
    measure: async () => (await needs.measure?.(task)) ?? {},
  };
}
