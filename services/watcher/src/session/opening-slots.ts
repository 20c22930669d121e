import { ResponseTimer, Semaphore } from '@etcd-ops/core';

/**
 * Limits how many clusters start their watches at the same time. If a hundred clusters started together, they would share the CPU, and even
 * the fastest would be ready only shortly before the slowest.
 *
 * Each starting cluster takes a slot. The slot is released after `lentMsMax` at the latest, so that an unreachable cluster does not block
 * the others. `ResponseTimer` extends that time while the process is short of CPU, because further starts would then only slow each other
 * down.
 */
export class OpeningSlots {
  readonly #lentMsMax: number;
  readonly #slots: Semaphore;

  constructor(options: { slots: number; lentMsMax: number }) {
    this.#slots = new Semaphore(options.slots);
    this.#lentMsMax = options.lentMsMax;
  }

  /** Resolves when a slot is free, or the signal is aborted. Dispose of the slot once the capture has started, or has failed to start. */
  async take(signal: AbortSignal): Promise<Disposable> {
    const slot = await this.#slots.take(signal).catch(() => undefined);
    if (slot === undefined) return { [Symbol.dispose]: () => {} };
    const giveBack = (): void => {
      timer.clear();
      slot[Symbol.dispose]();
    };
    const timer = new ResponseTimer(giveBack, this.#lentMsMax);
    return { [Symbol.dispose]: giveBack };
  }
}
