import { monotonicMs, type Clock } from '@etcd-ops/core';

/** Transactions in flight at a target that no other client writes to. */
const AT_ONCE_MAX = 4;
/** The target counts as shared for this long after a write of another client. */
const SHARED_MS = 5_000;
/** A longer answer is mostly time on the network, in which etcd is free anyway. */
const PAUSE_MS_MAX = 20;

/**
 * Slows a copy down while other clients write to the target: etcd applies one transaction after the other, so theirs wait behind those of
 * the copy. Their writes show as revisions that are not the mirror's own.
 */
export class CopyPace {
  readonly #clock: Pick<Clock, 'now'>;
  /** The target's revision if all own transactions so far are done, and no other client has written since the last one seen. */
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
