export interface FairShareOptions {
  clusters: () => number;
  watchers: () => number;
  /** Pause between giving up two clusters, so that the new owner of the first is counted by then. Shorter when many are to be given up. */
  yieldPauseMs: number;
  /** After this time any watcher may take a free cluster, whatever its share. */
  unownedMsMax: number;
  /** Monotonic clock in milliseconds. */
  monotonicMs?: () => number;
}

/** Upper bound for giving up all surplus clusters, however many there are. */
const YIELD_ALL_MS = 60_000;

/**
 * How many clusters one watcher should own: an equal share, rounded up. Watchers below their share take clusters, those above it give them
 * back one by one. Like all of ownership this is a hint: it neither allows two owners nor leaves a cluster without one.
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

  /** Returns whether to try to acquire a free cluster. After true, the caller reports the outcome with `acquired` or `missed`. */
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

  /** Returns whether this watcher should release a cluster now. Owners call it regularly, and MUST release theirs if it returns true. */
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
