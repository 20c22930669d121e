import { monotonicMs, type Clock } from '@etcd-ops/core';

export interface MirrorLag {
  /** The age of the newest change written to the target. It is 0 if the target has all changes, and undefined if unknown. */
  lagMs: number | undefined;
  /** The lag in revisions. It is undefined while the mirror does not follow the event stream. */
  revisions: number | undefined;
}

/**
 * How long a reported lag stays valid. `caughtUp` and `behind` are normally called about once a second. If neither is called for this long,
 * the source may have changes that the mirror has not seen.
 */
const FRESH_MS = 5_000;

/** Measures the replication lag of a mirror, in time and in revisions. */
export class LagMeter {
  readonly #clock: Pick<Clock, 'now'>;
  #reachedMs: number | undefined;
  #isCaughtUp = false;
  #revisions = 0;
  #countedMs = -Infinity;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** Records that the target has the state that the source had at `timeMs`. */
  reached(timeMs: number): void {
    this.#reachedMs = timeMs;
    this.#isCaughtUp = false;
  }

  /** Records that the target has all changes of the source. */
  caughtUp(): void {
    this.reached(this.#clock.now());
    this.#isCaughtUp = true;
    this.behind(0);
  }

  behind(revisions: number): void {
    this.#revisions = revisions;
    this.#countedMs = monotonicMs(this.#clock);
  }

  read(): MirrorLag {
    const nowMs = this.#clock.now();
    const revisions = monotonicMs(this.#clock) - this.#countedMs < FRESH_MS ? this.#revisions : undefined;
    if (this.#reachedMs === undefined) return { lagMs: undefined, revisions };
    const ageMs = Math.max(0, nowMs - this.#reachedMs);
    return { lagMs: this.#isCaughtUp && ageMs < FRESH_MS ? 0 : ageMs, revisions };
  }
}
