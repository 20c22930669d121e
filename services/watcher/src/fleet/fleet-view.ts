import { WATCHERS_PREFIX } from '@etcd-ops/bus';
import { rankOf } from './rendezvous-hash.ts';

/** The watcher that owns a cluster, according to the last update of the cluster's KV key. */
export interface ObservedOwner {
  /** The KV key of the watcher. */
  watcher: string;
  /** The KV revision of the cluster's key. */
  revision: number;
  /** Time of the last report, by the monotonic clock. */
  lastSeenMs: number;
}

/**
 * This watcher's view of which watcher replicas are alive, and which replica owns each etcd cluster. The view is updated from a watch on a
 * NATS KV bucket. A broken connection would make all watchers appear dead. Other watchers are therefore considered dead only while this
 * watcher's own heartbeats still arrive on that watch.
 */
export class FleetView {
  readonly #ownKey: string;
  readonly #silenceMs: number;
  /** The time of each other watcher's last heartbeat. It is tracked here, because NATS sends no event when a KV key expires. */
  readonly #lastSeenMs = new Map<string, number>();
  readonly #owners = new Map<string, ObservedOwner>();
  /** The times at which clusters lost their owners, and at which watchers disappeared. */
  readonly #freeSinceMs = new Map<string, number>();
  readonly #goneSinceMs = new Map<string, number>();
  /** When the KV bucket was last read completely. It stands in for the time of anything that happened before. */
  #settledAtMs = 0;
  #lastCheckMs = 0;
  readonly #listeners = new Map<string, Set<() => void>>();
  /** The period during which this watcher's own heartbeats have arrived on the KV watch without interruption. */
  #echo: { sinceMs: number; lastMs: number } | undefined;

  constructor(options: { own: string; silenceMs: number }) {
    this.#ownKey = options.own;
    this.#silenceMs = options.silenceMs;
  }

  get others(): number {
    return this.#lastSeenMs.size;
  }

  /** Resets the view before the whole KV bucket is read again. */
  begin(): void {
    this.#owners.clear();
    this.#freeSinceMs.clear();
    this.#goneSinceMs.clear();
    this.#echo = undefined;
  }

  /** Marks that all existing keys of the KV bucket have been read, and restarts the heartbeat timeout of every known watcher. */
  settle(nowMs: number): void {
    for (const key of this.#lastSeenMs.keys()) this.#lastSeenMs.set(key, nowMs);
    this.#settledAtMs = nowMs;
    this.#notifyAllFree();
  }

  heartbeat(key: string, nowMs: number): void {
    if (key !== this.#ownKey) {
      this.#seen(key, nowMs);
      return;
    }
    // A pause that is longer than `silenceMs` begins a new period.
    const { sinceMs, lastMs } = this.#echo ?? { sinceMs: nowMs, lastMs: nowMs };
    this.#echo = { sinceMs: nowMs - lastMs > this.#silenceMs ? nowMs : sinceMs, lastMs: nowMs };
  }

  setOwner(key: string, owner: ObservedOwner): void {
    this.#owners.set(key, owner);
    this.#freeSinceMs.delete(key);
    if (owner.watcher !== this.#ownKey) this.#seen(owner.watcher, owner.lastSeenMs);
  }

  /** Handles a deleted KV key, which means that a cluster was released or that a watcher is stopping. */
  deleted(key: string, nowMs: number): void {
    if (!key.startsWith(WATCHERS_PREFIX)) {
      this.#owners.delete(key);
      this.#freeSinceMs.set(key, nowMs);
      this.#notifyFree(key);
    } else if (this.#markGone(key, nowMs)) this.#notifyAllFree();
  }

  /** Finds watchers without a heartbeat for `silenceMs`, and clusters whose owner key was not renewed for `ownerTtlMs`. */
  checkExpiry(nowMs: number, ownerTtlMs: number): void {
    const previousCheckMs = this.#lastCheckMs;
    this.#lastCheckMs = nowMs;
    const echo = this.#echo;
    // Without its own recent heartbeats, this watcher cannot tell dead watchers from a broken watch.
    if (echo === undefined || nowMs - echo.lastMs > this.#silenceMs) return;
    let anyGone = false;
    for (const [key, lastSeenMs] of this.#lastSeenMs) {
      if (nowMs - Math.max(lastSeenMs, echo.sinceMs) > this.#silenceMs) anyGone = this.#markGone(key, nowMs) || anyGone;
    }
    if (anyGone) this.#notifyAllFree();
    for (const key of this.#listeners.keys()) {
      const lastSeenMs = this.#owners.get(key)?.lastSeenMs;
      if (lastSeenMs === undefined) continue;
      const expiresMs = Math.max(lastSeenMs, echo.sinceMs) + ownerTtlMs;
      // Notify only once, at the first check after the expiry.
      if (expiresMs < nowMs && expiresMs >= previousCheckMs) this.#notifyFree(key);
    }
  }

  /** Returns the time since which the cluster appears to have no owner, or undefined while it has an owner. */
  freeSince(key: string, { nowMs, silentMs: ownerTtlMs }: { nowMs: number; silentMs: number }): number | undefined {
    const owner = this.#owners.get(key);
    if (owner === undefined) return this.#freeSinceMs.get(key) ?? this.#settledAtMs;
    if (this.#isGone(owner.watcher)) return this.#goneSinceMs.get(owner.watcher) ?? this.#settledAtMs;
    const expiresMs = owner.lastSeenMs + ownerTtlMs;
    return nowMs > expiresMs ? expiresMs : undefined;
  }

  /** Returns how many watchers rank before this watcher as candidates for a cluster. Watchers with the same view agree on the ranking. */
  rank(key: string): number {
    return rankOf(key, this.#ownKey, this.#lastSeenMs.keys());
  }

  /** Returns the cluster's owner if that watcher is gone. */
  abandoned(key: string): ObservedOwner | undefined {
    const owner = this.#owners.get(key);
    return owner !== undefined && this.#isGone(owner.watcher) ? owner : undefined;
  }

  onFree(key: string, listener: () => void): () => void {
    const listeners = this.#listeners.get(key) ?? new Set();
    this.#listeners.set(key, listeners.add(listener));
    return () => {
      listeners.delete(listener);
      if (listeners.size === 0 && this.#listeners.get(key) === listeners) this.#listeners.delete(key);
    };
  }

  #seen(watcher: string, nowMs: number): void {
    this.#lastSeenMs.set(watcher, nowMs);
    this.#goneSinceMs.delete(watcher);
  }

  /** Returns whether the watcher was considered alive until now. */
  #markGone(watcher: string, nowMs: number): boolean {
    this.#goneSinceMs.set(watcher, nowMs);
    return this.#lastSeenMs.delete(watcher);
  }

  /** An earlier process of this same watcher also counts as gone, and may have left KV keys behind. */
  #isGone(watcher: string): boolean {
    return !this.#lastSeenMs.has(watcher);
  }

  #notifyFree(key: string): void {
    for (const listener of this.#listeners.get(key) ?? []) listener();
  }

  #notifyAllFree(): void {
    for (const key of this.#listeners.keys()) {
      if (!this.#owners.has(key) || this.abandoned(key) !== undefined) this.#notifyFree(key);
    }
  }
}
