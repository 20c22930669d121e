/**
 * The maximum number of etcd revisions to remember, each with the time at which it was first seen. At the limit, later revisions are merged
 * into the newest entry.
 */
const HEADS_MAX = 128;

export interface ObservedLag {
  timeline: number;
  revision: number;
  headRevision: number;
  /** Milliseconds since the oldest uncaptured revision was first seen, or 0 if all revisions are captured. */
  lagMs: number;
}

/**
 * Measures how far capture lags behind etcd, in revisions and in time. It records each current revision that etcd reports, and when that
 * revision was first seen. A busy cluster is always a few revisions ahead, so only the age of the oldest uncaptured revision shows whether
 * capture keeps up.
 */
export class CaptureLag {
  #heads: { revision: number; seenMs: number }[] = [];
  #captured: { timeline: number; revision: number } | undefined;
  #head = 0;

  /** If a new timeline has begun, the remembered revisions are discarded, because they belong to the old one. */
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
