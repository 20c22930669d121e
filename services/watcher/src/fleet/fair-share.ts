export interface FairShareOptions {
  clusters: () => number;
  watchers: () => number;
  /**
   * The pause after this watcher releases a cluster, before it releases the next. The pause gives another watcher time to acquire the
   * released cluster. It is shortened when many clusters must be released.
   */
  yieldPauseMs: number;
  /**
   * After a cluster has had no owner for this long, any watcher may acquire it, even a watcher that already owns its fair share of the
   * clusters.
   */
  unownedMsMax: number;
  /** Monotonic clock in milliseconds. */
  monotonicMs?: () => number;
}

/** Maximum total time for releasing all surplus clusters, however many there are. */
const YIELD_ALL_MS = 60_000;

/**
 * Balances clusters across watchers. Each watcher should own an equal share of the clusters, rounded up. A watcher below its share acquires
 * clusters, and a watcher above its share releases them one at a time. The share is only a guideline: it never gives a cluster two owners,
 * and never leaves a cluster without an owner.
 */
export class FairShare {
  readonly #options: FairShareOptions;
  readonly #monotonicMs: () => number;
  readonly #owned = new Set<string>();
  /** The clusters for which a request for ownership is in flight. */
  readonly #acquiring = new Set<string>();
  readonly #skippedSinceMs = new Map<string, number>();
  #yieldedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: FairShareOptions) {
    this.#options = options;
    this.#monotonicMs = options.monotonicMs ?? (() => performance.now());
  }

  /** Number of clusters that this watcher owns. */
  get owned(): number {
    return this.#owned.size;
  }

  /** Returns whether to try to acquire an unowned cluster. If it returns true, the caller must then call `acquired` or `missed`. */
  mayAcquire(cluster: string): boolean {
    if (this.#owned.size + this.#acquiring.size < this.#limit()) {
      this.#skippedSinceMs.delete(cluster);
      this.#acquiring.add(cluster);
      return true;
    }
    const now = this.#monotonicMs();
    const since = this.#skippedSinceMs.get(cluster) ?? now;
    const mayWait = now - since < this.#options.unownedMsMax;
    this.#skippedSinceMs.set(cluster, mayWait ? since : now);
    return !mayWait;
  }

  missed(cluster: string): void {
    this.#acquiring.delete(cluster);
  }

  /** Records that another watcher owns the cluster. */
  noteOwnedElsewhere(cluster: string): void {
    this.#skippedSinceMs.delete(cluster);
  }

  acquired(cluster: string): void {
    this.#acquiring.delete(cluster);
    this.#owned.add(cluster);
    this.#skippedSinceMs.delete(cluster);
  }

  released(cluster: string): void {
    this.#owned.delete(cluster);
  }

  /**
   * Returns whether this watcher should release a cluster now. It is called regularly for each owned cluster. If it returns true, the
   * caller MUST release that cluster.
   */
  mustYield(): boolean {
    const now = this.#monotonicMs();
    const surplus = this.#owned.size - this.#limit();
    if (surplus <= 0 || now - this.#yieldedAtMs < Math.min(this.#options.yieldPauseMs, YIELD_ALL_MS / surplus)) {
      return false;
    }
    this.#yieldedAtMs = now;
    return true;
  }

  #limit(): number {
    return Math.ceil(this.#options.clusters() / Math.max(1, this.#options.watchers()));
  }
}
