import {
  digestFits,
  RevisionDigest,
  TOMBSTONE_KEY_BYTES,
  writeRevisionKey,
  type ByteSlice,
  type Revision,
} from '@etcd-ops/core';

/** A summary of the changes that a watch delivered for one revision. */
export interface RevisionMark {
  /** The RevisionDigest of the revision's changes, in lower-case hex. */
  digest: string;
  rowCount: number;
}

/**
 * The result of comparing the first events of a watch with the last captured revision, which the watch requests again:
 * - `same`: the changes of that revision match the recorded digest.
 * - `other`: the changes of that revision differ from the recorded digest.
 * - `missing`: a later revision arrived first, although changes were recorded for that revision.
 * - `uncompared`: no digest was recorded, so nothing could be compared.
 */
export type OverlapOutcome = 'same' | 'other' | 'missing' | 'uncompared';

/**
 * Detects that a cluster was restored since the last capture. A restore with the same cluster token keeps the cluster and member ids. A
 * watch from the next revision would therefore append the diverged history to the old history without any error. To prevent this, each
 * watch starts at the anchor. The rows of that revision are compared with the recorded digest, and are not published again.
 */
export class OverlapCheck {
  readonly anchor: Revision;
  readonly #recordedDigest: string | null;
  readonly #digest = new RevisionDigest();
  readonly #keyBuffer = Buffer.alloc(TOMBSTONE_KEY_BYTES);
  readonly #settled = Promise.withResolvers<OverlapOutcome>();
  #outcome: OverlapOutcome | undefined;
  #seen: RevisionMark | null = null;

  /** `recorded` is the RevisionDigest of the `anchor`, plain or sealed. It is null if no digest was recorded. */
  constructor(anchor: Revision, recorded: string | null) {
    this.anchor = anchor;
    this.#recordedDigest = recorded;
  }

  /** Resolves when all changes of the last captured revision have arrived, or when a later revision arrives first. It may never resolve. */
  get settled(): Promise<OverlapOutcome> {
    return this.#settled.promise;
  }

  get outcome(): OverlapOutcome | undefined {
    return this.#outcome;
  }

  /** The changes of the last captured revision as this watch delivered them, or null if the watch delivered no event of that revision. */
  get seen(): RevisionMark | null {
    return this.#seen;
  }

  /** Consumes a change that belongs to the anchor or an earlier revision. Returns false if the change belongs to a later revision. */
  takes(main: Revision, tombstone: boolean, value: ByteSlice): boolean {
    if (this.#outcome !== undefined) return false;
    if (main > this.anchor) {
      this.#settle();
      return false;
    }
    if (main === this.anchor) {
      // The digest covers each row's bbolt key, so rebuild that key. The number of rows so far is this row's sub-revision.
      const keyBytes = writeRevisionKey(this.#keyBuffer, 0, main, this.#digest.rowCount, tombstone);
      this.#digest.update(this.#keyBuffer.subarray(0, keyBytes), value.view());
    }
    return true;
  }

  /** Marks the end of a watch response. `complete` is true if the response's last revision is complete. */
  endBatch(complete: boolean): void {
    if (this.#outcome === undefined && complete && this.#digest.rowCount > 0) this.#settle();
  }

  #settle(): void {
    const rowCount = this.#digest.rowCount;
    if (rowCount > 0) this.#seen = { digest: this.#digest.hex(), rowCount };
    this.#outcome = compare(this.#recordedDigest, this.#seen);
    this.#settled.resolve(this.#outcome);
  }
}

function compare(recorded: string | null, seen: RevisionMark | null): OverlapOutcome {
  if (recorded === null) return 'uncompared';
  if (seen === null) return 'missing';
  return digestFits(recorded, seen.digest) ? 'same' : 'other';
}
