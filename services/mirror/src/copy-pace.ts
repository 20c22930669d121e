import { monotonicMs, type Clock } from '@etcd-ops/core';

/** Transactions in flight at a target that no other client writes to. */
const AT_ONCE_MAX = 4;
/** The target counts as shared for this long after a write of another client. */
const SHARED_MS = 5_000;
/** Maximum pause between transactions. A longer response time is mostly network latency, during which etcd is idle anyway. */
const PAUSE_MS_MAX = 20;

/**
 * Throttles a copy while other clients write to the target. etcd applies transactions one at a time, so their writes would wait behind the
 * copy. Their writes are detected as revisions that the mirror did not create.
 */
export class CopyPace {
  readonly #clock: Pick<Clock, 'now'>;
  /** The expected revision of the target once the mirror's transactions so far are done, if no other client has written. */
  #expected: number;
  #sharedUntilMs = -Infinity;

  /** @param revision of the target at the beginning of the copy. */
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

  /** Notes the answer to a transaction. Returns the pause before the next one. */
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
