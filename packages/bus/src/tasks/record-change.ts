import { retry, stretched } from '@etcd-ops/core';
import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { taskResultSchema, type TaskResult } from '../messages/tasks/task-result.ts';
import { doneSubject } from '../names.ts';

const DEADLINE_MS = 30_000;

/** Adds an entry to the audit trail for a change that was made directly, without a queued task. */
export async function recordChange(bus: Bus, result: TaskResult & { kind: 'undelete' | 'rollback' }): Promise<void> {
  const subject = doneSubject(result.kind, result.cluster);
  const body = JSON.stringify(taskResultSchema.parse(result));
  const publish = async (): Promise<void> => {
    try {
      await bus.js.publish(subject, body, {
        msgID: `${result.kind}/${result.taskId}`,
        timeout: stretched(bus.requestTimeoutMs),
      });
    } catch (error) {
      throw toBusError(error, `Recording to ${subject}`);
    }
  };
  await retry(publish, { deadlineMs: DEADLINE_MS });
}
