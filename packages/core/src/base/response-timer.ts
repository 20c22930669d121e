import type { Clock } from './clock.ts';

/** Number of steps in a timeout. A DNS lookup, a TLS handshake and a request together need about ten turns of the event loop. */
const STEPS = 20;

/**
 * A timeout for the response of a server, which leaves out the delay of this process.
 *
 * A plain timer also runs while the process is starved of CPU or frozen, and then fires with the response unread in the socket, or with the
 * request not even sent. This one passes in steps. The time by which a step is late does not count, and the event loop serves all sockets
 * after each. So a stall of any length uses up one step, and a silent server is still found after a bounded number of turns.
 */
export class ResponseTimer implements Disposable {
  readonly #step: NodeJS.Timeout;
  readonly #steps: number;
  #passed = 0;
  #expiry: NodeJS.Immediate | undefined;

  constructor(onTimeout: () => void, timeoutMs: number) {
    // Timers count whole milliseconds.
    const stepMs = Math.max(1, Math.ceil(timeoutMs / STEPS));
    this.#steps = timeoutMs / stepMs;
    this.#step = setTimeout(() => {
      if (++this.#passed < this.#steps) this.#step.refresh();
      else this.#expiry = setImmediate(onTimeout);
    }, stepMs);
  }

  /** Starts the whole time again, unless the timer was cleared. */
  refresh(): void {
    clearImmediate(this.#expiry);
    this.#passed = 0;
    this.#step.refresh();
  }

  /** Lets the process end while the timer runs. */
  unref(): this {
    this.#step.unref();
    return this;
  }

  clear(): void {
    clearTimeout(this.#step);
    clearImmediate(this.#expiry);
  }

  [Symbol.dispose](): void {
    this.clear();
  }
}

/** Works like `AbortSignal.timeout`, on a `ResponseTimer`. */
export function responseTimeout(timeoutMs: number): AbortSignal {
  const timeout = new AbortController();
  const abort = (): void => timeout.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  new ResponseTimer(abort, timeoutMs).unref();
  return timeout.signal;
}

/**
 * Sleeps in the steps of a `ResponseTimer`, for code that has a clock.
 * @throws EtcdOpsError CANCELLED
 */
export async function sleepForResponse(clock: Clock, timeoutMs: number, signal?: AbortSignal): Promise<void> {
  const stepMs = Math.ceil(timeoutMs / STEPS);
  for (let leftMs = timeoutMs; leftMs > 0; leftMs -= stepMs) await clock.sleep(Math.min(stepMs, leftMs), signal);
}
