import {
  digestFits,
  RevisionDigest,
  TOMBSTONE_KEY_BYTES,
  writeRevisionKey,
  type ByteSlice,
  type Revision,
} from '@etcd-ops/core';

/** The rows of one revision as a watch delivered them. */
export interface RevisionMark {
  /** RevisionDigest of the rows, lower-case hex. */
  digest: string;
  rowCount: number;
}

/**
 * Result of comparing the first rows of a watch from the anchor.
 * - `same`, `other`: the rows of the anchor arrived completely, and are (not) the recorded ones
 * - `missing`: a later revision came first, although rows are recorded for the anchor
 * - `uncompared`: there was no record to compare with
 */
export type OverlapOutcome = 'same' | 'other' | 'missing' | 'uncompared';

/**
 * Detects that a cluster was restored without our knowledge. A restore with the same token keeps the cluster and member ids, so a
 * watch from the next revision would append the fork to the old history without an error. Each watch therefore starts at the last
 * captured revision, the anchor. Its rows are compared with the recorded digest, and are not published again.
 */
export class OverlapCheck {
  readonly anchor: Revision;
  readonly #recorded: string | null;
  readonly #digest = new RevisionDigest();
  readonly #key = Buffer.alloc(TOMBSTONE_KEY_BYTES);
  readonly #settled = Promise.withResolvers<OverlapOutcome>();
  #outcome: OverlapOutcome | undefined;
  #seen: RevisionMark | null = null;

  /** `recorded` is the plain or sealed RevisionDigest of the anchor, or null if there is none. */
  constructor(anchor: Revision, recorded: string | null) {
    this.anchor = anchor;
    this.#recorded = recorded;
  }

  /** Resolves when the rows of the anchor are complete, or a later revision came first. It may never resolve. */
  get settled(): Promise<OverlapOutcome> {
    return this.#settled.promise;
  }

  get outcome(): OverlapOutcome | undefined {
    return this.#outcome;
  }

  /** The rows of the anchor as this watch delivered them; null when it delivered none. */
  get seen(): RevisionMark | null {
    return this.#seen;
  }

  /** Consumes a row at or before the anchor; returns false when the row is new. */
  takes(main: Revision, tombstone: boolean, value: ByteSlice): boolean {
    if (this.#outcome !== undefined) return false;
    if (main > this.anchor) {
      this.#settle();
      return false;
    }
    if (main === this.anchor) {
      const keyBytes = writeRevisionKey(this.#key, 0, main, this.#digest.rowCount, tombstone);
      this.#digest.update(this.#key.subarray(0, keyBytes), value.view());
    }
    return true;
  }

  /** Marks the end of a watch response. `complete` tells whether its last revision is complete. */
  endBatch(complete: boolean): void {
    if (this.#outcome === undefined && complete && this.#digest.rowCount > 0) this.#settle();
  }

  #settle(): void {
    const rowCount = this.#digest.rowCount;
    if (rowCount > 0) this.#seen = { digest: this.#digest.hex(), rowCount };
    this.#outcome = compare(this.#recorded, this.#seen);
    this.#settled.resolve(this.#outcome);
  }
}

function compare(recorded: string | null, seen: RevisionMark | null): OverlapOutcome {
  if (recorded === null) return 'uncompared';
  if (seen === null) return 'missing';
  return digestFits(recorded, seen.digest) ? 'same' : 'other';
}
