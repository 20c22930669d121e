import {
  ANY_POOL,
  clusterOfTask,
  runTasks,
  taskSubject,
  WAIT_REASONS,
  type Bus,
  type RunTasksOptions,
  type Task,
  type TaskEvent,
  type WaitReason,
} from '@etcd-ops/bus';
import { ERROR_CODES, paced, runAsPodJob, workingFor, type Purpose } from '@etcd-ops/core';
import type { LogFields } from './log-events/index-of-events.ts';
import type { Logger } from './logger.ts';
import type { Metrics } from './metrics.ts';
import type { ServiceContext } from './service-context.ts';
import type { Service, ServiceHealth } from './service.ts';
import { capacityOf } from './task-capacity.ts';
import { TaskStores } from './task-stores.ts';

export interface TaskServiceOptions<K extends Task['kind']> extends Omit<
  RunTasksOptions<K>,
  'signal' | 'onEvent' | 'now' | 'concurrencyMax'
> {
  /** The maximum number of concurrent tasks, if the user has set one. */
  concurrencyMax: number | undefined;
  /** False for a process that exits after its task. An outage of the store then fails the task instead of making it wait. */
  waitsForStores?: boolean;
  /** Name of the service in its logs. */
  name: string;
  context: ServiceContext;
  /** The NATS connection that has the service's queue. By default, the context's connection is used. */
  bus?: Bus;
}

const RESULTS = ['done', 'unchanged', 'already-done', 'failed', 'dead', 'released', 'cancelled'] as const;
type Result = (typeof RESULTS)[number];
/** The values of the label `kind`. All task kinds are listed, because several services in one process share the metrics. */
const KINDS = ['full', 'delta', 'gc', 'merge', 'verify', 'witness', 'defrag', 'restore', 'copy'] as const;
const FAILURE_CODES = [...Object.keys(ERROR_CODES), 'INTERNAL'];

export function createTaskMetrics(metrics: Metrics) {
  return {
    total: metrics.counter({
      name: 'tasks_total',
      help: 'Number of tasks, by result. The result failed means that the task is retried, and dead means that it is not retried any more. The result released means that the task was returned to the queue, which does not count as an attempt.',
      labels: { kind: KINDS, result: RESULTS, cluster: 'cluster' },
      // Export zeros only for the kinds that this process handles.
      zeros: 'expected',
    }),
    seconds: metrics.histogram({
      name: 'task_duration_seconds',
      help: 'Duration of successful tasks.',
      labels: { kind: KINDS },
    }),
    failures: metrics.counter({
      name: 'task_failures_total',
      help: 'Failed attempts, by failure code (docs/operations/failures.md).',
      labels: { code: FAILURE_CODES },
    }),
    waiting: metrics.gauge({
      name: 'tasks_waiting',
      help: 'Number of tasks that this process has received but cannot start yet, by the reason for the wait.',
      labels: { kind: KINDS, reason: WAIT_REASONS },
    }),
    running: metrics.gauge({
      name: 'tasks_running',
      help: 'Tasks running in this process.',
      labels: { kind: KINDS },
    }),
  };
}

/** A service that processes tasks of one kind, with the log lines, metrics and health that all such services have. */
export function createTaskService<K extends Task['kind']>(options: TaskServiceOptions<K>): Service {
  const { name, context, bus = context.bus, waitsForStores = true, ...taskOptions } = options;
  const capacity = capacityOf(options.kind, options.concurrencyMax, context.memoryBytes);
  const stores = new TaskStores(context);
  const { peers } = context;
  peers?.noteQueue(options.kind, options.pool ?? ANY_POOL);
  const logger = context.logger.child({ service: name });
  const telemetry = new TaskTelemetry(logger, context.metrics, taskOptions.kind);
  let state: 'not started' | 'running' | 'stopped' = 'not started';
  return {
    name,
    async run(signal) {
      state = 'running';
      try {
        await runTasks(bus, {
          ...taskOptions,
          ...capacity,
          handler(task, taskContext) {
            // The task counts as one job among those that share the limits of the pod.
            const run = () => runAsPodJob(async () => await options.handler(task, taskContext), taskContext);
            const purpose = recoveryPurpose(task);
            // Routine tasks have their disk I/O throttled. A recovery runs at full speed, under the disk rules for its purpose.
            return purpose === undefined ? paced(run) : workingFor(purpose, run);
          },
          hasSeveral: (what) => stores.hasSeveral(what, options.kind),
          storeOf: (task) => stores.nameOf(task),
          obstacleOf: (task) => (waitsForStores ? stores.outageOf(task) : undefined) ?? options.obstacleOf?.(task),
          confirmOutage: async (task, error) => waitsForStores && (await stores.confirmOutage(task, error)),
          isForOthers: (task) => peers?.isForOthers(task) === true,
          handsOver: async (task, error) => (await peers?.handsOver(task, error)) === true,
          signal,
          now: () => context.clock.now(),
          onEvent: (event) => telemetry.note(event),
        });
      } finally {
        state = 'stopped';
      }
    },
    health(): ServiceHealth {
      const { connected } = bus;
      const detail = connected
        ? `${state}, ${telemetry.running} of ${capacity.concurrencyMax} slots in use`
        : 'NATS is unreachable';
      return { live: state !== 'stopped', ready: state === 'running' && connected, detail };
    },
  };
}

