import { EtcdOpsError, isEtcdOpsError, tryParseJson } from '@etcd-ops/core';
import { z } from 'zod';
import { readTolerantly } from '../messages/read-tolerantly.ts';
import { taskSchema, taskVersionMax, type Task, type TaskOf } from '../messages/tasks/task.ts';
import { nameSchema, taskBaseShape } from '../messages/tasks/task-base.ts';
import { TASK_KINDS, type TaskAddress } from '../names.ts';

/**
 * Decodes a message from the queue for the given kind of task. If decoding fails, the error is returned instead of thrown, because the
 * caller has to move the task to the dead-letter stream.
 */
export function decodeTask<K extends Task['kind']>(kind: K, text: string): TaskOf<K> | EtcdOpsError {
  try {
    const { value: task } = readTolerantly(taskSchema, JSON.parse(text), 'The task', {
      versionMax: taskVersionMax(kind),
    });
    if (isOfKind(task, kind)) return task;
    return new EtcdOpsError('BUS_MESSAGE_INVALID', { message: `The queue for ${kind} holds a ${task.kind} task` });
  } catch (cause) {
    if (isEtcdOpsError(cause, 'BUS_VERSION_UNKNOWN')) return cause;
    const message = `The task does not match its schema: ${cause instanceof Error ? cause.message : String(cause)}`;
    return new EtcdOpsError('BUS_MESSAGE_INVALID', { message, cause });
  }
}

const addressSchema = z.object({
  id: taskBaseShape.id,
  kind: z.enum(TASK_KINDS),
  pool: taskBaseShape.pool,
  cluster: taskBaseShape.cluster,
  destination: nameSchema.exactOptional(),
});

/** Reads only the fields that all versions of the task format share. Returns undefined if even those fields cannot be read. */
export function addressOfTask(text: string): TaskAddress | undefined {
  return addressSchema.safeParse(tryParseJson(text)).data;
}

function isOfKind<K extends Task['kind']>(task: Task, kind: K): task is TaskOf<K> {
  return task.kind === kind;
}
