import { readUntil, stretched } from '@etcd-ops/core';
import { NatsError, type SeqMsgRequest, type StoredMsg } from 'nats';
import { API_ERROR, isApiError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { TASK_SUBJECTS, TASKS_STREAM } from '../names.ts';

/**
 * Number of checks that must agree before tasks count as unreachable. A single check can be wrong, because the consumer and the queue are
 * read one after the other while tasks come and go.
 */
const POLLS = 3;
const POLL_PAUSE_MS = 200;

/**
 * The reason why queued tasks are never delivered:
 * - `forgotten`: the existing consumer will not deliver the tasks, but a new consumer would.
 * - `unreadable`: the queue counts tasks that it cannot read, or would store the next tasks in that state.
 */
export type Unreachable = 'forgotten' | 'unreadable';

/**
 * Checks whether the queue contains, or will contain, tasks that their consumer never delivers. A standalone server that lost its newest
 * messages in a power failure reuses their sequences. The consumer keeps its own record, and treats the new tasks as already delivered.
 * nats-server 2.9, whose index may be newer than its messages, treats them as deleted. In both cases, their subjects would stay blocked
 * indefinitely.
 * @throws any NATS error, because the state is unknown without an answer.
 */
export async function findUnreachableTasks(
  bus: Bus,
  consumer: { durable: string; filter: string },
): Promise<Unreachable | undefined> {
  try {
    const check = () => checkOnce(bus, consumer);
    return await readUntil(check, (found) => found === undefined, { everyMs: POLL_PAUSE_MS, attemptsMax: POLLS });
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
  // Read the consumer first: everything it has delivered by then must be stored in the queue.
  const consumer = await jsm.consumers.info(TASKS_STREAM, durable);
  const { state } = await jsm.streams.info(TASKS_STREAM, { subjects_filter: filter });
  const stored = Object.values(state.subjects ?? {}).reduce((sum, messages) => sum + messages, 0);
  const oldest = stored === 0 ? undefined : await firstTaskFrom(bus, 1, filter);
  if (stored > 0 && oldest === undefined) return 'unreadable';
  // Applies to an empty queue, too: the next tasks would get sequences that the consumer has already passed.
  if (consumer.delivered.stream_seq > state.last_seq) return indexOutlivesTail(bus) ? 'unreadable' : 'forgotten';
  if (oldest === undefined) return undefined;
  if (oldest.seq <= consumer.ack_floor.stream_seq) return 'forgotten';
  // Every task in a work queue is either pending or delivered, so any other task was forgotten. The consumer is read again, because each
  // task counted in between was delivered before, has been delivered since, or is pending now.
  const later = await jsm.consumers.info(TASKS_STREAM, durable);
  const deliveredSince = later.delivered.consumer_seq - consumer.delivered.consumer_seq;
  return stored <= consumer.num_ack_pending + deliveredSince + later.num_pending ? undefined : 'forgotten';
}

/** nats-server 2.9 trusts its index of deletions even when that is newer than its messages. */
function indexOutlivesTail(bus: Bus): boolean {
  return /^2\.\d\./.test(bus.nc.info?.version ?? '');
}

/**
 * Purges the queue, which frees the subjects of unreadable tasks, and puts the readable tasks back; those may then run twice. Tasks that
 * arrive in the meantime are kept.
 */
export async function freeUnreadableTasks(bus: Bus): Promise<void> {
  const jsm = await bus.jsm();
  const { last_seq: last } = (await jsm.streams.info(TASKS_STREAM)).state;
  const readable: StoredMsg[] = [];
  for (let sequence = 1; sequence <= last;) {
    const task = await firstTaskFrom(bus, sequence, TASK_SUBJECTS);
    if (task === undefined || task.seq > last) break;
    readable.push(task);
    sequence = task.seq + 1;
  }
  await jsm.streams.purge(TASKS_STREAM, { seq: last + 1 });
  for (const { subject, data } of readable) {
    await bus.js.publish(subject, data, { timeout: stretched(bus.requestTimeoutMs) }).catch((error: unknown) => {
      // Another worker put it back first, or the next task of this subject has arrived.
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
