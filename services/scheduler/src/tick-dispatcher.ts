import { randomUUID } from 'node:crypto';
import { repeatedTaskId, type DispatchOutcome, type TaskInput, type TaskOf, type DispatchedKind } from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import { isRetriable, retry, type Clock, type Logger, type Metrics } from '@etcd-ops/service-kit';
import { INTERIM_TASK_NAME } from './chain-growth.ts';
import { createSchedulerMetrics } from './metrics.ts';
import type { SchedulerPort } from './scheduler-port.ts';

type CauseOf<K extends DispatchedKind> = TaskOf<K>['cause'];

export interface DispatchRequest<K extends DispatchedKind> {
  kind: K;
  cluster: string;
  cause: CauseOf<K>;
  /** The tick that the task is for. An unscheduled task has an `occasion` instead. */
  tickMs?: number | undefined;
  /** What triggered the task, such as `sequence-42`. It goes into the message id, by which JetStream drops duplicates. */
  occasion?: string;
  /** The secondary store of a copy task. Other tasks have no destination. */
  destination?: string | undefined;
  /** For a delta task, the sequence in the event stream up to which it stores events. */
  cutSequence?: number;
  /** Marks a full snapshot or a merge that was requested because too many deltas have accumulated. */
  isInterim?: boolean;
  /** True if this task repeats one that failed all its attempts. */
  isRepeated?: boolean;
  /** How long to retry queueing the task while NATS fails. The limit exists because the next scheduled task makes this task obsolete. */
  deadlineMs: number;
}

/** A scheduled test restore covers the two newest chains, and compares the earlier one with the newest full snapshot. */
const SCHEDULED_PROOF = { depth: 'prove', scope: { kind: 'newest' } };

/** Queues each task once, however many schedulers request it. */
export class TickDispatcher {
  readonly #port: SchedulerPort;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #taskCounter;

  constructor(options: { port: SchedulerPort; clock: Clock; logger: Logger; metrics: Metrics }) {
    this.#port = options.port;
    this.#clock = options.clock;
    this.#logger = options.logger;
    this.#taskCounter = createSchedulerMetrics(options.metrics).tasks;
  }

  /** Queues a task. If that fails, the error is logged and counted, and the next tick requests a task again. It throws only CANCELLED. */
  async dispatch<K extends DispatchedKind>(
    request: DispatchRequest<K>,
    signal: AbortSignal,
  ): Promise<DispatchOutcome | 'failed'> {
    const { kind, cluster, cause, destination } = request;
    const name = request.isInterim === true ? INTERIM_TASK_NAME : kind;
    const idPrefix = destination === undefined ? name : `${name}-${destination}`;
    const tick = request.tickMs === undefined ? undefined : new Date(request.tickMs).toISOString();
    // Duplicates are detected by the message id, which has the occasion. So the task's own id may be random.
    const occasion = tick ?? request.occasion ?? randomUUID();
    const id = `${idPrefix}-${tick ?? randomUUID()}`;
    const task = {
      version: 1,
      id: request.isRepeated === true ? repeatedTaskId(id) : id,
      kind,
      cluster,
      cause,
      createdAt: new Date(this.#clock.now()).toISOString(),
      ...(tick === undefined ? {} : { tick }),
      ...(destination === undefined ? {} : { destination }),
      ...(request.cutSequence === undefined ? {} : { cutSequence: request.cutSequence }),
      ...(request.isInterim === true ? { interim: true } : {}),
      ...(kind === 'verify' ? SCHEDULED_PROOF : {}),
      // The task's fields depend on `kind`, which the compiler cannot verify here. The `bus` package validates the task at runtime.
    } as TaskInput;
    const messageScope = destination === undefined ? cluster : `${cluster}/${destination}`;
    const logFields = {
      cluster,
      kind,
      cause,
      ...(destination === undefined ? {} : { destination }),
      ...(tick === undefined ? {} : { tick }),
    };
    try {
      const outcome = await retry(() => this.#queue(task, `${kind}/${messageScope}/${occasion}`), {
        signal,
        clock: this.#clock,
        deadlineMs: request.deadlineMs,
        shouldRetry: isRetriable,
      });
      this.#taskCounter.add({ cluster, kind, outcome });
      this.#logger[outcome === 'accepted' && kind !== 'delta' ? 'info' : 'debug']('task-dispatched', {
        ...logFields,
        outcome,
      });
      return outcome;
    } catch (error) {
      if (isEtcdOpsError(error, 'CANCELLED')) throw error;
      this.#taskCounter.add({ cluster, kind, outcome: 'failed' });
      this.#logger.error('task-dispatch-failed', { ...logFields, error });
      return 'failed';
    }
  }

  /**
   * Queues a task. For a `verify` task, it first checks whether one is already queued. The queue does that itself for other kinds, but
   * accepts several `verify` tasks so that users can request them.
   */
  async #queue(task: TaskInput, messageId: string): Promise<DispatchOutcome> {
    if (task.kind === 'verify' && (await this.#port.isQueued(task.kind, task.cluster))) return 'busy';
    return await this.#port.dispatch(task, messageId);
  }
}
