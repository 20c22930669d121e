import { setImmediate as nextTurn } from 'node:timers/promises';
import { EtcdOpsError } from './errors.ts';

const BYTES_BETWEEN_DEFAULT = 8 * 1024 * 1024;

export interface YielderOptions {
  /** The number of bytes to process before yielding to the event loop. The default is 8 MiB. */
  bytesBetween?: number;
  signal?: AbortSignal | undefined;
}

/** Yields to the event loop every few MiB during long CPU-bound work, and stops the work when it is cancelled. */
export class Yielder {
  readonly #bytesBetween: number;
  readonly #signal: AbortSignal | undefined;
  #pending = 0;

  constructor(options: YielderOptions = {}) {
    this.#bytesBetween = options.bytesBetween ?? BYTES_BETWEEN_DEFAULT;
    this.#signal = options.signal;
  }

  /**
   * Records that `bytes` were processed, and returns true when the caller should await `turn` to yield to the event loop. Use it in hot
   * loops, where an await in each iteration would cost more than the iteration.
   */
  due(bytes: number): boolean {
    this.#pending += bytes;
    return this.#pending >= this.#bytesBetween;
  }

  /** @throws EtcdOpsError CANCELLED when the signal is aborted. */
  async turn(): Promise<void> {
    this.#pending = 0;
    this.throwIfCancelled();
    await nextTurn();
    this.throwIfCancelled();
  }

  /** Records that `bytes` were processed, and yields to the event loop once enough bytes have accumulated. */
  async tick(bytes: number): Promise<void> {
    if (this.due(bytes)) await this.turn();
  }

  throwIfCancelled(): void {
    if (!this.#signal?.aborted) return;
    throw new EtcdOpsError('CANCELLED', { message: 'The operation was cancelled', cause: this.#signal.reason });
  }
}
