import { performance } from 'node:perf_hooks';
import { endsWithin } from '@etcd-ops/core';

export interface IntakeOptions {
  /** How many recently started tasks a worker runs at once. */
  tasks: number;
  /** After this time, a running task stops counting against the limit, so the worker can pull the next task. */
  patienceMs: number;
}

/**
 * The weight with which CPU time counts towards `patienceMs`. It is below 1, because a task in a busy process is probably just waiting for
 * the CPU, and is not really slow.
 */
const CPU_WEIGHT = 1 / 3;
const POLL_MS = 50;

/**
 * The clock for `patienceMs`: the event loop's idle time, plus a share of the CPU time. The clock does not advance while the process is
 * starved of CPU, so no further tasks are pulled then. More tasks would only delay each other until their requests time out.
 */
function availableMs(): number {
  const { user, system } = process.cpuUsage();
  return performance.eventLoopUtilization().idle + (CPU_WEIGHT * (user + system)) / 1_000;
}

/**
 * Limits how quickly a worker pulls from the queue, so that a busy worker leaves tasks to other instances. `whenOpen` blocks while `tasks`
 * recent tasks are unfinished. A task stops counting after `patienceMs`, so that slow tasks do not block those behind them.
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
