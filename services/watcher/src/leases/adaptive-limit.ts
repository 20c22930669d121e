/**
 * A generation ends after this many responses or this time. The baseline latency is then measured again, because the network and etcd's
 * load change.
 */
const GENERATION_ANSWERS = 2_000;
const GENERATION_MS = 10_000;
/** Latencies are averaged over rounds of at least this many responses. On a busy machine, single latencies vary by a factor of 100. */
const ROUND_ANSWERS_MIN = 8;
/** etcd counts as busy if a round's mean latency exceeds this multiple of the baseline, plus a fixed tolerance. */
const BUSY_FACTOR = 2;
const BUSY_SLACK_MS = 1;
const BACKOFF_FACTOR = 0.7;
/** A concurrency limit below 1 is the fraction of time that may be spent on requests, which are then sent singly, with pauses. */
const LIMIT_MIN = 0.01;
/** A limit below 1 grows by this factor after each fast round. */
const RECOVERY_FACTOR = 1.5;
/**
 * The maximum pause between requests. Ten small requests a second do not burden etcd. With longer pauses, a lease's TTL might not be
 * fetched in time, and a restore would then give the lease a default TTL.
 */
const PAUSE_MS_MAX = 100;

/**
 * Limits the number of concurrent requests to etcd based on their latency. Load that slows these requests also slows etcd's other clients.
 *
 * Latencies are averaged over rounds of several responses. The limit grows by one after each fast round. It shrinks by 30% after a
 * round that was clearly slower than the fastest round. When the limit is below 1, requests are sent one at a time with pauses between
 * them.
 */
export class AdaptiveLimit {
  readonly #max: number;
  readonly #now: () => number;
  #limit = 1;
  #roundAnswers = 0;
  #roundMs = 0;
  #generationAnswers = 0;
  #generationBeganMs: number;
  /** The baseline latency, which is the lowest mean latency of a round since the baseline was last reset. */
  #baselineMs = Infinity;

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
    // With a limit of 0.25, for example, the pause is three times the latency.
    return this.#limit >= 1 ? 0 : Math.min(PAUSE_MS_MAX, latencyMs * (1 / this.#limit - 1));
  }

  /** Records the latency of a response, and adjusts the limit if that completes a round. */
  answered(latencyMs: number): void {
    const isGenerationOver = this.#now() - this.#generationBeganMs > GENERATION_MS;
    if (++this.#generationAnswers >= GENERATION_ANSWERS || isGenerationOver) this.#beginGeneration();
    this.#roundMs += latencyMs;
    const isPausing = this.#limit < 1;
    // Until the baseline latency is known, the limit grows with each response or round.
    const hasBaseline = this.#baselineMs < Infinity || this.#generationAnswers >= ROUND_ANSWERS_MIN;
    const roundSize = isPausing || !hasBaseline ? this.current : Math.max(ROUND_ANSWERS_MIN, this.current);
    if (++this.#roundAnswers < roundSize) return;
    const meanMs = this.#roundMs / this.#roundAnswers;
    if (this.#roundAnswers >= ROUND_ANSWERS_MIN) this.#baselineMs = Math.min(this.#baselineMs, meanMs);
    this.#limit =
      meanMs > this.#baselineMs * BUSY_FACTOR + BUSY_SLACK_MS
        ? Math.max(LIMIT_MIN, this.#limit * BACKOFF_FACTOR)
        : Math.min(this.#max, isPausing ? this.#limit * RECOVERY_FACTOR : this.#limit + 1);
    this.#endRound();
  }

  /** Falls back to at most one request at a time. */
  failed(): void {
    this.#limit = Math.min(1, this.#limit * BACKOFF_FACTOR);
    this.#endRound();
  }

  #endRound(): void {
    this.#roundAnswers = 0;
    this.#roundMs = 0;
  }

  #beginGeneration(): void {
    this.#generationAnswers = 0;
    this.#generationBeganMs = this.#now();
    this.#baselineMs = Infinity;
    this.#limit = 1;
    this.#endRound();
  }
}
