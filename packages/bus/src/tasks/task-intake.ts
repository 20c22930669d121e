import { performance } from 'node:perf_hooks';
import { endsWithin } from './ends-within.ts';

export interface IntakeOptions {
  /** How many tasks a worker runs at once while they are quick. */
  tasks: number;
  /** A task that takes longer no longer keeps the worker from pulling the next. */
  patienceMs: number;
}

/** A task of a busy process probably waits for the processor, so CPU time counts only by this share. */
const CPU_WEIGHT = 1 / 3;
const POLL_MS = 50;

/**
 * The time in which a task could have finished. It leaves out the time in which the process was denied the processor: more tasks at once
 * would then only delay each other, until their requests time out.
 */
function availableMs(): number {
  const { user, system } = process.cpuUsage();
  return performance.eventLoopUtilization().idle + (CPU_WEIGHT * (user + system)) / 1_000;
}

/** Paces the pulls of a worker, so that a busy one leaves tasks to other instances, and slow tasks do not hide those behind them. */
export class TaskIntake {
  readonly #options: IntakeOptions;
  readonly #now: () => number;
  readonly #recent = new Set<Promise<void>>();

  constructor(options: IntakeOptions, now = availableMs) {
    this.#now = now;
    this.#options = options;
  }

  /** Counts a task until `settled` resolves, or the patience is over. */
  add(settled: Promise<void>): void {
    const counted: Promise<void> = this.#bearWith(settled).then(() => void this.#recent.delete(counted));
    this.#recent.add(counted);
  }

  async whenOpen(): Promise<void> {
    while (this.#recent.size >= this.#options.tasks) await Promise.race(this.#recent);
  }

  async #bearWith(settled: Promise<void>): Promise<void> {
    const untilMs = this.#now() + this.#options.patienceMs;
    for (let leftMs = this.#options.patienceMs; leftMs > 0; leftMs = untilMs - this.#now()) {
      if (await endsWithin(settled, Math.max(leftMs, POLL_MS))) return;
    }
  }
}
