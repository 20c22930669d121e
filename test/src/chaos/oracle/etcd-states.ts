import { createHash } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import type { Keys, StoredKey } from '../../fixture/index.ts';

const POLL_MS = 500;
/** After a larger jump, such as a bump, only this many revisions are read. */
const REVISIONS_MAX = 500;
const CATCH_UP_MS_MAX = 180_000;

/** Records each state of an etcd through etcd's API, and when the state ended. The record survives a revert or a compaction of etcd. */
export class EtcdStates implements Disposable {
  readonly #keys: Keys;
  readonly #currentUntilMs = new Map<string, number>();
  readonly #stop = new AbortController();
  /** When the last complete reading began. */
  #readMs = 0;
  #last: { revision: number; digest: string } | undefined;

  private constructor(keys: Keys) {
    this.#keys = keys;
  }

  static async follow(keys: Keys): Promise<EtcdStates> {
    const states = new EtcdStates(keys);
    await states.#readNewStates();
    void states.#poll();
    return states;
  }

  /** Waits until the states up to a time are recorded. A slow etcd answers a read for each revision later than it feeds a watch. */
  async catchUp(untilMs: number): Promise<void> {
    const endMs = untilMs + CATCH_UP_MS_MAX;
    while (this.#readMs < untilMs && Date.now() < endMs) {
      await delay(POLL_MS);
    }
  }

  /** Returns a time shortly after etcd left this state, Infinity for the present one, and undefined for one that it never had. */
  currentUntilMs(state: readonly StoredKey[]): number | undefined {
    return this.#currentUntilMs.get(digestState(state));
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  async #poll(): Promise<void> {
    while (await delay(POLL_MS, true, { signal: this.#stop.signal }).catch(() => false)) {
      // The drills stop etcd, and the next poll continues where this one has failed.
      await this.#readNewStates().catch(() => undefined);
    }
  }

  async #readNewStates(): Promise<void> {
    const beganMs = Date.now();
    const head = await this.#keys.revision();
    const seenMs = Date.now();
    const known = this.#last?.revision ?? 0;
    const first = head < known ? head : Math.max(known + 1, head - REVISIONS_MAX);
    const found: { revision: number; digest: string }[] = [];
    // The newest comes first, so that the compacted revisions below a bump take one request.
    for (let revision = head; revision >= first; revision--) {
      const state = await this.#keys.list('', { revision }).catch((error: unknown) => {
        if (String(error).includes('compacted')) return undefined;
        throw error;
      });
      if (state === undefined) break;
      found.unshift({ revision, digest: digestState(state) });
    }
    for (const next of found) {
      if (this.#last !== undefined) this.#currentUntilMs.set(this.#last.digest, seenMs);
      this.#last = next;
      this.#currentUntilMs.set(this.#last.digest, Infinity);
    }
    this.#readMs = beganMs;
  }
}

function digestState(state: readonly StoredKey[]): string {
  return createHash('sha256').update(JSON.stringify(state)).digest('hex');
}
