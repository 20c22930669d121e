import { monotonicMs } from '@etcd-ops/core';

/** After this time a new snapshot is worth more than the read that it costs. */
const KEPT_MS_MAX = 30 * 60_000;
/** The clusters of a failing store must not fill the spool of a fleet. */
const KEPT_MAX = 3;
const POLL_MS = 500;

/** Keeps spooled fulls whose upload has failed for the next attempt, at most one of each cluster. */
export class KeptFulls<Full extends AsyncDisposable & { spooledAtMs: number }> {
  readonly #kept = new Map<string, { full: Full; expiry: NodeJS.Timeout }>();
  readonly #isRoomShort: (() => Promise<boolean>) | undefined;

  /** A kept full is only a cache, so it gives way when `isRoomShort`. */
  constructor(isRoomShort?: () => Promise<boolean>) {
    this.#isRoomShort = isRoomShort;
  }

  async keep(cluster: string, full: Full): Promise<void> {
    const replaced = this.take(cluster);
    const review = async (): Promise<void> => {
      if (monotonicMs() - full.spooledAtMs >= KEPT_MS_MAX || (await this.#isRoomShort?.())) await this.#drop(cluster);
    };
    const expiry = setInterval(() => void review().catch(() => undefined), POLL_MS).unref();
    this.#kept.set(cluster, { full, expiry });
    await replaced?.[Symbol.asyncDispose]();
    await this.trim(KEPT_MAX);
  }

  /** Hands the cluster's full over to the caller, who must dispose of it or keep it again. */
  take(cluster: string): Full | undefined {
    const kept = this.#kept.get(cluster);
    clearInterval(kept?.expiry);
    this.#kept.delete(cluster);
    return kept?.full;
  }

  /** Removes the oldest fulls until at most `count` are left. */
  async trim(count: number): Promise<void> {
    for (const cluster of this.#kept.keys()) if (this.#kept.size > count) await this.#drop(cluster);
  }

  async #drop(cluster: string): Promise<void> {
    await this.take(cluster)?.[Symbol.asyncDispose]();
  }
}
