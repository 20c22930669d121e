import { API_ERROR, isApiError, toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { taskResultSchema, type TaskResult } from '../messages/tasks/task-result.ts';
import { HISTORY_STREAM } from '../names.ts';

/** Returns the newest entry of the task history for a NATS subject, or undefined if there is none. Build the subject with `doneSubject`. */
export async function lastResult(bus: Bus, subject: string): Promise<TaskResult | undefined> {
  try {
    const message = await (await bus.jsm()).streams.getMessage(HISTORY_STREAM, { last_by_subj: subject });
    return taskResultSchema.safeParse(message.json()).data;
  } catch (error) {
    if (isApiError(error, API_ERROR.messageNotFound)) return undefined;
    throw toBusError(error, `Reading the last entry of ${subject}`);
  }
}
