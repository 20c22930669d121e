import type { SourceRevision } from './source-revision.ts';

/** Interval of the requests for progress. */
export const PROGRESS_MS = 1_000;
/** Answers without an event between them after which the first one is trusted enough to move the checkpoint. */
const CONFIRMING_ANSWERS = 5;

/**
 * Tells from etcd's answers about progress up to which revision a watched range has not changed. Before etcd 3.4.25 and 3.5.8 an answer can
 * overtake events, so one alone proves nothing.
 */
export class QuietRange {
  /** Holds the answers that have arrived since the last event. */
  #answers: SourceRevision[] = [];
  #confirmed = 0;

  /** Whether nothing seems to be on its way: two answers came without an event between them. */
  get isQuiet(): boolean {
    return this.#answers.length > 1;
  }

  /** Notes an event. Returns false when it contradicts a revision that was confirmed. */
  event(revision: number): boolean {
    if (this.#answers.length > 0) this.#answers = [];
    return revision > this.#confirmed;
  }

  /** Notes an answer. Returns a revision without changes once the range is known to be unchanged up to it. */
  answer(head: number, nowMs: number): SourceRevision | undefined {
    // Answers that queued up behind a paused watch arrive together, and count as one.
    if (Math.abs(nowMs - (this.#answers.at(-1)?.observedMs ?? -Infinity)) < PROGRESS_MS / 2) return undefined;
    this.#answers.push({ revision: head, changes: [], observedMs: nowMs });
    if (this.#answers.length < CONFIRMING_ANSWERS) return undefined;
    const oldest = this.#answers.shift()!;
    this.#confirmed = oldest.revision;
    return oldest;
  }
}
