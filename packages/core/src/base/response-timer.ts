import { SLEEP_MS_MAX, type Clock } from './clock.ts';

/** Number of steps in a timeout. A DNS lookup, a TLS handshake and a request together need about ten turns of the event loop. */
const STEPS = 20;
const FACTOR_MAX = 100;

/**
 * Multiplies a limit for an answer by the factor of the tests, which is 1 for users and for any value outside of 1 to 100. The timers below
 * do this themselves. Call it for a timer that a library owns, and for a message that names the limit.
 */
export function stretched(timeoutMs: number): number {
  // oxlint-disable-next-line node/no-process-env -- All timers of a process share the factor, and tests change it while the process runs.
  const factor = Number(process.env['ETCD_OPS_TEST_TIMEOUT_FACTOR']);
  return factor > 1 && factor <= FACTOR_MAX ? Math.min(Math.ceil(timeoutMs * factor), SLEEP_MS_MAX) : timeoutMs;
}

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
    const limitMs = stretched(timeoutMs);
    // Timers count whole milliseconds.
    const stepMs = Math.max(1, Math.ceil(limitMs / STEPS));
    this.#steps = limitMs / stepMs;
    this.#step = setTimeout(() => {
      if (++this.#passed < this.#steps) this.#step.refresh();
      else this.#expiry = setImmediate(onTimeout);
    }, stepMs);
  }

  /** For a loop that polls. It reads this before each look, so that the last look begins after the time is up. */
  get isOver(): boolean {
    return this.#passed >= this.#steps;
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

/** Works like `AbortSignal.timeout`, on a `ResponseTimer`. Its steps go on after the answer, so a hot path clears a timer of its own. */
export function responseTimeout(timeoutMs: number): AbortSignal {
  const timeout = new AbortController();
  const abort = (): void => timeout.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  new ResponseTimer(abort, timeoutMs).unref();
  return timeout.signal;
}

/** Returns whether a deadline has aborted the signal, and not a user or a stop. `AbortSignal.any` passes the reason on. */
export function isTimedOut(signal: AbortSignal | undefined): boolean {
  return signal?.reason instanceof DOMException && signal.reason.name === 'TimeoutError';
}

/**
 * Returns the answer, or undefined once a `ResponseTimer` has run out. The request itself continues.
 * @throws what `asked` throws in time.
 */
export async function answerWithin<Answer>(asked: Promise<Answer>, timeoutMs: number): Promise<Answer | undefined> {
  const late = Promise.withResolvers<undefined>();
  using _timer = new ResponseTimer(() => late.resolve(undefined), timeoutMs);
  return await Promise.race([asked, late.promise]);
}

/**
 * Sleeps in the steps of a `ResponseTimer`, for code that has a clock.
 * @throws EtcdOpsError CANCELLED
 */
export async function sleepForResponse(clock: Clock, timeoutMs: number, signal?: AbortSignal): Promise<void> {
  const limitMs = stretched(timeoutMs);
  const stepMs = Math.ceil(limitMs / STEPS);
  for (let leftMs = limitMs; leftMs > 0; leftMs -= stepMs) await clock.sleep(Math.min(stepMs, leftMs), signal);
}
