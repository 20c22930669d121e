import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { EtcdOpsError, firstFailure, isEtcdOpsError, monotonicMs } from '@etcd-ops/core';
import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import type { Stored } from '../documents.ts';
import { failureSchema, type Failure } from '../messages/failure.ts';
import type { LastDone } from '../messages/tasks/last-done.ts';
import type { FailedSummary } from '../messages/tasks/summaries/read-summary.ts';
import type { Task, TaskOf } from '../messages/tasks/task.ts';
import { awaitSlot } from './await-slot.ts';
import { CANCELLED_JOB, CancelWatch } from './cancel-watch.ts';
import { addressOfTask, decodeTask } from './decode-task.ts';
import type { TaskDelivery } from './task-delivery.ts';
import type { TaskEvent } from './task-events.ts';
import { failureOf, vanished } from './failure-of.ts';
import { isRepeatedTask } from './repeated-task.ts';
import { progressPublisher } from './task-progress.ts';
import { toSlotDemand, isRequested, type TaskNeeds } from './task-needs.ts';
import { isAlreadyDone, TaskRecords, withoutWaiting, type AttemptState } from './task-records.ts';
import type { SlotClaim, TaskSlots } from './task-slots.ts';
import { UnreportedWork, type DoneWork } from './unreported-work.ts';
import type { FindUnreported, TaskOutcome, TaskHandler } from './task-handler.ts';

const STORE_CHECK_MS = 1_000;
const NATS_PAUSE_MS = 1_000;
/** Maximum number of attempts at a NATS operation. With their timeouts, all attempts together take a few minutes. */
const NATS_TRIES_MAX = 60;

/**
 * The maximum number of attempts at a task. It may be a function of the task and of the last finished task of the same kind. If the maximum
 * is Infinity, the task stays in the queue after any error.
 */
export type AttemptsMax = number | ((lastDone: LastDone | undefined, task: Task) => number);

/** Returns the pause before attempt n + 1 in milliseconds. */
export type BackoffMs = (attempt: number, failure: Failure) => number;

export interface TaskRunnerOptions<K extends Task['kind']> {
  kind: K;
  handler: TaskHandler<K>;
  findUnreported?: FindUnreported<K> | undefined;
  attemptsMax: AttemptsMax;
  backoffMs: BackoffMs;
  ackWaitMs: number;
  worker: string;
  slots: TaskSlots;
  needs: TaskNeeds<K>;
  /** Aborting this signal returns the waiting tasks to the queue. */
  stopSignal: AbortSignal;
  /** Aborts the running handlers. */
  abortSignal: AbortSignal;
  now: () => number;
  onEvent: (event: TaskEvent) => void;
}

/** One delivery of a task that could be decoded. */
interface Received<K extends Task['kind']> {
  delivery: TaskDelivery;
  task: TaskOf<K>;
  cancel: CancelWatch;
}

/** The next attempt at a task, together with the records that were read before the attempt. */
interface NextAttempt {
  attempt: number;
  /** The record of this task's earlier attempts. */
  earlier: AttemptState | undefined;
  /** The record of the cluster's last finished task of this kind. */
  before: Stored<LastDone> | undefined;
}

/** Redelivery delay after a NATS error before the work started. It is not a failure of the task, so the delay is short. */
const BUS_RETRY_MS = 1_000;
/**
 * The redelivery delay of a task that this worker leaves to other workers. While those workers are busy, the queue delivers the task to
 * this worker again, so the delay prevents a busy loop.
 */
const HAND_OVER_MS = 500;
/**
 * The queue may redeliver a task while its original worker is still running it. For up to this many redeliveries, other workers do not run
 * the task. At 30 s per redelivery, this is one hour.
 */
const ORPHAN_REDELIVERIES_MAX = 120;
/**
 * The delay before a task is redelivered if a newer version of etcd-ops queued it. Workers of this version leave the task to upgraded
 * workers for half an hour, which is the time allowed for an upgrade.
 */
const NEWER_RETRY_MS = 15_000;
const NEWER_DELIVERIES_MAX = 120;

