/**
 * The smallest transaction size, as a fraction of the maximum size. Writing starts at this size, to measure etcd's latency under little
 * load.
 */
const SHARE_MIN = 1 / 4;
const SHARE_STEP = 1 / 16;
/**
 * etcd counts as slow if the latency exceeds this multiple of the lowest measured latency. The transactions are then delaying other
 * clients.
 */
const SLOW_FACTOR = 2;
/** Transactions may grow while the latency stays below this multiple of the lowest measured latency. */
const GROW_FACTOR = 1.5;
/** Weight of a new sample in the smoothed latency, because a single slow response says little. */
const SMOOTHING = 0.2;
/** If the latency is at least this high, etcd is assumed to be far away on the network, and several transactions are kept in flight. */
const DISTANT_MS = 10;
const AT_ONCE_MAX = 4;
const REST_MS_MAX = 5;
const SLOW_REST_MS_MAX = 50;

/**
 * Throttles writes to etcd by adapting the size of transactions, the number in flight, and the pause between them. etcd applies
 * transactions one at a time. So if the latency rises above the lowest value measured so far, other clients are being delayed too.
 */
export class WritePace {
  #smoothedMs: number | undefined;
  #lowestMs = Infinity;
  #share = SHARE_MIN;
  #atOnce = 1;
  #restMs = 0;

  /** The size of the next transaction, as a fraction of the maximum size. */
  get share(): number {
    return this.#share;
  }

  get atOnce(): number {
    return Math.floor(this.#atOnce);
  }

  /** The time to wait before the next transaction. If the latency to etcd is low, it is at least the last transaction's duration. */
  get restMs(): number {
    return this.#restMs;
  }

  answered(tookMs: number): void {
    const before = this.#smoothedMs ?? tookMs;
    // The latency is capped, because a response after a network interruption says nothing about etcd's load.
    const counted = Math.min(tookMs, before * 10);
    this.#smoothedMs = before + (counted - before) * SMOOTHING;
    this.#lowestMs = Math.min(this.#lowestMs, this.#smoothedMs);
    const isSlow = this.#smoothedMs > this.#lowestMs * SLOW_FACTOR;
    if (isSlow) {
      this.#share = Math.max(SHARE_MIN, this.#share * 0.75);
      this.#atOnce = Math.max(1, this.#atOnce / 2);
    } else if (tookMs < this.#lowestMs * GROW_FACTOR) {
      this.#share = Math.min(1, this.#share + SHARE_STEP);
      if (this.#lowestMs >= DISTANT_MS) this.#atOnce = Math.min(AT_ONCE_MAX, this.#atOnce + 1 / this.#atOnce);
    }
    this.#restMs = isSlow ? Math.min(tookMs * 2, SLOW_REST_MS_MAX) : Math.min(tookMs, REST_MS_MAX);
  }
}
