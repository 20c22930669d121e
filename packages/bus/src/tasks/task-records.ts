import { isEtcdOpsError, stretched } from '@etcd-ops/core';
import { toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import type { Documents, Stored } from '../documents.ts';
import { attemptSchema, type Attempt } from '../messages/tasks/attempt.ts';
import { deadLetterSchema, type DeadLetter } from '../messages/tasks/dead-letter.ts';
import { EARLIER_FAILURES, type LastDone } from '../messages/tasks/last-done.ts';
import { readFailure } from '../messages/tasks/summaries/read-summary.ts';
import { taskResultSchema, type TaskResult } from '../messages/tasks/task-result.ts';
import type { Task } from '../messages/tasks/task.ts';
import { attemptKey, doneSubject, lastDoneKey, type TaskAddress } from '../names.ts';
import { attempts, lastDone } from '../state.ts';
import type { Obstacle } from './task-slots.ts';

export type AttemptState = Omit<Attempt, 'version' | 'taskId' | 'updatedAt'>;

const CAS_TRIES_MAX = 8;

/**
 * Maintains the records that are stored outside the task queue: the attempts at each task, the last finished task of each kind, the task
 * history, and dead letters. The field `released` counts the deliveries of a task that were not attempts, for example because the task only
 * waited.
 */
export class TaskRecords {
  readonly #bus: Bus;
  readonly #attempts: Documents<Attempt>;
  readonly #lastDone: Documents<LastDone>;

  constructor(bus: Bus) {
    this.#bus = bus;
    this.#attempts = attempts(bus);
    this.#lastDone = lastDone(bus);
  }

  /** Returns the recorded attempts of the task with this id. */
  async attemptsAt(task: TaskAddress): Promise<Attempt | undefined> {
    const stored = await ignoreUnreadable(this.#attempts.get(attemptKey(task)));
    return stored?.value.taskId === task.id ? stored.value : undefined;
  }

  /**
   * Works like `attemptsAt`, but also deletes a leftover record of an earlier task. A record is left over if NATS lost the earlier task, or
   * if that task's worker died. If the record were kept, `status` would show the earlier task's failure indefinitely.
   */
  async takeOverAttempts(task: TaskAddress): Promise<Attempt | undefined> {
    const stored = await ignoreUnreadable(this.#attempts.get(attemptKey(task)));
    if (stored === undefined || stored.value.taskId === task.id) return stored?.value;
    await this.#attempts.delete(stored.key, stored.revision);
    return undefined;
  }

  async recordAttempt(task: TaskAddress, attempt: AttemptState, nowMs: number): Promise<void> {
    const updatedAt = new Date(nowMs).toISOString();
    const failingSince = attempt.failure && ((await this.readFailingSince(task).catch(() => undefined)) ?? updatedAt);
    await this.#attempts.put(
      attemptKey(task),
      attemptSchema.parse({
        ...attempt,
        ...(failingSince && { failingSince }),
        version: 1,
        taskId: task.id,
        updatedAt,
      }),
    );
  }

  /**
   * Returns when the current series of failures began. The series includes earlier tasks of the same kind and cluster that failed
   * permanently just before this task.
   */
  async readFailingSince(task: TaskAddress): Promise<string | undefined> {
    const attempt = await this.attemptsAt(task);
    // Restores are independent of each other, so an earlier failure does not count.
    if (attempt?.failingSince !== undefined || task.kind === 'restore') {
      return attempt?.failingSince;
    }
    const last = (await this.lastDoneOf(task))?.value;
    return last?.ok === false ? (last.failingSince ?? last.finishedAt) : undefined;
  }

  /** Records that the queue delivered the task, but that this delivery does not count as an attempt to run it. */
  async countReleased(task: TaskAddress, nowMs: number): Promise<void> {
    const latest = (await this.attemptsAt(task)) ?? { attempts: 0, released: 0 };
    await this.recordAttempt(task, { ...latest, released: latest.released + 1 }, nowMs);
  }

  /**
   * Records that the task is waiting, and returns the time at which it began to wait for this reason. The first call after each delivery of
   * the task also increments `released`, so that the delivery does not count as an attempt.
   */
  async recordWaiting(
    task: TaskAddress,
    { reason, message, failure }: Obstacle,
    { isFirst, nowMs }: { isFirst: boolean; nowMs: number },
  ): Promise<string> {
    const latest = await this.attemptsAt(task);
    const since = latest?.waitingFor?.reason === reason ? latest.waitingFor.since : new Date(nowMs).toISOString();
    const kept = withoutWaiting(latest);
    const released = kept.released + (isFirst ? 1 : 0);
    await this.recordAttempt(
      task,
      { ...kept, released, ...(failure && { failure }), waitingFor: { reason, message, since } },
      nowMs,
    );
    return since;
  }

  /** Records that a waiting task starts to run. From then on, this delivery from the queue counts against the task's limit of attempts. */
  async endWaiting(task: TaskAddress, nowMs: number): Promise<void> {
    const kept = withoutWaiting(await this.attemptsAt(task));
    await this.recordAttempt(task, { ...kept, released: Math.max(0, kept.released - 1) }, nowMs);
  }

  async forgetAttempts(task: Task): Promise<void> {
    await this.#attempts.delete(attemptKey(task));
  }

  async lastDoneOf(task: TaskAddress): Promise<Stored<LastDone> | undefined> {
    return await ignoreUnreadable(this.#lastDone.get(lastDoneKeyOf(task)));
  }

  /**
   * Records the last finished task. The recorded tick only moves forward, so a task that is redelivered late cannot replace the record of a
   * newer run. `before` is the entry that was read when the task began. If that entry is still current, no second read is needed.
   */
  async recordLastDone(task: Task, done: LastDone, before?: Stored<LastDone>): Promise<void> {
    const key = lastDoneKeyOf(task);
    for (let attempt = 1; attempt <= CAS_TRIES_MAX; attempt++) {
      const stored = attempt === 1 && before !== undefined ? before : await ignoreUnreadable(this.#lastDone.get(key));
      const tick = nextTick(stored?.value.tick, done);
      const { tick: _, ...rest } = done;
      const earlier = task.kind === 'restore' && stored !== undefined ? failuresBefore(done, stored.value) : [];
      const value: LastDone = {
        ...rest,
        ...(earlier.length > 0 && { earlierFailures: earlier }),
        ...(tick === undefined ? {} : { tick }),
      };
      // A record that cannot be parsed looks absent, but makes `create` fail. From the third try, overwrite it without a compare-and-set.
      const written =
        stored === undefined
          ? ((await this.#lastDone.create(key, value)) ??
            (attempt > 2 ? await this.#lastDone.put(key, value) : undefined))
          : await this.#lastDone.update(key, value, stored.revision);
      if (written !== undefined) return;
    }
    throw toBusError(
      new Error(`the update conflicted with other updates ${CAS_TRIES_MAX} times in a row`),
      `Recording the end of ${task.id}`,
    );
  }

  async recordResult(result: TaskResult, task: Task): Promise<void> {
    const body = JSON.stringify(taskResultSchema.parse(result));
    // Include the task's kind and cluster in the message id. Tasks that are scheduled for the same time have the same task id in all
    // clusters, and NATS drops a message with a duplicate id even if its subject differs.
    const msgID = `${task.kind}/${task.cluster}/${task.id}/${result.ok ? 'done' : 'dead'}`;
    await this.#publish(doneSubject(task.kind, task.cluster), body, msgID);
  }

  async recordDead(letter: DeadLetter): Promise<void> {
    // etcdops.task.<kind>.<pool>.<cluster>: taken from the subject, because the task itself may be unreadable.
    const tokens = letter.subject.split('.');
    const body = JSON.stringify(deadLetterSchema.parse(letter));
    await this.#publish(`etcdops.dead.${tokens[2]}.${tokens[4]}`, body, `dead/${letter.sequence}`);
  }

  async #publish(subject: string, body: string, msgID: string): Promise<void> {
    try {
      await this.#bus.js.publish(subject, body, { msgID, timeout: stretched(this.#bus.requestTimeoutMs) });
    } catch (error) {
      throw toBusError(error, `Recording to ${subject}`);
    }
  }
}

/**
 * Removes the waiting state from a task's record. If no attempt has failed, the record's failure is removed too, because it only describes
 * the outage that made the task wait.
 */
export function withoutWaiting(record: AttemptState | undefined): AttemptState {
  const { attempts: count = 0, released = 0, failure } = record ?? {};
  return { attempts: count, released, ...(count > 0 && failure !== undefined ? { failure } : {}) };
}

/**
 * Returns whether the record of the last finished task shows that this task is already done. The queue may redeliver finished tasks. After
 * a NATS server crash, it may even redeliver acknowledged tasks. If the recorded tick is in the future, it is ignored, because the clock
 * must have been set back since it was written.
 */
export function isAlreadyDone(task: Task, last: LastDone | undefined, nowMs: number): boolean {
  if (last === undefined) return false;
  if (last.ok && last.taskId === task.id) return true;
  // A missing tick parses as NaN, which makes both comparisons false.
  const [tickMs, doneMs] = [Date.parse(task.tick ?? ''), Date.parse(last.tick ?? '')];
  return tickMs === doneMs || (tickMs < doneMs && doneMs <= nowMs);
}

/** Returns the failed restores that the record of `done` takes over from the record that it replaces. */
function failuresBefore(done: LastDone, replaced: LastDone): NonNullable<LastDone['earlierFailures']> {
  const failure = replaced.ok || replaced.taskId === done.taskId ? undefined : readFailure(replaced.summary);
  return [
    ...(failure === undefined ? [] : [{ ...failure, at: replaced.finishedAt }]),
    ...(replaced.earlierFailures ?? []),
  ]
    .filter(({ at }) => Date.parse(done.finishedAt) - Date.parse(at) < EARLIER_FAILURES.ageMsMax)
    .slice(0, EARLIER_FAILURES.countMax);
}

function lastDoneKeyOf(task: TaskAddress): string {
  return lastDoneKey(task.kind, task.cluster, task.kind === 'copy' ? task.destination : undefined);
}

/** Returns the tick to record. A later recorded tick is kept unless it is in the future, which means that the clock was set back. */
function nextTick(before: string | undefined, { ok, tick, finishedAt }: LastDone): string | undefined {
  // A failed or unscheduled task does not move the tick.
  if (!ok || tick === undefined) return before;
  const beforeMs = Date.parse(before ?? '');
  return beforeMs >= Date.parse(tick) && beforeMs <= Date.parse(finishedAt) ? before : tick;
}

/**
 * Returns undefined for a task record that cannot be parsed, for example because another version of etcd-ops wrote it. Tasks can run
 * without these records, so an unreadable record must not stop them.
 */
async function ignoreUnreadable<T>(pendingRead: Promise<Stored<T> | undefined>): Promise<Stored<T> | undefined> {
  try {
    return await pendingRead;
  } catch (error) {
    if (isEtcdOpsError(error, 'BUS_MESSAGE_INVALID') || isEtcdOpsError(error, 'BUS_VERSION_UNKNOWN')) return undefined;
    throw error;
  }
}
