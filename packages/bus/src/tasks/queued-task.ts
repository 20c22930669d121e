import { API_ERROR, isApiError, toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { taskSchema, type Task, type TaskOf } from '../messages/tasks/task.ts';
import { ANY_POOL, laneFilter, taskFilter, TASKS_STREAM, taskSubject, type TaskAddress } from '../names.ts';

/**
 * Returns the waiting or running task that occupies the given task's NATS subject. The queue holds only one task per subject, so the result
 * may be a different task of the same kind for the same cluster.
 */
export async function queuedTask(bus: Bus, address: TaskAddress): Promise<Task | undefined> {
  return await readTask(bus, taskSubject(address), address.id);
}

/** Returns up to `countMax` restore tasks that are waiting or running in one worker pool. The tasks may belong to any cluster. */
export async function readQueuedRestores(bus: Bus, pool: string, countMax: number): Promise<TaskOf<'restore'>[]> {
  const jsm = await bus.jsm();
  const { state } = await jsm.streams
    .info(TASKS_STREAM, { subjects_filter: taskFilter('restore', pool) })
    .catch((error: unknown) => {
      throw toBusError(error, 'Listing the restores in the queue');
    });
  const subjects = Object.keys(state.subjects ?? {}).slice(0, countMax);
  const tasks = await Promise.all(subjects.map((subject) => readTask(bus, subject, 'a restore')));
  return tasks.filter((task) => task?.kind === 'restore');
}

async function readTask(bus: Bus, subject: string, what: string): Promise<Task | undefined> {
  const jsm = await bus.jsm();
  try {
    const message = await jsm.streams.getMessage(TASKS_STREAM, { last_by_subj: subject });
    return taskSchema.safeParse(JSON.parse(message.string())).data;
  } catch (error) {
    if (isApiError(error, API_ERROR.messageNotFound) || error instanceof SyntaxError) return undefined;
    throw toBusError(error, `Looking for ${what} in the queue`);
  }
}

/**
 * Returns whether a task of this kind and cluster is waiting or running. It only counts subjects, so it needs no permission to read tasks.
 */
export async function hasQueuedTask(bus: Bus, lane: Omit<TaskAddress, 'id' | 'pool'>): Promise<boolean> {
  const jsm = await bus.jsm();
  try {
    const { state } = await jsm.streams.info(TASKS_STREAM, {
      subjects_filter: laneFilter({ ...lane, pool: ANY_POOL }),
    });
    return Object.values(state.subjects ?? {}).some((count) => count > 0);
  } catch (error) {
    throw toBusError(error, `Looking for a ${lane.kind} task of ${lane.cluster} in the queue`);
  }
}
