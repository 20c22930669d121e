const PREFIX = 'again-';

/** Returns the id for the scheduler's retry of a failed task. The id carries this mark, because a result does not include its task. */
export function repeatedTaskId(id: string): string {
  return `${PREFIX}${id}`;
}

/** Returns whether the task is the scheduler's retry of a failed one. Its failure is not reported again. */
export function isRepeatedTask(id: string): boolean {
  return id.startsWith(PREFIX);
}