/** Processes one delivery, from decoding to its acknowledgement. Never throws. */
export class TaskRunner<K extends Task['kind']> {
  readonly #bus: Bus;
  readonly #options: TaskRunnerOptions<K>;
  readonly #records: TaskRecords;
  readonly #unreported = new UnreportedWork();

  constructor(bus: Bus, options: TaskRunnerOptions<K>) {
    this.#bus = bus;
    this.#options = options;
    this.#records = new TaskRecords(bus);
  }

  /** `onWaiting` is called if the task cannot start now. */
  async run(delivery: TaskDelivery, onWaiting: () => void): Promise<void> {
    // Without a heartbeat, the queue would redeliver the task to another worker, even while this worker is only reading the records.
    const heartbeat = setInterval(() => delivery.working(), this.#options.ackWaitMs / 3);
    try {
      const task = decodeTask(this.#options.kind, delivery.text);
      if (isEtcdOpsError(task, 'BUS_VERSION_UNKNOWN') && delivery.deliveries < NEWER_DELIVERIES_MAX) {
        this.#options.onEvent({ type: 'newer', subject: delivery.subject, error: task });
        // This version of etcd-ops cannot decode the task, so do not count this delivery against the task's limit of attempts.
        await this.#countUndecodedRelease(delivery);
        delivery.nak(NEWER_RETRY_MS);
      } else if (task instanceof EtcdOpsError) {
        await this.#deadLetter(delivery, delivery.text.slice(0, 4096), 0, failureOf(task));
      } else {
        using cancel = new CancelWatch(this.#bus, task);
        await this.#runTask({ delivery, task, cancel }, onWaiting);
      }
    } catch (error) {
      const { subject } = delivery;
      this.#options.onEvent({ type: 'bus-failed', subject, error: toBusError(error, `Handling ${subject}`) });
      delivery.nak(BUS_RETRY_MS);
    } finally {
      clearInterval(heartbeat);
    }
  }

  async #runTask(received: Received<K>, onWaiting: () => void): Promise<void> {
    const { delivery, task, cancel } = received;
    const { slots, needs, stopSignal: stop, now, onEvent } = this.#options;
    let next = await this.#prepare(received);
    if (next === undefined) return;
    if (needs.isForOthers?.(task) === true) return await this.#handOver(delivery, task);
    using claim = slots.claim(toSlotDemand(task, needs));
    if (claim.obstacle !== undefined) {
      // Measuring the task may still grant the slot. `onWaiting` is called only if an obstacle remains after that.
      void claim.decided.then(() => claim.obstacle && onWaiting());
      const waitOptions = {
        bus: this.#bus,
        delivery,
        records: this.#records,
        slots,
        stop,
        cancel: cancel.signal,
        now,
        onEvent,
      };
      const waitResult = await awaitSlot(task, claim, waitOptions);
      if (waitResult === 'returned') return;
      if (waitResult === 'cancelled') return await this.#endCancelled(received, next.attempt);
      // Any other result is the failure of a store that stayed unreachable for too long.
      if (waitResult !== 'granted') return await this.#giveUp(delivery, task, next.attempt, waitResult);
      // Read the task's records again. While the task was waiting here, the queue may have delivered it a second time, and it may have run.
      next = await this.#prepare(received);
    }
    if (next !== undefined) await this.#runHandler(received, next, claim);
  }

  /** Reads the records of a task. Returns undefined if they show that no further attempt is needed. */
  async #prepare(received: Received<K>): Promise<NextAttempt | undefined> {
    const { delivery, task, cancel } = received;
    const [earlier, before] = await this.#withRetries(delivery, () =>
      Promise.all([this.#readAttempts(received), this.#records.lastDoneOf(task), cancel.poll()]),
    );
    const lastDone = before?.value;
    if (isAlreadyDone(task, lastDone, this.#options.now())) {
      this.#unreported.forget(task);
      if (earlier !== undefined) await this.#records.forgetAttempts(task);
      await delivery.ack();
      this.#options.onEvent({ type: 'already-done', task });
      return undefined;
    }
    // Count the attempt before it runs, so that a task that crashes its worker still uses up its attempts. The deliveries give the count
    // after a crash, and the record gives it if NATS has lost its count of deliveries.
    const attempt = Math.max(delivery.deliveries - (earlier?.released ?? 0), (earlier?.attempts ?? 0) + 1);
    const failure = earlier?.failure ?? vanished();
    const next = { attempt, earlier, before };
    // Look for an unreported result before checking the limit of attempts. Work that finished in the last allowed attempt is then still
    // reported as done.
    const unreported = await this.#findUnreported(task, attempt - 1);
    if (unreported === 'working') await this.#leaveToRunningWorker(delivery, task);
    else if (unreported !== undefined) await this.#finish(received, unreported, next);
    else if (cancel.signal.aborted) await this.#endCancelled(received, attempt);
    else if (attempt > this.#attemptsMax(lastDone, task)) await this.#giveUp(delivery, task, attempt - 1, failure);
    else if (attempt - 1 > (earlier?.attempts ?? 0)) {
      // An earlier attempt left no record, for example because its worker crashed.
      const record = { attempts: attempt - 1, released: earlier?.released ?? 0, failure };
      await this.#recordAttempt(task, record);
      return { ...next, earlier: record };
    } else return next;
    return undefined;
  }

  /**
   * Reads the record of a task's attempts, and corrects its field `released`, which counts the deliveries that were not attempts. The
   * correction is needed because old NATS servers count a delivery even if the worker that requested it has stopped (nats-io/nats-server,
   * pull request 5338). If the record says that the task is waiting, no attempt can have begun. Every delivery since the wait began is
   * therefore added to `released`.
   */
  async #readAttempts({ delivery, task }: Received<K>): Promise<AttemptState | undefined> {
    const recorded = await this.#records.takeOverAttempts(task);
    if (recorded?.waitingFor === undefined) return recorded;
    const released = delivery.deliveries - 1 - recorded.attempts;
    if (released <= recorded.released) return recorded;
    const corrected = { ...recorded, released };
    await this.#recordAttempt(task, corrected);
    return corrected;
  }

  /** Returns the result of an earlier attempt that was never reported, or `working` if some worker is still running the task. */
  async #findUnreported(task: TaskOf<K>, attempts: number): Promise<DoneWork | 'working' | undefined> {
    // Ignore a failed search for an earlier result, because the handler will hit the same error and report it.
    const find = async () => await this.#options.findUnreported?.(task).catch(() => undefined);
    const work = this.#unreported.of(task) ?? (await this.#unreported.search(task, find));
    // After too many redeliveries, the other worker is assumed to be gone, and the task runs again.
    if (work === 'working') return this.#unreported.countLeft(task) < ORPHAN_REDELIVERIES_MAX ? work : undefined;
    if (work === undefined || 'outcome' in work) return work;
    // The `findUnreported` option returns only the outcome, so the times of that attempt are unknown.
    const nowMs = this.#options.now();
    return { attempt: Math.max(1, attempts), startedMs: nowMs, finishedMs: nowMs, durationMs: 0, outcome: work };
  }

  /**
   * Leaves a task to the worker that is still running it. No acknowledgement is sent, so the queue redelivers the task unless that worker
   * reports its result first. This delivery does not count as an attempt.
   */
  async #leaveToRunningWorker(delivery: TaskDelivery, task: TaskOf<K>): Promise<void> {
    await this.#withRetries(delivery, () => this.#records.countReleased(task, this.#options.now()));
    this.#options.onEvent({ type: 'left', task });
  }

  /** Returns a task to the queue for a worker on another machine. This delivery does not count as an attempt. */
  async #handOver(delivery: TaskDelivery, task: TaskOf<K>): Promise<void> {
    await this.#withRetries(delivery, () => this.#records.countReleased(task, this.#options.now()));
    delivery.nak(HAND_OVER_MS);
    this.#options.onEvent({ type: 'released', subject: delivery.subject });
  }

