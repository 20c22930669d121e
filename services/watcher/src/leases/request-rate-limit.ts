/** The shortest wait after a refusal. The bucket holds at least the tokens that are earned in this time. */
const PACE_MS = 10;

/** A token bucket for requests to etcd, which can also be paused while etcd is slow. */
export class RequestRateLimit {
  readonly #perSecondMax: number;
  readonly #burst: number;
  readonly #now: () => number;
  readonly #onAgain: () => void;
  /** Number of requests allowed now. */
  #tokens: number;
  #refilledAtMs: number;
  /** The time at which the pause ends, on the same monotonic clock that measures latencies. */
  #pausedUntilMs = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `atOnceMax` limits the requests in flight. `onAgain` is called when requests are allowed again after a refusal. */
  constructor(options: { perSecondMax: number; atOnceMax: number; now: () => number; onAgain: () => void }) {
    const { perSecondMax, atOnceMax, now, onAgain } = options;
    this.#perSecondMax = perSecondMax;
    this.#burst = Math.max(atOnceMax, (perSecondMax * PACE_MS) / 1_000);
    this.#now = now;
    this.#onAgain = onAgain;
    this.#tokens = this.#burst;
    this.#refilledAtMs = now();
  }

  /** Returns whether a request is allowed now. If it returns false, `onAgain` is called when requests are allowed again. */
  isAllowed(): boolean {
    const nowMs = this.#now();
    const earned = (Math.max(0, nowMs - this.#refilledAtMs) / 1_000) * this.#perSecondMax;
    this.#tokens = Math.min(this.#burst, this.#tokens + earned);
    this.#refilledAtMs = nowMs;
    const delayMs = this.#pausedUntilMs - performance.now();
    if (this.#tokens >= 1 && delayMs <= 0) return true;
    if (this.#timer === undefined) {
      const again = (): void => {
        this.#timer = undefined;
        this.#onAgain();
      };
      this.#timer = setTimeout(again, Math.max(PACE_MS, delayMs));
    }
    return false;
  }

  /** Counts one request. */
  spend(): void {
    this.#tokens--;
  }

  /** Blocks all requests until the given time, which is on the clock of `performance.now()`. */
  pauseUntil(timeMs: number): void {
    this.#pausedUntilMs = timeMs;
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
