/** The maximum number of remembered revisions. At the limit, later revisions are merged into the newest entry. */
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
  /** The revisions that etcd has reported and that are not captured yet, oldest first. */
  #uncapturedHeads: { revision: number; seenMs: number }[] = [];
  #captured: { timeline: number; revision: number } | undefined;
  #headRevision = 0;

  /** If a new timeline has begun, the remembered revisions are discarded, because they belong to the old one. */
  noteCaptured(timeline: number, revision: number): void {
    if (this.#captured !== undefined && this.#captured.timeline !== timeline) {
      this.#uncapturedHeads = [];
      this.#headRevision = 0;
    }
    this.#captured = { timeline, revision };
    this.#headRevision = Math.max(this.#headRevision, revision);
    this.#uncapturedHeads = this.#uncapturedHeads.filter((head) => head.revision > revision);
  }

  /** Records etcd's current revision, if it is new. */
  noteHead(revision: number, nowMs: number): void {
    if (revision <= Math.max(this.#headRevision, this.#captured?.revision ?? 0)) return;
    this.#headRevision = revision;
    if (this.#uncapturedHeads.length === HEADS_MAX) this.#uncapturedHeads[HEADS_MAX - 1]!.revision = revision;
    else this.#uncapturedHeads.push({ revision, seenMs: nowMs });
  }

  /** Returns the lag at this monotonic time, or undefined until something has been captured. */
  at(nowMs: number): ObservedLag | undefined {
    if (this.#captured === undefined) return undefined;
    const [oldest] = this.#uncapturedHeads;
    const lagMs = oldest === undefined ? 0 : Math.round(nowMs - oldest.seenMs);
    return { ...this.#captured, headRevision: this.#headRevision, lagMs };
  }
}