  /** Retries an action in this worker, without returning the task to the queue. */
  async #withRetries<T>({ subject }: TaskDelivery, action: () => Promise<T>): Promise<T> {
    const { abortSignal: signal, onEvent } = this.#options;
    const onFailure = (error: unknown): void =>
      onEvent({ type: 'bus-failed', subject, error: toBusError(error, `Preparing for ${subject}`) });
    return await whileConnected(this.#bus, { signal, onFailure }, action);
  }

  async #runHandler(received: Received<K>, next: NextAttempt, claim: SlotClaim): Promise<void> {
    const { delivery, task, cancel } = received;
    const { attempt, earlier, before } = next;
    const { handler, abortSignal, now, onEvent } = this.#options;
    // The task is about to run, so its record must no longer say that it is waiting.
    if (earlier?.waitingFor !== undefined) {
      await this.#withRetries(delivery, () => this.#recordAttempt(task, withoutWaiting(earlier)));
    }
    const lastDone = before?.value;
    const [startedMs, startedMonotonicMs] = [now(), monotonicMs()];
    onEvent({ type: 'started', task, attempt });
    this.#unreported.remember(task, 'working');
    let outcome: TaskOutcome<K> | undefined;
    const publish = progressPublisher(this.#bus, task, now);
    let hasProgress = false;
    const progress: typeof publish = (report) => {
      hasProgress = true;
      publish(report);
    };
    try {
      using _checks = setInterval(() => {
        // Publish progress until the handler does, so that the job shows as running even if the handler's first request hangs.
        if (!hasProgress && isRequested(task)) progress({ phase: 'start', bytesDone: 0 });
        claim.checkStore();
      }, STORE_CHECK_MS).unref();
      const signal = AbortSignal.any([abortSignal, cancel.signal, claim.preempted]);
      const isRedelivered = attempt > 1 || delivery.deliveries > 1;
      const context = { signal, attempt, isRedelivered, progress, ...(lastDone === undefined ? {} : { lastDone }) };
      outcome = await handler(task, context);
    } catch (thrown) {
      const error = firstFailure(thrown);
      this.#unreported.forget(task);
      // Free the slot now, because settling the error may wait.
      claim[Symbol.dispose]();
      await this.#settleError(received, next, { error, outage: failureSchema.safeParse(claim.preempted.reason).data });
      return;
    }
    const durationMs = Math.round(monotonicMs() - startedMonotonicMs);
    const done = { attempt, startedMs, finishedMs: now(), durationMs, outcome };
    this.#unreported.remember(task, done);
    await this.#finish(received, done, next);
  }

