import { SLEEP_MS_MAX, type Clock } from './clock.ts';

/**
 * The number of steps into which a timeout is divided. The event loop runs at least once per step, so even a stalled process gets this many
 * iterations before the timeout. A DNS lookup, a TLS handshake and a request together need about ten iterations.
 */
const STEPS = 20;
const FACTOR_MAX = 100;

/**
 * Multiplies a response timeout by ETCD_OPS_TEST_TIMEOUT_FACTOR, which tests set. If that variable is unset or outside 1 to 100, the factor
 * is 1. The timers in this file already apply the factor. Call this function for a timeout that is passed to a library, or that is shown in
 * a message.
 */
export function stretched(timeoutMs: number): number {
  // oxlint-disable-next-line node/no-process-env -- All timers of a process share the factor, and tests change it while the process runs.
  const factor = Number(process.env['ETCD_OPS_TEST_TIMEOUT_FACTOR']);
  return factor > 1 && factor <= FACTOR_MAX ? Math.min(Math.ceil(timeoutMs * factor), SLEEP_MS_MAX) : timeoutMs;
}

/**
 * A timeout for a server's response that does not count delays within this process.
 *
 * A plain timer keeps running while the process is starved of CPU or frozen. It may then fire while the response is unread in the socket,
 * or before the request has even been sent. This timer advances in steps instead. The time by which a step is late does not count, and the
 * event loop serves all sockets after each step. So a stall of any length uses up only one step, and an unresponsive server is still
 * detected after a bounded number of event loop turns.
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

  /**
   * Whether the timeout has expired. A polling loop should read this value before each poll. If it was true, the loop should still make
   * that poll, and then stop. This guarantees one last poll after the timeout.
   */
  get isOver(): boolean {
    return this.#passed >= this.#steps;
  }

  /** Restarts the timer from the beginning, unless it was cleared. */
  refresh(): void {
    clearImmediate(this.#expiry);
    this.#passed = 0;
    this.#step.refresh();
  }

  /** Lets the process exit while the timer is running. */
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

/**
 * Works like `AbortSignal.timeout`, but uses a `ResponseTimer`. The timer is not cleared when the response arrives, so frequently called
 * code should create and clear a `ResponseTimer` itself.
 */
export function responseTimeout(timeoutMs: number): AbortSignal {
  const timeout = new AbortController();
  const abort = (): void => timeout.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  new ResponseTimer(abort, timeoutMs).unref();
  return timeout.signal;
}

/** Returns whether the signal was aborted by a timeout, and not by a user or a shutdown. `AbortSignal.any` preserves the reason. */
export function isTimedOut(signal: AbortSignal | undefined): boolean {
  return signal?.reason instanceof DOMException && signal.reason.name === 'TimeoutError';
}

/**
 * Waits for the response `asked`, and returns undefined if a `ResponseTimer` expires first. The request is not cancelled.
 * @throws the error of `asked`, if it fails before the timeout.
 */
export async function answerWithin<Answer>(asked: Promise<Answer>, timeoutMs: number): Promise<Answer | undefined> {
  const late = Promise.withResolvers<undefined>();
  using _timer = new ResponseTimer(() => late.resolve(undefined), timeoutMs);
  return await Promise.race([asked, late.promise]);
}

/**
 * Sleeps for the length of a response timeout, using a `Clock`. Like `ResponseTimer`, it sleeps in short steps, so that time during which
 * this process is stalled does not count.
 * @throws EtcdOpsError CANCELLED
 */
export async function sleepForResponse(clock: Clock, timeoutMs: number, signal?: AbortSignal): Promise<void> {
  const limitMs = stretched(timeoutMs);
  const stepMs = Math.ceil(limitMs / STEPS);
  for (let leftMs = limitMs; leftMs > 0; leftMs -= stepMs) await clock.sleep(Math.min(stepMs, leftMs), signal);
}
