import { hostname } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { backoffMs, endsWithin, systemClock } from '@etcd-ops/core';
import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import type { Task } from '../messages/tasks/task.ts';
import { ANY_POOL, TASKS_STREAM } from '../names.ts';
import { pull } from '../pull-request.ts';
import { ensureTaskConsumer } from './task-consumer.ts';
import { TaskDelivery } from './task-delivery.ts';
import type { TaskEvent } from './task-events.ts';
import { TaskRunner, type AttemptsMax, type BackoffMs } from './task-runner.ts';
import type { FindUnreported, TaskHandler } from './task-handler.ts';
import { TaskIntake, type IntakeOptions } from './task-intake.ts';
import type { TaskNeeds } from './task-needs.ts';
import { TaskSlots, type SlotOptions } from './task-slots.ts';

export interface RunTasksOptions<K extends Task['kind']> extends SlotOptions, TaskNeeds<K> {
  kind: K;
  /**
   * Limits how quickly the worker pulls tasks from the queue. By default, the worker stops pulling while `concurrencyMax` recently started
   * tasks are still running. A task counts as recently started for one second.
   */
  intake?: IntakeOptions;
  /** MUST be idempotent: the queue repeats tasks after crashes. */
  handler: TaskHandler<K>;
  /**
   * Finds the result of an earlier attempt whose worker did the work but never reported it. Provide this function for work that must not be
   * repeated, such as a restore.
   */
  findUnreported?: FindUnreported<K>;
  /**
   * Aborting this signal stops the worker from pulling tasks. Running tasks get `drainTimeoutMs` to finish. All other tasks that the worker
   * has received are returned to the queue.
   */
  signal: AbortSignal;
  /** The worker pool whose tasks this worker runs. The default pool, `any`, holds the tasks that may run on any host. */
  pool?: string;
  /** Maximum number of attempts, by default 5. An error that a retry cannot fix fails the task immediately. */
  attemptsMax?: AttemptsMax;
  /**
   * The retry backoff. A function returns the pause after attempt n. A number is the first pause, which doubles after each attempt up to a
   * minute. The default is 1 s.
   */
  backoffMs?: number | BackoffMs;
  /** The queue redelivers a task after this long without a heartbeat. The default is 30 s. A handler may run for longer. */
  ackWaitMs?: number;
  /** How long running tasks may continue after the stop signal. The default is 20 s. */
  drainTimeoutMs?: number;
  /** The name under which this worker appears in the task history. The default is the host name and process ID. */
  worker?: string;
  onEvent?: (event: TaskEvent) => void;
  now?: () => number;
}

const ATTEMPTS_MAX = 5;
const BACKOFF_MS = 1_000;
const BACKOFF_MS_MAX = 60_000;
/** How long a task counts as recently started (see `intake`). */
const RECENT_START_MS = 1_000;
const ACK_WAIT_MS = 30_000;
const DRAIN_TIMEOUT_MS = 20_000;
/** Time for aborted handlers to clean up. */
const ABORT_GRACE_MS = 2_000;
const PULL_EXPIRES_MS = 30_000;
const ERROR_PAUSE_MS = 500;
/**
 * A worker checks the health of its NATS consumer whenever the queue appears to be empty. If the queue is never empty, the worker checks at
 * this interval instead.
 */
const CONSUMER_CHECK_PERIOD_MS = 60_000;

/**
 * Processes tasks of one kind, and resolves after the signal is aborted. Each task goes through these steps:
 *
 * 1. The worker pulls one task at a time, so that the queue distributes tasks evenly across all instances. `task-intake.ts` limits the
 *    rate.
 * 2. `task-slots.ts` decides whether the worker has the capacity to run the task. If not, the task waits (`await-slot.ts`), and the worker
 *    meanwhile pulls further tasks. The NATS consumer's limit of unacknowledged messages bounds the number of waiting tasks.
 * 3. `task-runner.ts` runs the handler, and records the outcome.
 * @throws EtcdOpsError if NATS refuses to create the consumer, or the connection was closed.
 */