/**
 * Returns the `Purpose` of a task that is part of a disaster recovery, or undefined for a routine task. A flush counts as part of a
 * recovery too, because a restore begins with a flush.
 */
function recoveryPurpose(task: Task): Purpose | undefined {
  if (task.kind === 'restore') return 'restore';
  return task.cause === 'flush' || (task.kind === 'full' && task.urgent === true) ? 'repair' : undefined;
}

/** Turns task events into log lines and metrics. */
class TaskTelemetry {
  /** Subjects of running tasks. */
  readonly #running = new Set<string>();
  readonly #waiting = new Map<Task, WaitReason>();
  readonly #logger: Logger;
  readonly #kind: Task['kind'];
  readonly #metrics: ReturnType<typeof createTaskMetrics>;

  constructor(logger: Logger, metrics: Metrics, kind: Task['kind']) {
    this.#logger = logger;
    this.#kind = kind;
    this.#metrics = createTaskMetrics(metrics);
    this.#metrics.total.expect({ kind });
    this.#countWaiting();
  }

  get running(): number {
    return this.#running.size;
  }

  note(event: TaskEvent): void {
    this.#record(event);
    this.#metrics.running.set({ kind: this.#kind }, this.running);
  }

  #record(event: TaskEvent): void {
    switch (event.type) {
      case 'waiting':
        this.#waiting.set(event.task, event.reason);
        this.#countWaiting();
        this.#logger.info('task-waiting', { ...logFields(event.task), reason: event.reason, detail: event.message });
        return;
      case 'waited':
        if (this.#waiting.delete(event.task)) this.#countWaiting();
        return;
      case 'cancelled':
        this.#running.delete(taskSubject(event.task));
        this.#count(event.task.cluster, 'cancelled');
        this.#logger.info('task-cancelled', logFields(event.task));
        return;
      case 'started':
        this.#running.add(taskSubject(event.task));
        this.#logger.info('task-started', { ...logFields(event.task), attempt: event.attempt });
        return;
      case 'done':
        this.#running.delete(taskSubject(event.task));
        this.#count(event.task.cluster, event.changed ? 'done' : 'unchanged');
        this.#metrics.seconds.observe({ kind: this.#kind }, event.durationMs / 1000);
        this.#logger.info('task-done', {
          ...logFields(event.task),
          durationMs: event.durationMs,
          changed: event.changed,
        });
        return;
      case 'already-done':
        this.#count(event.task.cluster, 'already-done');
        return;
      case 'failed':
        this.#running.delete(taskSubject(event.task));
        this.#count(event.task.cluster, 'failed');
        this.#metrics.failures.add({ code: event.failure.code });
        this.#logger.warn('task-failed', {
          ...logFields(event.task),
          attempt: event.attempt,
          error: event.error,
          retryInMs: event.retryInMs,
        });
        return;
      case 'dead':
        this.#countBySubject(event.subject, 'dead');
        this.#logger.error('task-dead', { subject: event.subject, attempts: event.attempts, failure: event.failure });
        return;
      // Another worker is still running the task, so it was left to that worker.
      case 'left':
        this.#logger.info('task-left', logFields(event.task));
        return;
      case 'released':
        this.#running.delete(event.subject);
        this.#countBySubject(event.subject, 'released');
        this.#logger.info('task-released', { subject: event.subject });
        return;
      case 'bus-failed':
        // Stop counting the task as running. If NATS delivers the task again, it may go to another worker, even if this worker has finished
        // it.
        if (event.subject !== undefined) this.#running.delete(event.subject);
        this.#logger.warn('task-bus-failed', {
          error: event.error,
          ...(event.subject === undefined ? {} : { subject: event.subject }),
        });
        return;
      // A newer version of etcd-ops has written the task, and this version cannot read it.
      case 'newer':
        this.#metrics.failures.add({ code: event.error.code });
        this.#logger.error('task-newer', { subject: event.subject, error: event.error });
        return;
      // The queue's consumer had disappeared from NATS, and is created again.
      case 'consumer-gone':
        this.#logger.warn('task-consumer-made');
        return;
      case 'tasks-unreadable':
        this.#logger.error('tasks-unreadable', { error: event.error });
        return;
    }
  }

  #countWaiting(): void {
    const byReason = Map.groupBy(this.#waiting.values(), (reason) => reason);
    for (const reason of WAIT_REASONS) {
      this.#metrics.waiting.set({ kind: this.#kind, reason }, byReason.get(reason)?.length ?? 0);
    }
  }

  #count(cluster: string, result: Result): void {
    this.#metrics.total.add({ kind: this.#kind, cluster, result });
  }

  /** Updates the task counter from the subject of a queue message, because the message may not contain a readable task. */
  #countBySubject(subject: string, result: Result): void {
    const cluster = clusterOfTask(subject);
    if (cluster !== undefined) this.#count(cluster, result);
  }
}

function logFields(task: Task): LogFields<'task-left'> {
  const { id, kind, cluster, tick } = task;
  return {
    taskId: id,
    kind,
    cluster,
    ...(tick === undefined ? {} : { tick }),
    ...('cause' in task ? { cause: task.cause } : {}),
  };
}
