import { monotonicMs } from '@etcd-ops/core';

/** Maximum age of a cached snapshot. After this time, taking a fresh snapshot is worth the load on etcd. */
const KEPT_MS_MAX = 30 * 60_000;
/**
 * The maximum number of snapshots that are kept after a failed upload. Without a limit, a failing store that many clusters share could fill
 * a fleet's spool directory with their snapshots.
 */
const KEPT_MAX = 3;
const POLL_MS = 500;

/** Caches full snapshots whose upload has failed, so that the next attempt can reuse them. It keeps at most one snapshot per cluster. */
export class KeptFulls<Full extends AsyncDisposable & { spooledAtMs: number }> {
  readonly #kept = new Map<string, { full: Full; expiry: NodeJS.Timeout }>();
  readonly #isSpaceLow: (() => Promise<boolean>) | undefined;

  /** The snapshots are only a cache, so they are deleted when `isSpaceLow` reports low disk space. */
  constructor(isSpaceLow?: () => Promise<boolean>) {
    this.#isSpaceLow = isSpaceLow;
  }

  async keep(cluster: string, full: Full): Promise<void> {
    const replaced = this.take(cluster);
    const review = async (): Promise<void> => {
      if (monotonicMs() - full.spooledAtMs >= KEPT_MS_MAX || (await this.#isSpaceLow?.())) await this.drop(cluster);
    };
    const expiry = setInterval(() => void review().catch(() => undefined), POLL_MS).unref();
    this.#kept.set(cluster, { full, expiry });
    await replaced?.[Symbol.asyncDispose]();
    await this.trim(KEPT_MAX);
  }

  /** Removes the cluster's snapshot from the cache and returns it. The caller must dispose of it or put it back. */
  take(cluster: string): Full | undefined {
    const kept = this.#kept.get(cluster);
    clearInterval(kept?.expiry);
    this.#kept.delete(cluster);
    return kept?.full;
  }

  /** Deletes the oldest snapshots until at most `count` are left. */
  async trim(count: number): Promise<void> {
    for (const cluster of this.#kept.keys()) if (this.#kept.size > count) await this.drop(cluster);
  }

  async drop(cluster: string): Promise<void> {
    await this.take(cluster)?.[Symbol.asyncDispose]();
  }
}
