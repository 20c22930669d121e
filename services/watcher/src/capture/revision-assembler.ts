import type { ByteSlice, Revision } from '@etcd-ops/core';

/** Receives the rows of each revision. `abandon` discards the rows of a revision that was never completed. */
export interface RevisionTarget {
  row(main: Revision, sub: number, tombstone: boolean, value: ByteSlice): void;
  completed(main: Revision): void;
  abandon(): void;
}

/** Describes revisions that the watch skipped: the revision that arrived was not the expected next revision. */
export interface RevisionHole {
  expected: Revision;
  found: Revision;
}

/**
 * Groups watch events into complete revisions, and checks that no revision is skipped. Each event gets a sub-revision, which is its
 * position within the revision, counting puts and deletes across all fragments. A revision is complete when a later revision begins, or
 * when a response ends without the `fragment` flag.
 */
export class RevisionAssembler {
  readonly #target: RevisionTarget;
  #lastCompleted: Revision;
  /** The revision that is being assembled, or 0 if there is none. */
  #openRevision = 0;
  #sub = 0;
  #hole: RevisionHole | undefined;
  /** The number of skipped duplicates. Some etcd versions repeat events at or below the last complete revision. */
  droppedCount = 0;

  /** `after` is the last revision that was already captured. */
  constructor(after: Revision, target: RevisionTarget) {
    this.#lastCompleted = after;
    this.#target = target;
  }

  get lastCompleted(): Revision {
    return this.#lastCompleted;
  }

  /** Returns the revisions that the watch has skipped, if any. After a skipped revision, no further event is accepted. */
  get hole(): RevisionHole | undefined {
    return this.#hole;
  }

  row(main: Revision, tombstone: boolean, value: ByteSlice): void {
    if (main !== this.#openRevision && !this.#tryOpen(main)) return;
    this.#target.row(main, this.#sub++, tombstone, value);
  }

  /** Marks the end of a watch response. */
  endBatch(complete: boolean): void {
    if (complete) this.#complete();
  }

  /** Discards the changes of an incomplete revision when the watch ends. */
  cut(): void {
    if (this.#openRevision !== 0) this.#target.abandon();
    this.#openRevision = 0;
  }

  /** Completes the open revision, and opens `main`. Returns false if the event must be dropped, as a duplicate or after a hole. */
  #tryOpen(main: Revision): boolean {
    if (this.#hole !== undefined) return false;
    // A duplicate of an older event does not complete the revision that is being assembled. Only an event of a later revision completes it.
    if (main <= this.#lastCompleted || main < this.#openRevision) {
      this.droppedCount++;
      return false;
    }
    this.#complete();
    if (main !== this.#lastCompleted + 1) {
      this.#hole = { expected: this.#lastCompleted + 1, found: main };
      return false;
    }
    this.#openRevision = main;
    this.#sub = 0;
    return true;
  }

  #complete(): void {
    if (this.#openRevision === 0) return;
    this.#lastCompleted = this.#openRevision;
    this.#openRevision = 0;
    this.#target.completed(this.#lastCompleted);
  }
}