  /** Decides whether a handler's error counts as a failed attempt. `outage` is set if an unreachable store aborted the task. */
  async #settleError(
    received: Received<K>,
    { attempt, earlier, before }: NextAttempt,
    { error, outage }: { error: unknown; outage: Failure | undefined },
  ): Promise<void> {
    const { delivery, task, cancel } = received;
    const { abortSignal, stopSignal, needs, onEvent } = this.#options;
    // A process that shuts down stops its services one after another, so this service may still be pulling tasks. Wait for this service's
    // own stop signal before returning the task to the queue. Otherwise this service would pull the task and start it again at once.
    const isStopping = isEtcdOpsError(error, 'CANCELLED') && error.facts['stopping'] === 'process';
    if (isStopping && !stopSignal.aborted) await once(stopSignal, 'abort');
    // Read the record of attempts again, because it may have changed. While this worker ran the task, the queue may have redelivered the
    // task to other workers, which update the record without running the task.
    const latest = (await this.#records.attemptsAt(task).catch(() => undefined)) ?? earlier;
    // Another worker may have received the same task before this worker wrote anything, and may have finished first. The task is then
    // returned to the queue, and its next delivery finds that worker's result.
    const isHandledElsewhere = async () => (await this.#findUnreported(task, attempt)) !== undefined;
    if (isStopping || abortSignal.aborted || (await isHandledElsewhere())) await this.release(delivery, task, latest);
    else if (cancel.signal.aborted) await this.#endCancelled(received, attempt);
    else if (outage !== undefined || (await needs.confirmOutage?.(task, error)) === true) {
      // An outage of the store is reported, but does not use up an attempt.
      onEvent({
        type: 'failed',
        task,
        attempt,
        failure: outage ?? failureOf(error),
        error: outage ?? error,
        retryInMs: 0,
      });
      await this.release(delivery, task, latest);
    } else if ((await needs.handsOver?.(task, error)) === true) await this.#handOver(delivery, task);
    else await this.#failAttempt(delivery, task, attempt, { earlier: latest, lastDone: before?.value, error });
  }

  /**
   * Ends a cancelled job. A cancellation is not a failure, so the task is not added to the dead-letter stream. The cluster's record of its
   * last finished task of this kind is not replaced either.
   */
  async #endCancelled({ delivery, task, cancel }: Received<K>, attempt: number): Promise<void> {
    await this.#recordFailure(task, attempt, CANCELLED_JOB);
    await this.#records.forgetAttempts(task);
    await delivery.ack();
    await cancel.forget();
    this.#options.onEvent({ type: 'cancelled', task });
  }

  /** Records a successful task, whose work is already durable. The task is acknowledged only after all records are written. */
  async #finish(
    { delivery, task, cancel }: Received<K>,
    done: DoneWork,
    { earlier, before }: NextAttempt,
  ): Promise<void> {
    const { attempt, startedMs, finishedMs, durationMs, outcome } = done;
    const { summary = {}, changed = true, doneAtMs } = outcome ?? {};
    const finishedAt = new Date(doneAtMs ?? finishedMs).toISOString();
    // The metrics are computed from the history. Without an entry for the first success after a failure, the failure would remain the
    // newest entry, and its alert would fire until a task has something to change.
    if (changed || before?.value.ok === false) {
      const startedAt = new Date(doneAtMs ?? startedMs).toISOString();
      await this.#records.recordResult(
        { ...this.#resultBase(task), startedAt, finishedAt, attempt, ok: true, summary },
        task,
      );
    }
    const tick = task.tick === undefined ? {} : { tick: task.tick };
    const lastDone = { version: 1 as const, taskId: task.id, ...tick, finishedAt, ok: true, summary };
    await this.#records.recordLastDone(task, lastDone, before);
    if (attempt > 1 || earlier !== undefined) await this.#records.forgetAttempts(task);
    await delivery.ack();
    await cancel.forget();
    this.#unreported.forget(task);
    this.#options.onEvent({ type: 'done', task, attempt, durationMs, changed });
  }

  /** Records a failed attempt, and then either schedules a retry or gives up. */
  async #failAttempt(
    delivery: TaskDelivery,
    task: TaskOf<K>,
    attempt: number,
    { earlier, lastDone, error }: { earlier: AttemptState | undefined; lastDone: LastDone | undefined; error: unknown },
  ): Promise<void> {
    const failure = failureOf(error);
    const attemptsMax = this.#attemptsMax(lastDone, task);
    const isPermanent = isEtcdOpsError(error) && !error.retriable && attemptsMax < Infinity;
    const isFinal = attempt >= attemptsMax || isPermanent;
    const retryInMs = isFinal ? 0 : this.#options.backoffMs(attempt, failure);
    this.#options.onEvent({ type: 'failed', task, attempt, failure, error, retryInMs });
    // Record the failure before anything else. If a worker later gives up on the task, it can then report this failure as the cause.
    await this.#recordAttempt(task, { attempts: attempt, released: earlier?.released ?? 0, failure });
    if (isFinal) await this.#giveUp(delivery, task, attempt, failure);
    else delivery.nak(retryInMs);
  }

  #attemptsMax(lastDone: LastDone | undefined, task: Task): number {
    const { attemptsMax } = this.#options;
    const configured = typeof attemptsMax === 'number' ? attemptsMax : attemptsMax(lastDone, task);
    // If the scheduler queued this task as a retry, allow only one attempt. The scheduler queues any further retry itself, which leaves the
    // queue free for user requests between the attempts.
    return isRepeatedTask(task.id) && configured < Infinity ? 1 : configured;
  }

  /** Adds an entry to the task history, and returns its time. */
  async #recordFailure(task: TaskOf<K>, attempts: number, failure: Failure): Promise<string> {
    const at = new Date(this.#options.now()).toISOString();
    await this.#records.recordResult(
      {
        ...this.#resultBase(task),
        startedAt: at,
        finishedAt: at,
        attempt: Math.max(1, attempts),
        ok: false,
        summary: {},
        failure,
      },
      task,
    );
    return at;
  }

  /** Records a task's final failure in the history and as the last finished task, and moves the task to the dead letters. */
  async #giveUp(delivery: TaskDelivery, task: TaskOf<K>, attempts: number, failure: Failure): Promise<void> {
    const at = await this.#recordFailure(task, attempts, failure);
    await this.#records.recordLastDone(task, {
      version: 1,
      taskId: task.id,
      finishedAt: at,
      ok: false,
      failingSince: (await this.#records.readFailingSince(task)) ?? at,
      summary: { failure } satisfies FailedSummary,
    });
    await this.#deadLetter(delivery, task, attempts, failure);
    await this.#records.forgetAttempts(task).catch(() => {});
  }

  /** Stores the dead letter, then removes the task from the queue, which frees its subject. */
  async #deadLetter(delivery: TaskDelivery, task: unknown, attempts: number, cause: Failure): Promise<void> {
    const { subject, sequence } = delivery;
    const deadAt = new Date(this.#options.now()).toISOString();
    await this.#records.recordDead({
      version: 1,
      task,
      subject,
      sequence,
      attempts,
      cause,
      deadAt,
      worker: this.#options.worker,
    });
    await delivery.term();
    this.#options.onEvent({ type: 'dead', subject, attempts, failure: cause });
  }

  /** Records that a delivery was not an attempt. Only the task's address is read, so this works for a task that cannot be decoded. */
  async #countUndecodedRelease({ text }: TaskDelivery): Promise<void> {
    const address = addressOfTask(text);
    if (address !== undefined) await this.#records.countReleased(address, this.#options.now()).catch(() => {});
  }

  /** Hands a task back without counting an attempt. */
  async release(delivery: TaskDelivery, task?: TaskOf<K>, earlier?: AttemptState): Promise<void> {
    if (delivery.settled) return;
    if (task === undefined) await this.#countUndecodedRelease(delivery);
    else {
      const { attempts = 0, failure } = earlier ?? {};
      // Every delivery that was not an attempt counts as released, including this one.
      const released = Math.max(delivery.deliveries - attempts, (earlier?.released ?? 0) + 1);
      const record = { attempts, released, ...(failure === undefined ? {} : { failure }) };
      await this.#recordAttempt(task, record).catch(() => {});
    }
    delivery.nak(0);
    this.#options.onEvent({ type: 'released', subject: delivery.subject });
  }

  #recordAttempt(task: Task, attempt: AttemptState): Promise<void> {
    return this.#records.recordAttempt(task, attempt, this.#options.now());
  }

  #resultBase(task: TaskOf<K>) {
    return {
      version: 1 as const,
      taskId: task.id,
      kind: task.kind,
      cluster: task.cluster,
      ...('cause' in task ? { cause: task.cause } : {}),
      ...(task.tick === undefined ? {} : { tick: task.tick }),
      worker: this.#options.worker,
    };
  }
}

/**
 * Retries a NATS operation as long as there is a connection. A NATS operation usually fails only because of a short leader election.
 * Returning the task to the queue instead of retrying would use up one of the task's attempts. If the connection is lost, the queue
 * redelivers the task to another worker.
 */
async function whileConnected<T>(
  bus: Bus,
  { signal, onFailure }: { signal: AbortSignal; onFailure: (error: unknown) => void },
  action: () => Promise<T>,
): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await action();
    } catch (error) {
      if (tries === NATS_TRIES_MAX || !bus.connected || signal.aborted) throw error;
      onFailure(error);
      await delay(NATS_PAUSE_MS, undefined, { signal }).catch(() => {});
    }
  }
}
