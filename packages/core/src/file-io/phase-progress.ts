import { currentPace, PIECE_BYTES_MIN } from '../disk/disk-pace.ts';
import { Yielder } from '../base/yielding.ts';

export interface PhaseProgressOptions {
  signal?: AbortSignal | undefined;
  onBytes?: ((bytesDone: number) => void) | undefined;
  /** Called and awaited whenever the job yields to the event loop, so that background writes can catch up. */
  settle?: (() => Promise<void>) | undefined;
}

/** The number of bytes processed between two yields to the event loop. It is also roughly the most data that waits to be written. */
const BYTES_BETWEEN = 2 * 1024 * 1024;

/** Tracks one phase of a long CPU-bound job. Every 2 MiB, or more often if throttled, it reports progress and yields to the event loop. */
export class PhaseProgress {
  readonly signal: AbortSignal | undefined;
  readonly #onBytes: ((bytesDone: number) => void) | undefined;
  readonly #settle: (() => Promise<void>) | undefined;
  readonly #yielder: Yielder;
  #done = 0;

  constructor(options: PhaseProgressOptions) {
    this.signal = options.signal;
    this.#onBytes = options.onBytes;
    this.#settle = options.settle;
    const bytesBetween = currentPace() === undefined ? BYTES_BETWEEN : PIECE_BYTES_MIN / 4;
    this.#yielder = new Yielder({ signal: options.signal, bytesBetween });
    this.#yielder.throwIfCancelled();
    this.#onBytes?.(0);
  }

  /** Records that `bytes` were processed. Returns true when the caller should await `turn` to yield to the event loop. */
  due(bytes: number): boolean {
    this.#done += bytes;
    return this.#yielder.due(bytes);
  }

  async turn(): Promise<void> {
    this.#onBytes?.(this.#done);
    await this.#settle?.();
    await this.#yielder.turn();
  }
}
