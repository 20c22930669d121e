import { tryParseJson } from '@etcd-ops/core';
import { DeliverPolicy } from 'nats';
import { cancelled, toBusError } from '../bus-error.ts';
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
const SEARCHES_MAX = 3;

interface WantedTask {
  kind: TaskKind;
  cluster: string;
  id: string;
  since: string;
  signal?: AbortSignal;
}

/**
 * Finds the result of a task in the task history. Returns undefined if there is none.
 * @throws EtcdOpsError BUS_* if the history could not be read to its end; CANCELLED
 */
export async function findResult(bus: Bus, task: WantedTask): Promise<TaskResult | undefined> {
  const what = `Looking for the result of ${task.id}`;
  // An interrupted search may have lost messages, so the next one starts again with a new consumer.
  for (let searches = 0; searches < SEARCHES_MAX; searches++) {
    const found = await searchHistory(bus, task, what);
    if (found !== 'interrupted') return found;
    if (task.signal?.aborted === true) throw cancelled(what, task.signal);
  }
  throw toBusError(new Error('NATS stopped sending the task history'), what);
}

async function searchHistory(
  bus: Bus,
  task: WantedTask,
  what: string,
): Promise<TaskResult | 'interrupted' | undefined> {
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
      if (end !== 'full') return end === 'empty' ? undefined : 'interrupted';
    }
    return undefined;
  } catch (error) {
    throw toBusError(error, what);
  } finally {
    deleteReadingConsumer(bus, HISTORY_STREAM, name);
  }
}
