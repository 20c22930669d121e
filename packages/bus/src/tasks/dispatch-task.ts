import { EtcdOpsError, stretched } from '@etcd-ops/core';
import { API_ERROR, apiErrorText, isApiError, toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { taskSchema, type Task, type TaskInput } from '../messages/tasks/task.ts';
import { taskSubject } from '../names.ts';

/**
 * The result of queueing a task:
 * - `accepted`: the task was queued.
 * - `busy`: the cluster's previous task of this kind is still waiting or running.
 * - `duplicate`: NATS saw the same message id within the last two minutes, so another scheduler has already queued the task.
 */
export type DispatchOutcome = 'accepted' | 'busy' | 'duplicate';

/**
 * Puts a task into the work queue. By default, the NATS message ID of a scheduled task is built from its `tick`. NATS drops duplicate IDs,
 * so the task is queued only once even if several schedulers send it. For other tasks, the message ID is the task's ID.
 * @throws EtcdOpsError BUS_MESSAGE_INVALID, BUS_FAILED, or BUS_UNREACHABLE. After BUS_UNREACHABLE, the task may have been queued
 * nevertheless.
 */
export async function dispatchTask(
  bus: Bus,
  input: TaskInput,
  options: { messageId?: string } = {},
): Promise<DispatchOutcome> {
  const parsed = taskSchema.safeParse(input);
  if (!parsed.success) {
    const message = `A task of kind ${input.kind} does not match its schema: ${parsed.error.message}`;
    throw new EtcdOpsError('BUS_MESSAGE_INVALID', { message, cause: parsed.error });
  }
  const task = parsed.data;
  const msgID = options.messageId ?? defaultMessageId(task);
  try {
    const ack = await bus.js.publish(taskSubject(task), JSON.stringify(task), {
      msgID,
      timeout: stretched(bus.requestTimeoutMs),
    });
    return ack.duplicate ? 'duplicate' : 'accepted';
  } catch (error) {
    if (isSubjectOccupied(error)) return 'busy';
    throw toBusError(error, `Queueing a ${task.kind} task for ${task.cluster}`);
  }
}

function defaultMessageId(task: Task): string {
  if (task.tick === undefined) return task.id;
  const destination = task.kind === 'copy' ? `/${task.destination}` : '';
  return `${task.kind}/${task.cluster}${destination}/${task.tick}`;
}

/**
 * Returns whether NATS refused a task because another task is already queued on the same subject. The function checks the error text,
 * because NATS uses the same error code for a full queue.
 */
function isSubjectOccupied(error: unknown): boolean {
  return isApiError(error, API_ERROR.storeFailed) && /per subject/.test(apiErrorText(error));
}
