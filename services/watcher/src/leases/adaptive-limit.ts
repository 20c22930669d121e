/** After this many answers, or this time, the normal latency is measured anew, because the network and etcd's load change. */
const GENERATION_ANSWERS = 2_000;
const GENERATION_MS = 10_000;
/** Number of answers in a compared mean. On a busy machine, single latencies vary by a factor of a hundred. */
const ROUND_ANSWERS_MIN = 8;
/** A round whose mean latency exceeds this multiple of the lowest mean (plus the slack) counts as busy. */
const BUSY_FACTOR = 2;
const BUSY_SLACK_MS = 1;
const BACK_OFF = 0.7;
/** Below one request at a time, the tracker pauses between requests; it spends at least this share of the time asking. */
const SHARE_MIN = 0.01;
const RECOVERY = 1.5;
/**
 * Longest pause: ten small requests a second burden no etcd, and a lease whose TTL is not learned in time is restored with an assumed one.
 */
const PAUSE_MS_MAX = 100;

/**
 * Limits the number of open requests by their latency: one more after each good round, a third less after one that was clearly slower than
 * the best. Below one, it pauses between single requests. What makes etcd slow for us makes it slow for its clients.
 */
export class AdaptiveLimit {
  readonly #max: number;
  readonly #now: () => number;
  #limit = 1;
  #roundAnswers = 0;
  #roundMs = 0;
  #generationAnswers = 0;
  #generationBeganMs: number;
  /** Lowest mean latency of a round in this generation. */
  #normalMs = Infinity;

  /** `now` must be a monotonic clock. */
  constructor(max: number, now: () => number = () => performance.now()) {
    this.#max = max;
    this.#now = now;
    this.#generationBeganMs = now();
  }

  get current(): number {
    return Math.max(1, Math.floor(this.#limit));
  }

  /** Returns how long to pause after a response with this latency. */
  delayMs(latencyMs: number): number {
    return this.#limit >= 1 ? 0 : Math.min(PAUSE_MS_MAX, latencyMs * (1 / this.#limit - 1));
  }

  answered(latencyMs: number): void {
    const isOld = this.#now() - this.#generationBeganMs > GENERATION_MS;
    if (++this.#generationAnswers >= GENERATION_ANSWERS || isOld) this.#beginGeneration();
    this.#roundMs += latencyMs;
    const isResting = this.#limit < 1;
    // Until a normal latency is known, the limit grows with each answer or round.
    const isKnown = this.#normalMs < Infinity || this.#generationAnswers >= ROUND_ANSWERS_MIN;
    const wanted = isResting || !isKnown ? this.current : Math.max(ROUND_ANSWERS_MIN, this.current);
    if (++this.#roundAnswers < wanted) return;
    const meanMs = this.#roundMs / this.#roundAnswers;
    if (this.#roundAnswers >= ROUND_ANSWERS_MIN) this.#normalMs = Math.min(this.#normalMs, meanMs);
    this.#limit =
      meanMs > this.#normalMs * BUSY_FACTOR + BUSY_SLACK_MS
        ? Math.max(SHARE_MIN, this.#limit * BACK_OFF)
        : Math.min(this.#max, isResting ? this.#limit * RECOVERY : this.#limit + 1);
    this.#endRound();
  }

  failed(): void {
    this.#limit = Math.min(1, this.#limit * BACK_OFF);
    this.#endRound();
  }

  #endRound(): void {
    this.#roundAnswers = 0;
    this.#roundMs = 0;
  }

  #beginGeneration(): void {
    this.#generationAnswers = 0;
    this.#generationBeganMs = this.#now();
    this.#normalMs = Infinity;
    this.#limit = 1;
    this.#endRound();
  }
}
