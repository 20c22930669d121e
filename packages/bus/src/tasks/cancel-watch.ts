import type { Bus } from '../connection.ts';
import type { Failure } from '../messages/failure.ts';
import type { TaskResult } from '../messages/tasks/task-result.ts';
import type { Task } from '../messages/tasks/task.ts';
import { cancellationKey } from '../names.ts';
import { cancellations } from '../state.ts';
import { isRequested } from './task-needs.ts';

const POLL_MS = 1_000;

export const CANCELLED_JOB: Failure = {
  code: 'CANCELLED',
  message: 'The job was cancelled on request.',
  facts: { by: 'request' },
};

/** Returns whether an entry of the task history belongs to a cancelled job. A cancellation does not count as a failure. */
export function isCancelledJob({ failure }: Pick<TaskResult, 'failure'>): boolean {
  return failure?.code === CANCELLED_JOB.code && failure.facts?.['by'] === 'request';
}

/**
 * Provides a signal that is aborted when a user cancels the job. The class detects the cancellation by polling the NATS state bucket. Every
 * version of etcd-ops gives workers permission to read that bucket.
 */
export class CancelWatch implements Disposable {
  readonly #bus: Bus;
  readonly #task: Task;
  readonly #cancel = new AbortController();
  readonly #timer: NodeJS.Timeout | undefined;

  constructor(bus: Bus, task: Task) {
    this.#bus = bus;
    this.#task = task;
    // Only a task that a user has requested can be cancelled. Other tasks get no timer, and are never polled.
    if (!isRequested(task)) return;
    this.#timer = setInterval(() => {
      if (bus.connected) this.poll().catch(() => {});
    }, POLL_MS).unref();
  }

  get signal(): AbortSignal {
    return this.#cancel.signal;
  }

  async poll(): Promise<void> {
    if (this.#timer === undefined || this.signal.aborted) return;
    if ((await cancellations(this.#bus).get(cancellationKey(this.#task))) !== undefined) this.#cancel.abort();
  }

  /** Deletes the cancellation record of a job that has ended. A leftover record is harmless. */
  async forget(): Promise<void> {
    if (!this.signal.aborted) return;
    await cancellations(this.#bus)
      .delete(cancellationKey(this.#task))
      .catch(() => false);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
