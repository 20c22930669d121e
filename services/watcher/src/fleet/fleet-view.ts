import { WATCHERS_PREFIX } from '@etcd-ops/bus';
import { rankOf } from './rendezvous-hash.ts';

/** The owner of a cluster, as last reported. */
export interface Holding {
  /** Key of the watcher. */
  watcher: string;
  /** Revision of the cluster's key. */
  revision: number;
  /** Time of the last report, by the monotonic clock. */
  lastSeenMs: number;
}

/**
 * What the changes of the owner bucket tell about other watchers and their clusters. Others are judged silent only while our own heartbeat
 * comes back: on a broken connection, all of them are silent.
 */
export class FleetView {
  readonly #own: string;
  readonly #silenceMs: number;
  /** Last heartbeat of each other watcher. KV expiry sends no event. */
  readonly #lastSeenMs = new Map<string, number>();
  readonly #held = new Map<string, Holding>();
  /** Since when clusters have been free, and watchers gone. */
  readonly #freeSinceMs = new Map<string, number>();
  readonly #goneSinceMs = new Map<string, number>();
  #snapshotMs = 0;
  #checkedMs = 0;
  readonly #listeners = new Map<string, Set<() => void>>();
  /** The period in which our own heartbeat has come back without a break. */
  #echo: { sinceMs: number; lastMs: number } | undefined;

  constructor(options: { own: string; silenceMs: number }) {
    this.#own = options.own;
    this.#silenceMs = options.silenceMs;
  }

  get others(): number {
    return this.#lastSeenMs.size;
  }

  /** A new snapshot of the bucket begins. */
  begin(): void {
    this.#held.clear();
    this.#freeSinceMs.clear();
    this.#goneSinceMs.clear();
    this.#echo = undefined;
  }

  /** The snapshot is complete: watchers that are missing in it count as silent. */
  settle(nowMs: number): void {
    for (const key of this.#lastSeenMs.keys()) this.#lastSeenMs.set(key, nowMs);
    this.#snapshotMs = nowMs;
    this.#freeAll();
  }

  /** Records a heartbeat. */
  heartbeat(key: string, nowMs: number): void {
    if (key !== this.#own) {
      this.#seen(key, nowMs);
      return;
    }
    const { sinceMs, lastMs } = this.#echo ?? { sinceMs: nowMs, lastMs: nowMs };
    this.#echo = { sinceMs: nowMs - lastMs > this.#silenceMs ? nowMs : sinceMs, lastMs: nowMs };
  }

  holds(key: string, holding: Holding): void {
    this.#held.set(key, holding);
    this.#freeSinceMs.delete(key);
    if (holding.watcher !== this.#own) this.#seen(holding.watcher, holding.lastSeenMs);
  }

  /** A key was deleted: a cluster was given back, or a watcher is stopping. */
  deleted(key: string, nowMs: number): void {
    if (!key.startsWith(WATCHERS_PREFIX)) {
      this.#held.delete(key);
      this.#freeSinceMs.set(key, nowMs);
      this.#free(key);
    } else if (this.#markGone(key, nowMs)) this.#freeAll();
  }

  /** Finds watchers without heartbeats and expired keys. `silentMs`: as for `freeSince`. */
  checkExpiry(nowMs: number, silentMs: number): void {
    const checkedMs = this.#checkedMs;
    this.#checkedMs = nowMs;
    const echo = this.#echo;
    if (echo === undefined || nowMs - echo.lastMs > this.#silenceMs) return;
    let found = false;
    for (const [key, lastSeenMs] of this.#lastSeenMs) {
      if (nowMs - Math.max(lastSeenMs, echo.sinceMs) > this.#silenceMs) found = this.#markGone(key, nowMs) || found;
    }
    if (found) this.#freeAll();
    for (const key of this.#listeners.keys()) {
      const lastSeenMs = this.#held.get(key)?.lastSeenMs;
      if (lastSeenMs === undefined) continue;
      const runsOutMs = Math.max(lastSeenMs, echo.sinceMs) + silentMs;
      if (runsOutMs < nowMs && runsOutMs >= checkedMs) this.#free(key);
    }
  }

  /** Since when the cluster may be free; undefined while it is owned. */
  freeSince(key: string, { nowMs, silentMs }: { nowMs: number; silentMs: number }): number | undefined {
    const held = this.#held.get(key);
    if (held === undefined) return this.#freeSinceMs.get(key) ?? this.#snapshotMs;
    if (this.#isGone(held.watcher)) return this.#goneSinceMs.get(held.watcher) ?? this.#snapshotMs;
    const runsOutMs = held.lastSeenMs + silentMs;
    return nowMs > runsOutMs ? runsOutMs : undefined;
  }

  /** How many other watchers precede this one for a free cluster. All that know the same watchers agree. */
  rank(key: string): number {
    return rankOf(key, this.#own, this.#lastSeenMs.keys());
  }

  abandoned(key: string): Holding | undefined {
    const held = this.#held.get(key);
    return held !== undefined && this.#isGone(held.watcher) ? held : undefined;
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

  #markGone(watcher: string, nowMs: number): boolean {
    this.#goneSinceMs.set(watcher, nowMs);
    return this.#lastSeenMs.delete(watcher);
  }

  /** A key left by an earlier process of this watcher has no live owner either. */
  #isGone(watcher: string): boolean {
    return !this.#lastSeenMs.has(watcher);
  }

  #free(key: string): void {
    for (const listener of this.#listeners.get(key) ?? []) listener();
  }

  #freeAll(): void {
    for (const key of this.#listeners.keys()) {
      if (!this.#held.has(key) || this.abandoned(key) !== undefined) this.#free(key);
    }
  }
}
