import { endsWithin } from './ends-within.ts';

export interface IntakeOptions {
  /** How many tasks a worker runs at once while they are quick. */
  tasks: number;
  /** A task that takes longer no longer keeps the worker from pulling the next. */
  patienceMs: number;
}

/** A task of a busy process probably waits for the processor, and another beside it would gain nothing. It gets this many times the patience. */
const BUSY_ROUNDS = 3;
const BUSY_UTILIZATION = 0.8;

/** Paces the pulls of a worker, so that a busy one leaves tasks to other instances, and slow tasks do not hide those behind them. */
export class TaskIntake {
  readonly #options: IntakeOptions;
  readonly #recent = new Set<Promise<void>>();

  constructor(options: IntakeOptions) {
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
    const before = performance.eventLoopUtilization();
    for (let round = 1; round <= BUSY_ROUNDS; round++) {
      if (await endsWithin(settled, this.#options.patienceMs)) return;
      if (performance.eventLoopUtilization(before).utilization < BUSY_UTILIZATION) return;
    }
  }
}
