import type { ByteSlice, Revision } from '@etcd-ops/core';

/** Receives whole revisions. Rows of an incomplete revision may still be withdrawn by `abandon`. */
export interface RevisionTarget {
  row(main: Revision, sub: number, tombstone: boolean, value: ByteSlice): void;
  completed(main: Revision): void;
  abandon(): void;
}

/** A revision arrived that is not the next one. */
export interface RevisionHole {
  expected: Revision;
  found: Revision;
}

/**
 * Assembles revisions from watch events. It numbers the rows of each (the sub is the ordinal of the event in its revision, counted over
 * puts and deletes, across fragments), passes on only whole revisions, and requires contiguous main revisions. A revision is complete when
 * a later one begins, or when a response ends that will not be continued (`fragment` unset).
 */
export class RevisionAssembler {
  readonly #target: RevisionTarget;
  #last: Revision;
  #open = 0;
  #sub = 0;
  #hole: RevisionHole | undefined;
  /** Number of events at or below the last complete revision, which some versions repeat: they are skipped. */
  droppedCount = 0;

  /** `after` is the last revision that was already captured. */
  constructor(after: Revision, target: RevisionTarget) {
    this.#last = after;
    this.#target = target;
  }

  get lastCompleted(): Revision {
    return this.#last;
  }

  /** Returns the revisions that the watch has skipped, if any. No event is accepted after that. */
  get hole(): RevisionHole | undefined {
    return this.#hole;
  }

  row(main: Revision, tombstone: boolean, value: ByteSlice): void {
    if (main !== this.#open && !this.#begin(main)) return;
    this.#target.row(main, this.#sub++, tombstone, value);
  }

  /** Marks the end of a watch response. */
  endBatch(complete: boolean): void {
    if (complete) this.#complete();
  }

  /** Withdraws the rows of an incomplete revision when the watch ends. */
  cut(): void {
    if (this.#open !== 0) this.#target.abandon();
    this.#open = 0;
  }

  #begin(main: Revision): boolean {
    if (this.#hole !== undefined) return false;
    // A repeated older event does not complete the open revision: only a later one does.
    if (main <= this.#last || main < this.#open) {
      this.droppedCount++;
      return false;
    }
    this.#complete();
    if (main !== this.#last + 1) {
      this.#hole = { expected: this.#last + 1, found: main };
      return false;
    }
    this.#open = main;
    this.#sub = 0;
    return true;
  }

  #complete(): void {
    if (this.#open === 0) return;
    this.#last = this.#open;
    this.#open = 0;
    this.#target.completed(this.#last);
  }
}
