import type { SourceRevision } from './source-revision.ts';

/** How often a progress notification is requested from the watch. */
export const PROGRESS_MS = 1_000;
/**
 * A key range counts as unchanged after this many progress notifications have arrived without an event between them. The mirror may then
 * advance its checkpoint to the revision of the earliest of these notifications.
 */
const CONFIRMING_ANSWERS = 5;

/**
 * Uses watch progress notifications to find the revision up to which a key range is unchanged, so that an idle mirror can advance its
 * checkpoint. A single notification is not enough, because before etcd 3.4.25 and 3.5.8 a notification can arrive ahead of earlier events.
 */
export class QuietRange {
  /** The progress notifications that have arrived since the last event. */
  #answers: SourceRevision[] = [];
  #confirmed = 0;

  /** Whether no event seems to be in flight, because two progress notifications arrived without an event between them. */
  get isQuiet(): boolean {
    return this.#answers.length > 1;
  }

  /** Records an event. Returns false if the range was already reported as unchanged up to the event's revision. */
  event(revision: number): boolean {
    if (this.#answers.length > 0) this.#answers = [];
    return revision > this.#confirmed;
  }

  /**
   * Records a progress notification. Once the key range is known to be unchanged up to some revision, the method returns that revision as a
   * `SourceRevision` with an empty list of changes.
   */
  answer(head: number, nowMs: number): SourceRevision | undefined {
    // Treat notifications that arrive together as one, because they have only queued up while the watch was paused.
    if (Math.abs(nowMs - (this.#answers.at(-1)?.observedMs ?? -Infinity)) < PROGRESS_MS / 2) return undefined;
    this.#answers.push({ revision: head, changes: [], observedMs: nowMs });
    if (this.#answers.length < CONFIRMING_ANSWERS) return undefined;
    const oldest = this.#answers.shift()!;
    this.#confirmed = oldest.revision;
    return oldest;
  }
}
