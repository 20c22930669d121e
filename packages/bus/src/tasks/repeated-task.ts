const PREFIX = 'again-';

/** Marks the id of a task that follows one which was given up. A result does not repeat its task, so only the id can show that. */
export function repeatedTaskId(id: string): string {
  return `${PREFIX}${id}`;
}

/** Returns whether the task is the scheduler's retry of a failed one. Its failure is not reported again. */
export function isRepeatedTask(id: string): boolean {
  return id.startsWith(PREFIX);
}
