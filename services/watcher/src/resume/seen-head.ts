import { monotonicMs, storingMs, type Clock, type SeenRevision, type WriterRecord } from '@etcd-ops/core';

type Sample = { seen: SeenRevision; monotonicMs: number };
type HeadFields = Pick<WriterRecord, 'headRevision' | 'silentMs' | 'due'>;

/** Tracks etcd's newest revision, which the daemon saves in the store. A restore compares this revision with the end of the backups. */
export class SeenHead {
  readonly #clock: Clock;
  readonly #uploadDelayMs: number;
  #last: Sample | undefined;
  /** The observed revision that becomes `#due` next, once enough time has passed that it should have been uploaded. */
  #aging: Sample | undefined;
  /** The newest revision that should have been uploaded by now. */
  #due: SeenRevision | undefined;
  /** The values that an earlier process recorded. They are used until this process has compared etcd with the backups. */
  #inherited: { timeline: number; seen: SeenRevision; isOwn: boolean } | undefined;
  #hasCompared = false;

  constructor(clock: Clock, deltaPeriodMs: number) {
    this.#clock = clock;
    this.#uploadDelayMs = storingMs(deltaPeriodMs);
  }

  /** The last revision that etcd reported to this process. */
  get last(): SeenRevision | undefined {
    return this.#last?.seen;
  }

  /** Records etcd's current revision. If the aging sample is old enough, it becomes due, and this one starts to age. */
  note(revision: number): void {
    const nowMs = monotonicMs(this.#clock);
    this.#last = { seen: { revision, at: new Date(this.#clock.now()).toISOString() }, monotonicMs: nowMs };
    if (this.#aging !== undefined && nowMs - this.#aging.monotonicMs < this.#uploadDelayMs) return;
    this.#due = withHigherRevision(this.#due, this.#aging?.seen);
    this.#aging = this.#last;
  }

  /** Marks the newest observed revision as due at once, and returns it, because a stalled capture will not upload it. */
  noteStalled(): SeenRevision | undefined {
    return (this.#due = withHigherRevision(this.#due, this.last));
  }

  /** Forgets the revisions that the cluster no longer has, as after a restore. */
  noteCompared({ isNewTimeline }: { isNewTimeline: boolean }): void {
    const due = withHigherRevision(this.#due, this.#inherited?.seen);
    this.#due = isNewTimeline || (due?.revision ?? 0) > (this.last?.revision ?? 0) ? undefined : due;
    this.#aging = this.#last;
    this.#inherited = undefined;
    this.#hasCompared = true;
  }

  /**
   * Adopts the revisions from the record that an earlier daemon process left in the store.
   * @param isOwn False if this host may be a clone of the host that wrote the record. That matters because fencing treats a `headRevision`
   * in the record as evidence that this host has written to the repository.
   */
  inherit({ timeline, headRevision: revision, seenAt: at, due }: WriterRecord, isOwn: boolean): void {
    const seen = withHigherRevision(revision === undefined ? undefined : { revision, at }, due);
    if (seen !== undefined && !this.#hasCompared) this.#inherited = { timeline, seen, isOwn };
  }

  /** Returns the revision fields for the writer record in the store, for the given timeline. `seenAtMs` is 0 if no revision is known. */
  fields(timeline: number): HeadFields & { seenAtMs: number } {
    const inherited = this.#inherited?.timeline === timeline ? this.#inherited : undefined;
    const seen = this.last ?? (inherited?.isOwn === true ? inherited.seen : undefined);
    const due = withHigherRevision(this.#due, inherited?.seen);
    return {
      seenAtMs: seen === undefined ? 0 : Date.parse(seen.at),
      ...(seen && { headRevision: seen.revision }),
      ...(this.#last && { silentMs: Math.max(0, Math.round(monotonicMs(this.#clock) - this.#last.monotonicMs)) }),
      ...(due && { due }),
    };
  }
}

function withHigherRevision(left: SeenRevision | undefined, right: SeenRevision | undefined): SeenRevision | undefined {
  return (right?.revision ?? -1) > (left?.revision ?? -1) ? right : left;
}
