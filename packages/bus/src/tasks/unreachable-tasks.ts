import { readUntil, stretched } from '@etcd-ops/core';
import { NatsError, type SeqMsgRequest, type StoredMsg } from 'nats';
import { API_ERROR, isApiError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { TASK_SUBJECTS, TASKS_STREAM } from '../names.ts';

/**
 * How many checks must agree before the worker concludes that some queued tasks will never be delivered. A single check can be wrong,
 * because tasks are added and removed between reading the consumer and reading the queue.
 */
const POLLS = 3;
const POLL_PAUSE_MS = 200;

/**
 * The reason why queued tasks are never delivered:
 * - `forgotten`: the existing consumer will not deliver the tasks, but a new consumer would.
 * - `unreadable`: the queue counts tasks that it cannot read, or the next tasks would be unreadable once they are stored.
 */
export type Unreachable = 'forgotten' | 'unreadable';

/**
 * Checks whether the queue contains, or will contain, tasks that their consumer never delivers. A standalone NATS server can lose its
 * newest messages in a power failure, and then reuses their sequences for new tasks. This can go wrong in two ways. The consumer may
 * remember the old sequences, and treat the new tasks as already delivered. And nats-server 2.9 may treat the new tasks as deleted, because
 * its index of deletions may be newer than its messages. In both cases, the undelivered tasks would block new tasks of the same kind and
 * cluster indefinitely.
 * @throws any NATS error, because the state is unknown without an answer.
 */
export async function findUnreachableTasks(
  bus: Bus,
  consumer: { durable: string; filter: string },
): Promise<Unreachable | undefined> {
  try {
    const check = () => checkOnce(bus, consumer);
    // Stop at the first check that finds nothing. A reason is returned only if every check finds one.
    return await readUntil(check, (reason) => reason === undefined, { everyMs: POLL_PAUSE_MS, attemptsMax: POLLS });
  } catch (error) {
    // Without permission to check, continue with the consumer as it is.
    if (error instanceof NatsError && error.isPermissionError()) return undefined;
    throw error;
  }
}

async function checkOnce(
  bus: Bus,
  { durable, filter }: { durable: string; filter: string },
): Promise<Unreachable | undefined> {
  const jsm = await bus.jsm();
  // Read the consumer before the queue, so that everything that the consumer has delivered must already be stored in the queue.
  const consumer = await jsm.consumers.info(TASKS_STREAM, durable);
  const { state } = await jsm.streams.info(TASKS_STREAM, { subjects_filter: filter });
  const queuedCount = Object.values(state.subjects ?? {}).reduce((sum, messages) => sum + messages, 0);
  const oldest = queuedCount === 0 ? undefined : await firstTaskFrom(bus, 1, filter);
  // The queue counts tasks, but cannot return any of them.
  if (queuedCount > 0 && oldest === undefined) return 'unreadable';
  // This check also applies to an empty queue, because the next tasks would get sequences that the consumer has already passed.
  if (consumer.delivered.stream_seq > state.last_seq) return trustsStaleIndex(bus) ? 'unreadable' : 'forgotten';
  if (oldest === undefined) return undefined;
  // The consumer treats the oldest queued task as already acknowledged.
  if (oldest.seq <= consumer.ack_floor.stream_seq) return 'forgotten';
  // Every task in a work queue should be either pending or delivered. If the queue has more tasks than that, the consumer has forgotten
  // some. Tasks are added and removed during this check, so read the consumer a second time. A task that the queue counted between the two
  // reads must be in one of three groups: delivered before the first read, delivered since then, or still pending.
  const consumerAfter = await jsm.consumers.info(TASKS_STREAM, durable);
  const deliveredSince = consumerAfter.delivered.consumer_seq - consumer.delivered.consumer_seq;
  return queuedCount <= consumer.num_ack_pending + deliveredSince + consumerAfter.num_pending ? undefined : 'forgotten';
}

/**
 * Returns whether the server is nats-server 2.9 or older. These versions trust their index of deleted messages even if the index is newer
 * than the stored messages.
 */
function trustsStaleIndex(bus: Bus): boolean {
  return /^2\.\d\./.test(bus.nc.info?.version ?? '');
}

/**
 * Purges the queue to remove the unreadable tasks, and then queues the readable tasks again. The readable tasks may therefore run twice.
 * Tasks that arrive in the meantime are kept.
 */
export async function freeUnreadableTasks(bus: Bus): Promise<void> {
  const jsm = await bus.jsm();
  const { last_seq: lastSequence } = (await jsm.streams.info(TASKS_STREAM)).state;
  const readable: StoredMsg[] = [];
  for (let sequence = 1; sequence <= lastSequence;) {
    const task = await firstTaskFrom(bus, sequence, TASK_SUBJECTS);
    if (task === undefined || task.seq > lastSequence) break;
    readable.push(task);
    sequence = task.seq + 1;
  }
  await jsm.streams.purge(TASKS_STREAM, { seq: lastSequence + 1 });
  for (const { subject, data } of readable) {
    await bus.js.publish(subject, data, { timeout: stretched(bus.requestTimeoutMs) }).catch((error: unknown) => {
      // Ignore an occupied subject. Either another worker queued this task again first, or the next task for this subject has arrived.
      if (!isApiError(error, API_ERROR.storeFailed)) throw error;
    });
  }
}

async function firstTaskFrom(bus: Bus, sequence: number, filter: string): Promise<StoredMsg | undefined> {
  const query: SeqMsgRequest & { next_by_subj: string } = { seq: sequence, next_by_subj: filter };
  try {
    return await (await bus.jsm()).streams.getMessage(TASKS_STREAM, query);
  } catch (error) {
    if (isApiError(error, API_ERROR.messageNotFound)) return undefined;
    throw error;
  }
}
