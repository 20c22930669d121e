const PREFIX = 'again-';

/**
 * Returns the id that the scheduler gives to its retry of a failed task. The id itself marks the task as a retry, because a task result
 * contains only the task's id, not the whole task.
 */
export function repeatedTaskId(id: string): string {
  return `${PREFIX}${id}`;
}

/**
 * Returns whether the task is the scheduler's retry of a failed task. If the retry fails too, the failure is not reported a second time.
 */
export function isRepeatedTask(id: string): boolean {
  return id.startsWith(PREFIX);
}
