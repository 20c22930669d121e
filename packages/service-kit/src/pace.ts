import { cancelled, systemClock, type Clock } from './clock.ts';
import { isSaturated } from './saturation.ts';

/**
 * The factor by which the rate limiter's interval grows while the process is short of CPU. Polling a thousand clusters at the normal rate
 * takes a third of a core. If the process gets little more than a third of a core, it would never catch up with its other work.
 */
const SATURATED_PERIODS = 8;

export interface PaceOptions {
  periodMs: number;
  clock?: Clock;
  monotonicMs?: () => number;
  isSaturated?: () => boolean;
}

/**
 * A rate limiter for work that can wait. It admits one caller per interval, in order of arrival. The interval is longer while the process
 * is short of CPU. After the process has stalled, the limiter does not admit extra callers to catch up.
 */
export class Pace {
  readonly #options: Required<PaceOptions>;
  readonly #waiting = new Set<() => void>();
  /** Stops the timer when the last caller cancels, so that the timer does not keep the process alive. */
  #admitting: AbortController | undefined;
  #nextTurnMs = 0;

  constructor(options: PaceOptions) {
    this.#options = { clock: systemClock, monotonicMs: () => performance.now(), isSaturated, ...options };
  }

  /** Waits until the rate limit admits the caller. The first caller is admitted immediately. An abort rejects with CANCELLED. */
  async turn(signal?: AbortSignal): Promise<void> {
    if (this.#waiting.size === 0 && this.#options.monotonicMs() >= this.#nextTurnMs) return this.#beginInterval();
    if (signal?.aborted === true) throw cancelled(signal.reason);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const admit = (): void => {
      signal?.removeEventListener('abort', leave);
      resolve();
    };
    const leave = (): void => {
      this.#waiting.delete(admit);
      if (this.#waiting.size === 0) this.#admitting?.abort();
      reject(cancelled(signal?.reason));
    };
    signal?.addEventListener('abort', leave, { once: true });
    // The first caller in the queue starts the loop that admits all of them.
    if (this.#waiting.add(admit).size === 1) void this.#admitAll();
    await promise;
  }

  async #admitAll(): Promise<void> {
    const { clock, monotonicMs } = this.#options;
    const { signal } = (this.#admitting = new AbortController());
    while (this.#waiting.size > 0) {
      await clock.sleep(Math.ceil(this.#nextTurnMs - monotonicMs()), signal).catch(() => undefined);
      const [admit] = this.#waiting;
      if (signal.aborted || admit === undefined) return;
      this.#waiting.delete(admit);
      this.#beginInterval();
      admit();
    }
  }

  #beginInterval(): void {
    const { periodMs, monotonicMs } = this.#options;
    this.#nextTurnMs = monotonicMs() + periodMs * (this.#options.isSaturated() ? SATURATED_PERIODS : 1);
  }
}
