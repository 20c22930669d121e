/** Maximum number of heads remembered; when there are more, the newest entry also represents those after it. */
const HEADS_MAX = 128;

export interface ObservedLag {
  timeline: number;
  revision: number;
  headRevision: number;
  /** How long the oldest revision not yet captured has been known, in milliseconds; 0 when all are captured. */
  lagMs: number;
}

/**
 * Measures how far a capture is behind, and for how long: it records etcd's heads with the time each was first seen. A busy cluster is
 * always some revisions ahead of its capture; only the age of the oldest missing revision shows whether the capture keeps up.
 */
export class CaptureLag {
  #heads: { revision: number; seenMs: number }[] = [];
  #captured: { timeline: number; revision: number } | undefined;
  #head = 0;

  /** A new timeline is another history, so the heads of the old one are dropped. */
  noteCaptured(timeline: number, revision: number): void {
    if (this.#captured !== undefined && this.#captured.timeline !== timeline) {
      this.#heads = [];
      this.#head = 0;
    }
    this.#captured = { timeline, revision };
    this.#head = Math.max(this.#head, revision);
    this.#heads = this.#heads.filter((head) => head.revision > revision);
  }

  noteHead(revision: number, nowMs: number): void {
    if (revision <= Math.max(this.#head, this.#captured?.revision ?? 0)) return;
    this.#head = revision;
    if (this.#heads.length === HEADS_MAX) this.#heads[HEADS_MAX - 1]!.revision = revision;
    else this.#heads.push({ revision, seenMs: nowMs });
  }

  /** Returns the lag at this monotonic time, or undefined until something has been captured. */
  at(nowMs: number): ObservedLag | undefined {
    if (this.#captured === undefined) return undefined;
    const [oldest] = this.#heads;
    const lagMs = oldest === undefined ? 0 : Math.round(nowMs - oldest.seenMs);
    return { ...this.#captured, headRevision: this.#head, lagMs };
  }
}
