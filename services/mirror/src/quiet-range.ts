import type { SourceRevision } from './source-revision.ts';

/** Interval of the requests for progress. */
export const PROGRESS_MS = 1_000;
/** How many progress notifications must arrive without an event before the first of them may move the checkpoint. */
const CONFIRMING_ANSWERS = 5;

/**
 * Derives from watch progress notifications the revision up to which a range is unchanged, so that an idle mirror can advance its
 * checkpoint. Before etcd 3.4.25 and 3.5.8 a notification can overtake events, so a single one proves nothing.
 */
export class QuietRange {
  /** Holds the answers that have arrived since the last event. */
  #answers: SourceRevision[] = [];
  #confirmed = 0;

  /** Whether no event seems to be in flight, because two progress notifications arrived without an event between them. */
  get isQuiet(): boolean {
    return this.#answers.length > 1;
  }

  /** Notes an event. Returns false when it contradicts a revision that was confirmed. */
  event(revision: number): boolean {
    if (this.#answers.length > 0) this.#answers = [];
    return revision > this.#confirmed;
  }

  /** Records a progress notification. Returns an empty revision once the range is known to be unchanged up to that revision. */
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
