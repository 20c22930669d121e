import { ResponseTimer } from '@etcd-ops/core';

interface Waiting {
  enter: () => void;
}

/**
 * A FIFO semaphore that limits how many clusters start their watch at the same time. If a hundred started together, all would be ready as
 * late as the last. A slot is freed after `lentMsMax`, so that an unreachable cluster blocks no others. `ResponseTimer` extends that time
 * while the process lacks CPU, when more starts would only slow each other down.
 */
export class OpeningSlots {
  readonly #lentMsMax: number;
  readonly #waiting = new Set<Waiting>();
  #free: number;

  constructor(options: { slots: number; lentMsMax: number }) {
    this.#free = options.slots;
    this.#lentMsMax = options.lentMsMax;
  }

  /** Resolves when a slot is free, or the signal is aborted. Dispose the slot when the capture is open, or will not be opened. */
  async take(signal: AbortSignal): Promise<Disposable> {
    if (this.#free > 0) this.#free--;
    else if (!(await this.#turn(signal))) return { [Symbol.dispose]: () => {} };
    let isBack = false;
    const giveBack = (): void => {
      timer.clear();
      if (!isBack) this.#giveBack();
      isBack = true;
    };
    const timer = new ResponseTimer(giveBack, this.#lentMsMax);
    return { [Symbol.dispose]: giveBack };
  }

  #turn(signal: AbortSignal): Promise<boolean> {
    return new Promise((resolve) => {
      const waiting: Waiting = {
        enter: () => {
          signal.removeEventListener('abort', leave);
          resolve(true);
        },
      };
      const leave = (): void => {
        this.#waiting.delete(waiting);
        resolve(false);
      };
      if (signal.aborted) return resolve(false);
      signal.addEventListener('abort', leave, { once: true });
      this.#waiting.add(waiting);
    });
  }

  #giveBack(): void {
    const [next] = this.#waiting;
    if (next === undefined) this.#free++;
    else {
      this.#waiting.delete(next);
      next.enter();
    }
  }
}
