import { monotonicMs, type Clock } from '../../base/clock.ts';

/**
 * Limits the average transfer rate over any period that is longer than a single request. Callers are served in order, and each waits until
 * the bytes of all earlier callers fit within the rate.
 */
export class Bandwidth {
  readonly #bytesPerMs: number;
  readonly #clock: Clock;
  /** The earliest time at which more bytes may be sent without exceeding the rate limit. */
  #paidUntilMs = 0;

  constructor(bytesPerSecondMax: number, clock: Clock) {
    this.#bytesPerMs = bytesPerSecondMax / 1000;
    this.#clock = clock;
  }

  /** @throws EtcdOpsError CANCELLED */
  async take(bytes: number, signal?: AbortSignal): Promise<void> {
    if (bytes === 0) return;
    const nowMs = monotonicMs(this.#clock);
    const startMs = Math.max(nowMs, this.#paidUntilMs);
    this.#paidUntilMs = startMs + bytes / this.#bytesPerMs;
    if (startMs > nowMs) await this.#clock.sleep(startMs - nowMs, signal);
  }
}
