import { monotonicMs, type Clock } from '../../base/clock.ts';

/**
 * Limits the average byte rate over any period longer than a single request. Callers are served in order; each waits until the time for all
 * earlier bytes has passed.
 */
export class Bandwidth {
  readonly #bytesPerMs: number;
  readonly #clock: Clock;
  /** Time at which all bytes taken so far are paid for. */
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
