import { monotonicMs, type Clock } from '@etcd-ops/core';

/** The maximum number of concurrent transactions while no other client writes to the target. */
const AT_ONCE_MAX = 4;
/** How long the copy stays throttled after another client has written to the target. */
const SHARED_MS = 5_000;
/**
 * The maximum pause between transactions. The pause depends on etcd's response time. Response times above this limit are mostly network
 * latency, during which etcd is idle anyway.
 */
const PAUSE_MS_MAX = 20;

/**
 * Throttles a mirror's copy while other clients write to the target. etcd applies transactions one at a time, so the writes of those
 * clients would otherwise wait behind the copy. Another client is detected when the target's revision grows by more than the mirror's own
 * transactions explain.
 */
export class CopyPace {
  readonly #clock: Pick<Clock, 'now'>;
  /** The revision that the target should have after all transactions sent so far, provided that no other client has written. */
  #expected: number;
  #sharedUntilMs = -Infinity;

  /** @param revision The revision of the target when the copy begins. */
  constructor(revision: number, clock: Pick<Clock, 'now'>) {
    this.#expected = revision;
    this.#clock = clock;
  }

  get atOnce(): number {
    return this.#isShared ? 1 : AT_ONCE_MAX;
  }

  /** Counts a transaction of the copy before it is sent. */
  sending(): void {
    this.#expected++;
  }

  /** Records the response to a transaction. Returns the pause before the next transaction. */
  answered(revision: number, tookMs: number): number {
    if (revision > this.#expected) {
      this.#expected = revision;
      this.#sharedUntilMs = monotonicMs(this.#clock) + SHARED_MS;
    }
    return this.#isShared ? Math.min(tookMs, PAUSE_MS_MAX) : 0;
  }

  get #isShared(): boolean {
    return monotonicMs(this.#clock) < this.#sharedUntilMs;
  }
}
