import { tryParseJson } from '@etcd-ops/core';
import { DeliverPolicy } from 'nats';
import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { taskResultSchema, type TaskResult } from '../messages/tasks/task-result.ts';
import { doneSubject, HISTORY_STREAM, type TaskKind } from '../names.ts';
import { pull } from '../pull-request.ts';
import { createReadingConsumer, deleteReadingConsumer } from '../reading-consumer.ts';

const BATCH = 100;
/**
 * Maximum number of history entries to search. It covers a week with one full snapshot per minute. Older entries must be read from the
 * history directly.
 */
const ENTRIES_MAX = 10_000;
const CONSUMER_IDLE_MS = 10_000;

/** Finds the result of a task in the task history. Returns undefined if there is none. */
export async function findResult(
  bus: Bus,
  task: { kind: TaskKind; cluster: string; id: string; since: string; signal?: AbortSignal },
): Promise<TaskResult | undefined> {
  const what = `Looking for the result of ${task.id}`;
  const signal = task.signal === undefined ? {} : { signal: task.signal };
  const name = await createReadingConsumer(bus, {
    stream: HISTORY_STREAM,
    what,
    filter: doneSubject(task.kind, task.cluster),
    idleMs: CONSUMER_IDLE_MS,
    start: { deliver_policy: DeliverPolicy.StartTime, opt_start_time: task.since },
    ...signal,
  });
  try {
    for (let searched = 0; searched < ENTRIES_MAX;) {
      const options = { stream: HISTORY_STREAM, consumer: name, batch: BATCH, expiresMs: 0, ...signal };
      const { messages, end } = await pull(bus, options);
      for (const message of messages) {
        const result = taskResultSchema.safeParse(tryParseJson(message.string())).data;
        if (result?.taskId === task.id) return result;
      }
      searched += messages.length;
      if (end !== 'full') return undefined;
    }
    return undefined;
  } catch (error) {
    throw toBusError(error, what);
  } finally {
    deleteReadingConsumer(bus, HISTORY_STREAM, name);
  }
}
