import { systemClock, type Clock } from './clock.ts';

/** Admits one caller per interval, first come first served, for work that can wait. No caller waits longer than `waitMsMax`. */
export class Pace {
  readonly #periodMs: number;
  readonly #waitMsMax: number;
  readonly #clock: Clock;
  readonly #monotonicMs: () => number;
  #nextMs = 0;

  constructor(options: { periodMs: number; waitMsMax?: number; clock?: Clock; monotonicMs?: () => number }) {
    this.#periodMs = options.periodMs;
    this.#waitMsMax = options.waitMsMax ?? Infinity;
    this.#clock = options.clock ?? systemClock;
    this.#monotonicMs = options.monotonicMs ?? (() => performance.now());
  }

  /**
   * The first caller is admitted at once.
   * @throws EtcdOpsError CANCELLED; the abandoned turn is lost.
   */
  async turn(signal?: AbortSignal): Promise<void> {
    const nowMs = this.#monotonicMs();
    const waitMs = Math.min(Math.max(0, this.#nextMs - nowMs), this.#waitMsMax);
    this.#nextMs = nowMs + waitMs + this.#periodMs;
    if (waitMs > 0) await this.#clock.sleep(waitMs, signal);
  }
}
