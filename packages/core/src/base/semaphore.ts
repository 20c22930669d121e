import { cancelled } from './clock.ts';

/** Limits how many callers can hold a slot at the same time. Further callers wait in first-come, first-served order. */
export class Semaphore {
  #free: number;
  readonly #waiting = new Set<() => void>();

  constructor(slots: number) {
    this.#free = slots;
  }

  /**
   * Waits for a slot, and holds it until the result is disposed. Disposing again has no effect.
   * @throws EtcdOpsError CANCELLED when the signal is aborted while waiting.
   */
  async take(signal?: AbortSignal): Promise<Disposable> {
    await this.#acquire(signal);
    let isHeld = true;
    const release = (): void => {
      if (isHeld) this.#release();
      isHeld = false;
    };
    return { [Symbol.dispose]: release };
  }

  /** Runs work in a slot. */
  async run<Result>(work: () => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    using _slot = await this.take(signal);
    return await work();
  }

  async #acquire(signal?: AbortSignal): Promise<void> {
    if (signal?.aborted === true) throw cancelled(signal.reason);
    if (this.#free > 0) {
      this.#free--;
      return;
    }
    await new Promise<void>((resolve, reject) => {
      const granted = (): void => {
        signal?.removeEventListener('abort', aborted);
        resolve();
      };
      const aborted = (): void => {
        this.#waiting.delete(granted);
        reject(cancelled(signal?.reason));
      };
      this.#waiting.add(granted);
      signal?.addEventListener('abort', aborted, { once: true });
    });
  }

  #release(): void {
    const [next] = this.#waiting;
    if (next === undefined) {
      this.#free++;
      return;
    }
    this.#waiting.delete(next);
    next();
  }
}