export async function runTasks<K extends Task['kind']>(bus: Bus, options: RunTasksOptions<K>): Promise<void> {
  if (!options.signal.aborted) await new TaskLoop(bus, options).run();
}

class TaskLoop<K extends Task['kind']> {
  readonly #bus: Bus;
  readonly #options: RunTasksOptions<K>;
  readonly #signal: AbortSignal;
  readonly #abortHandlers = new AbortController();
  readonly #runner: TaskRunner<K>;
  readonly #intake: TaskIntake;
  /** The waiting and running tasks, each with a promise that resolves when the task ends. */
  readonly #received = new Map<TaskDelivery, Promise<void>>();
  readonly #onEvent: (event: TaskEvent) => void;
  /** The name of the checked consumer. Setting this to undefined makes the next pull check the consumer again. */
  #consumer: Promise<string> | undefined;
  /** When the consumer was last checked, and the connection's `disconnects` count at that time. */
  #lastConsumerCheck = { disconnects: -1, ms: 0 };

  constructor(bus: Bus, options: RunTasksOptions<K>) {
    this.#bus = bus;
    this.#options = options;
    this.#signal = options.signal;
    this.#onEvent = options.onEvent ?? (() => {});
    const { backoffMs: backoff = BACKOFF_MS } = options;
    this.#intake = new TaskIntake(options.intake ?? { tasks: options.concurrencyMax, patienceMs: RECENT_START_MS });
    this.#runner = new TaskRunner(bus, {
      kind: options.kind,
      handler: options.handler,
      findUnreported: options.findUnreported,
      attemptsMax: options.attemptsMax ?? ATTEMPTS_MAX,
      backoffMs: typeof backoff === 'function' ? backoff : (attempt) => growingPause(attempt, backoff),
      ackWaitMs: options.ackWaitMs ?? ACK_WAIT_MS,
      worker: options.worker ?? `${hostname()}/${process.pid}`,
      slots: new TaskSlots(options, systemClock),
      needs: options,
      stopSignal: options.signal,
      abortSignal: this.#abortHandlers.signal,
      now: options.now ?? Date.now,
      onEvent: this.#onEvent,
    });
  }

  async run(): Promise<void> {
    await this.#createFirstConsumer();
    if (this.#signal.aborted) return;
    const work = this.#pullTasks().then(() => Promise.all(this.#received.values()));
    const stopRequested = Promise.withResolvers<void>();
    const onAbort = () => stopRequested.resolve();
    this.#signal.addEventListener('abort', onAbort, { once: true });
    if (this.#signal.aborted) onAbort();
    try {
      // The loop ends only when the signal is aborted, or after a permanent error.
      await Promise.race([work, stopRequested.promise]);
      await this.#drain(work);
    } finally {
      this.#signal.removeEventListener('abort', onAbort);
    }
  }

  /** Creates the consumer, and retries while the queue is unreachable or is electing its leader. A permanent error stops the worker. */
  async #createFirstConsumer(): Promise<void> {
    while (!this.#signal.aborted) {
      const consumer = this.#ensureConsumer();
      try {
        await consumer;
        return;
      } catch (error) {
        const failure = toBusError(error, `Preparing for ${this.#options.kind} tasks`);
        if (!failure.retriable || this.#bus.nc.isClosed()) throw failure;
        this.#onEvent({ type: 'bus-failed', error: failure });
        this.#consumer = undefined;
        await pauseAfterError(this.#signal);
      }
    }
  }

  /** Lets the running tasks finish, aborts them after the drain timeout, and finally returns them to the queue. */
  async #drain(work: Promise<unknown>): Promise<void> {
    if (await endsWithin(work, this.#options.drainTimeoutMs ?? DRAIN_TIMEOUT_MS)) return;
    this.#abortHandlers.abort(this.#signal.reason);
    if (await endsWithin(work, ABORT_GRACE_MS)) return;
    // The handlers of the remaining tasks have ignored the abort signal. Return those tasks to the queue anyway. Handlers are idempotent,
    // so another worker can safely start the tasks again.
    await Promise.all([...this.#received.keys()].map((delivery) => this.#runner.release(delivery)));
  }

  async #pullTasks(): Promise<void> {
    while (!this.#signal.aborted) {
      const consumer = this.#ensureConsumer();
      if (await this.#pullOne(consumer)) continue;
      this.#consumer = undefined;
      await pauseAfterError(this.#signal);
    }
  }

  /** Pulls one task and begins to process it. Returns false if the NATS consumer may be broken and has to be checked. */
  async #pullOne(ensured: Promise<string>): Promise<boolean> {
    try {
      await this.#bus.whenConnected(this.#signal);
      const options = { stream: TASKS_STREAM, consumer: await ensured, batch: 1, expiresMs: PULL_EXPIRES_MS };
      const { messages, end } = await pull(this.#bus, { ...options, signal: this.#signal });
      for (const message of messages) await this.#handle(new TaskDelivery(this.#bus, message));
      if (end === 'gone') this.#onEvent({ type: 'consumer-gone' });
      if (end === 'lost') await pauseAfterError(this.#signal);
      // No task has arrived for a long time, so check whether the queue is empty or the consumer has lost track of tasks.
      if (end === 'empty') this.#consumer = undefined;
      return end !== 'gone';
    } catch (error) {
      if (this.#signal.aborted) return true;
      const failure = toBusError(error, `Pulling ${this.#options.kind} tasks`);
      if (this.#bus.nc.isClosed()) throw failure;
      this.#onEvent({ type: 'bus-failed', error: failure });
      return false;
    }
  }

  /** Starts a task without awaiting it, and resolves when the worker may pull the next one. */
  async #handle(delivery: TaskDelivery): Promise<void> {
    if (this.#signal.aborted) return this.#runner.release(delivery);
    const endedOrWaiting = Promise.withResolvers<void>();
    const ended = this.#runner.run(delivery, endedOrWaiting.resolve).finally(() => {
      this.#received.delete(delivery);
      endedOrWaiting.resolve();
    });
    // A rejection can be ignored. It happens only while the NATS connection is closing, and the next pull then ends too.
    this.#received.set(
      delivery,
      ended.catch(() => {}),
    );
    this.#intake.add(endedOrWaiting.promise);
    await this.#intake.whenOpen();
  }

  #ensureConsumer(): Promise<string> {
    const { disconnects } = this.#bus;
    const ms = performance.now();
    // Check the consumer after each reconnect, and also periodically. A restarted server may have lost the newest messages of its queue,
    // and the loss may become visible only later.
    const isCheckDue =
      disconnects !== this.#lastConsumerCheck.disconnects || ms - this.#lastConsumerCheck.ms > CONSUMER_CHECK_PERIOD_MS;
    if (this.#consumer === undefined || isCheckDue) {
      this.#lastConsumerCheck = { disconnects, ms };
      const { kind, pool = ANY_POOL, ackWaitMs = ACK_WAIT_MS } = this.#options;
      this.#consumer = ensureTaskConsumer(this.#bus, {
        kind,
        pool,
        ackWaitMs,
        onUnreadable: (error) => this.#onEvent({ type: 'tasks-unreadable', error }),
      });
      // Prevent an unhandled rejection. The next pull awaits this promise and handles the failure. If the worker is stopping, the failure
      // does not matter.
      this.#consumer.catch(() => {});
    }
    return this.#consumer;
  }
}

/** Returns the pause before a retry. It begins at `firstMs`, and doubles after each attempt. */
export function growingPause(attempt: number, firstMs: number, maxMs = BACKOFF_MS_MAX): number {
  // Jitter spreads the retries of tasks that failed together.
  return backoffMs(attempt, { firstMs, maxMs }) * (0.8 + Math.random() * 0.4);
}

async function pauseAfterError(signal: AbortSignal): Promise<void> {
  await delay(ERROR_PAUSE_MS, undefined, { signal }).catch(() => {});
}
