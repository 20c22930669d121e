import { performance } from 'node:perf_hooks';
import { endsWithin } from '@etcd-ops/core';

export interface IntakeOptions {
  /** How many recently started tasks a worker runs at once. */
  tasks: number;
  /** After this time, a running task stops counting against the limit, so the worker can pull the next task. */
  patienceMs: number;
}

/**
 * The fraction of CPU time that counts towards `patienceMs`, the time after which a task is considered slow. The fraction is below 1,
 * because a task in a busy process is probably just waiting for the CPU.
 */
const CPU_WEIGHT = 1 / 3;
const POLL_MS = 50;

/**
 * Returns the elapsed time that is compared with `patienceMs`: the event loop's idle time, plus a fraction of the CPU time. This clock
 * stops while the process is starved of CPU, so that the worker pulls no further tasks. Additional tasks would only delay each other until
 * their requests time out.
 */
function availableMs(): number {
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
