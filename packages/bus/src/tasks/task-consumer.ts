import { EtcdOpsError, retry } from '@etcd-ops/core';
import { AckPolicy, DeliverPolicy, nanos, NatsError, ReplayPolicy, type ConsumerConfig } from 'nats';
import { API_ERROR, isApiError, isDefiniteRefusal, toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { taskDurable, taskFilter, TASKS_STREAM, type TaskKind } from '../names.ts';
import { isOfLaterTopology, topologyMarker } from '../topology-version.ts';
import { findUnreachableTasks, freeUnreadableTasks } from './unreachable-tasks.ts';

export interface TaskConsumerOptions {
  kind: TaskKind;
  pool: string;
  ackWaitMs: number;
  /** Called if some tasks cannot be read and this service has no permission to purge the queue. An operator must then purge it. */
  onUnreadable?: (error: EtcdOpsError) => void;
}

/**
 * The consumer's limit of unacknowledged messages. Messages that wait for a delayed redelivery count against this limit, so it must be high
 * enough never to be reached.
 */
const ACK_PENDING_MAX = 10_000;
const TRIES_MAX = 5;

/**
 * Creates or updates the durable NATS consumer for one kind of task and one worker pool, and returns the consumer's name. If the consumer
 * has lost track of tasks, it is recreated, and then delivers the whole queue again. Tasks that are already running are then run a second
 * time, which handlers tolerate.
 */
export async function ensureTaskConsumer(bus: Bus, options: TaskConsumerOptions): Promise<string> {
  const durable = taskDurable(options.kind, options.pool);
  const wanted = {
    durable_name: durable,
    description: topologyMarker(),
    filter_subject: taskFilter(options.kind, options.pool),
    ack_policy: AckPolicy.Explicit,
    deliver_policy: DeliverPolicy.All,
    replay_policy: ReplayPolicy.Instant,
    ack_wait: nanos(options.ackWaitMs),
    // Allow unlimited deliveries. With a limit, a task that reached it would stay in the queue undelivered, and block its cluster's tasks
    // indefinitely.
    max_deliver: -1,
    max_ack_pending: ACK_PENDING_MAX,
    // `backoff` is not set, because it replaces ack_wait and breaks working() and delayed naks.
  } satisfies Partial<ConsumerConfig>;
  const jsm = await bus.jsm();
  const prepare = async (): Promise<string> => {
    const existing = await consumerConfig(bus, durable);
    const filter = wanted.filter_subject;
    const unreachable = existing === undefined ? undefined : await findUnreachableTasks(bus, { durable, filter });
    // The consumer has lost track of tasks, so it is recreated. Otherwise it is created or updated, unless a newer version set it up.
    if (unreachable !== undefined) {
      if (unreachable === 'unreadable') await purgeOrReport(bus, options);
      await jsm.consumers.delete(TASKS_STREAM, durable);
      await jsm.consumers.add(TASKS_STREAM, { ...wanted });
    } else if (existing === undefined) await jsm.consumers.add(TASKS_STREAM, { ...wanted });
    else if (!isOfLaterTopology(existing) && differs(existing, wanted)) {
      const { description, ack_wait, max_deliver, max_ack_pending } = wanted;
      const changes = { description, ack_wait, max_deliver, max_ack_pending };
      await jsm.consumers.update(TASKS_STREAM, durable, changes);
    }
    return durable;
  };
  // Retries if another worker created the consumer concurrently, or if the creation timed out.
  const shouldRetry = (error: unknown) => isApiError(error, API_ERROR.consumerExists) || !isDefiniteRefusal(error);
  const retries = { shouldRetry, attemptsMax: TRIES_MAX, pauseMs: (attempt: number) => attempt * 100 };
  return await retry(prepare, retries).catch((error: unknown) => {
    throw toBusError(error, `Preparing the consumer ${durable} of ${TASKS_STREAM}`);
  });
}

/**
 * Purges the task queue because it has unreadable tasks, or reports those tasks if this service's NATS role may not purge. The queue holds
 * the tasks of all services. A service that runs as a separate process may not purge it, because that service could not queue the other
 * services' tasks again. Even without a purge, a recreated consumer delivers all readable tasks. Only the subjects of the unreadable tasks
 * stay blocked. Restore tasks have their own queue in the account OPS, which the user `operator-ops` can purge.
 */
async function purgeOrReport(bus: Bus, { kind, onUnreadable }: TaskConsumerOptions): Promise<void> {
  try {
    await freeUnreadableTasks(bus);
  } catch (cause) {
    if (!(cause instanceof NatsError && cause.isPermissionError())) throw cause;
    const message = `${TASKS_STREAM} holds tasks that NATS can no longer read. These unreadable tasks block new ${kind} tasks for their clusters`;
    const remedy = {
      en: `Run \`nats stream purge ${TASKS_STREAM}\` as the operator user of the NATS account. Scheduled tasks are queued again automatically.`,
      zh: `请以该账户的 operator 身份执行 \`nats stream purge ${TASKS_STREAM}\`。定时任务会自动重新派发。`,
    };
    onUnreadable?.(new EtcdOpsError('BUS_FAILED', { message, remedy, cause }));
  }
}

async function consumerConfig(bus: Bus, durable: string): Promise<ConsumerConfig | undefined> {
  const jsm = await bus.jsm();
  try {
    return (await jsm.consumers.info(TASKS_STREAM, durable)).config;
  } catch (error) {
    if (isApiError(error, API_ERROR.consumerNotFound)) return undefined;
    throw error;
  }
}

function differs(existing: ConsumerConfig, wanted: Partial<ConsumerConfig>): boolean {
  return (['description', 'ack_wait', 'max_deliver', 'max_ack_pending'] as const).some(
    (field) => existing[field] !== wanted[field],
  );
}
