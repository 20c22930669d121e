import { performance } from 'node:perf_hooks';
import { endsWithin } from '@etcd-ops/core';

export interface IntakeOptions {
  /** The worker stops pulling tasks while this many recently started tasks are still running. */
  tasks: number;
  /** After this time, a running task stops counting against the limit, so the worker can pull the next task. */
  patienceMs: number;
}

/**
 * A task counts as slow once it has run for `patienceMs`. Only this fraction of the time in which the process used the CPU counts towards
 * that limit. The fraction is below 1, because a task in a busy process is probably not slow, but just waiting for the CPU.
 */
const CPU_WEIGHT = 1 / 3;
const POLL_MS = 50;

/**
 * Reads the clock that measures how long a task has run, for comparison with `patienceMs`. The clock is the event loop's idle time, plus a
 * fraction of the CPU time. It stops while the process is starved of CPU, so that the worker then pulls no further tasks. Additional tasks
 * would only delay each other until their requests time out.
 */
export function availableMs(): number {
  const { user, system } = process.cpuUsage();
  return performance.eventLoopUtilization().idle + (CPU_WEIGHT * (user + system)) / 1_000;
}

/**
 * Limits how quickly a worker pulls from the queue, so that a busy worker leaves tasks to other workers. `whenOpen` blocks while the number
 * of unfinished tasks is at the limit `tasks`. A task counts towards that limit only for its first `patienceMs`, so that slow tasks do not
 * block the rest of the queue.
 */
export class TaskIntake {
  readonly #options: IntakeOptions;
  readonly #now: () => number;
  readonly #recent = new Set<Promise<void>>();

  constructor(options: IntakeOptions, now = availableMs) {
    this.#now = now;
    this.#options = options;
  }

  /** Counts a task until `settled` resolves or `patienceMs` has passed. */
  add(settled: Promise<void>): void {
    const counted: Promise<void> = this.#untilSettledOrSlow(settled).then(() => void this.#recent.delete(counted));
    this.#recent.add(counted);
  }

  async whenOpen(): Promise<void> {
    while (this.#recent.size >= this.#options.tasks) await Promise.race(this.#recent);
  }

  async #untilSettledOrSlow(settled: Promise<void>): Promise<void> {
    const untilMs = this.#now() + this.#options.patienceMs;
    for (let leftMs = this.#options.patienceMs; leftMs > 0; leftMs = untilMs - this.#now()) {
      if (await endsWithin(settled, Math.max(leftMs, POLL_MS))) return;
    }
  }
}
