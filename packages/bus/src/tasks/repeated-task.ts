const PREFIX = 'again-';

/**
 * Returns the id for the scheduler's retry of a failed task. The retry is marked in the id, because a task result contains the id but not
 * the task.
 */
export function repeatedTaskId(id: string): string {
  return `${PREFIX}${id}`;
}

/** Returns whether the task is the scheduler's retry of a failed one. Its failure is not reported again. */
export function isRepeatedTask(id: string): boolean {
  return id.startsWith(PREFIX);
}
