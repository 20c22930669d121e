import { KeyHash, KeyTable } from '../../formats/mvcc/key-table.ts';
import type { Revision } from '../../formats/rows/revision.ts';

/** A mass delete removes most keys at once, or in revisions that are at most this far apart. */
const BURST_REVISIONS = 100;
/** Share of the keys, in tenths, that must exist at the revision before it. */
const ALMOST_ALL_TENTHS = 9;

export interface MassDelete {
  /** The last revision before the delete began. */
  revision: Revision;
  /** Number of keys at that revision, and the lowest number afterwards. */
  keysBefore: number;
  keysAfter: number;
}

/**
 * Counts the existing keys of a prefix, revision by revision, and finds the newest point at which more than half of them were lost. Memory:
 * 30 bytes per key and 16 per revision that changes their number.
 */
export class LiveKeys {
  readonly #states = new KeyTable();
  readonly #hash = new KeyHash();
  #revisions = new Float64Array(1024);
  #counts = new Float64Array(1024);
  #length = 0;
  #live = 0;

  /** Adds a row of a key of the prefix; revisions must ascend. */
  row(revision: Revision, tombstone: boolean, bytes: Uint8Array, keyStart: number, keyEnd: number): void {
    this.#hash.update(bytes, keyStart, keyEnd);
    const slot = this.#states.find(this.#hash);
    const lived = slot !== -1 && this.#states.value(slot) === 1;
    if (slot === -1) this.#states.insert(this.#hash, tombstone ? 0 : 1);
    else this.#states.set(slot, tombstone ? 0 : 1);
    if (lived !== tombstone) return;
    this.#live += tombstone ? -1 : 1;
    this.#note(revision);
  }

  get live(): number {
    return this.#live;
  }

  /**
   * Finds the newest loss of more than half of the keys, in the revisions from `from` to `to`: the counts below `from` may be incomplete.
   * `lowestLater`: the lowest number of keys after `to`, if known.
   */
  newestLoss(from: Revision, to: Revision, lowestLater = Infinity): MassDelete | undefined {
    const first = this.#stateAt(from);
    let lowest = lowestLater;
    for (let index = this.#length - 1; index >= first; index--) {
      const count = this.#counts[index]!;
      // Fewer than half of the keys at `index` were left later.
      if (lowest * 2 < count) return this.#momentBefore(index, { first, to, keysAfter: lowest });
      lowest = Math.min(lowest, count);
    }
    return undefined;
  }

  /** The lowest number of keys at any revision from `from` on. */
  lowest(from: Revision): number {
    // No keys existed before the first change.
    let lowest = this.#length === 0 || this.#revisions[0]! > from ? 0 : Infinity;
    for (let index = this.#stateAt(from); index < this.#length; index++) {
      lowest = Math.min(lowest, this.#counts[index]!);
    }
    return lowest;
  }

  /** Goes back through the loss to the last revision at which almost all keys existed, and to the start of its burst. */
  #momentBefore(crossing: number, loss: { first: number; to: Revision; keysAfter: number }): MassDelete {
    const { first, to, keysAfter } = loss;
    let peak = 0;
    // Stops where, going back, fewer than half of the peak existed: that is earlier growth.
    for (let index = crossing; index >= first && this.#counts[index]! * 2 > peak; index--) {
      peak = Math.max(peak, this.#counts[index]!);
    }
    let at = crossing;
    while (at > first && this.#counts[at]! * 10 < peak * ALMOST_ALL_TENTHS) at--;
    while (at > first && this.#isLossOfBurst(at, to)) at--;
    // The number of keys is the same at all revisions up to the next change.
    return { revision: this.#nextChange(at, to) - 1, keysBefore: this.#counts[at]!, keysAfter };
  }

  /** True when the change at `index` was also a loss, and the next change followed soon. */
  #isLossOfBurst(index: number, to: Revision): boolean {
    if (this.#counts[index - 1]! <= this.#counts[index]!) return false;
    return this.#nextChange(index, to) - this.#revisions[index]! <= BURST_REVISIONS;
  }

  #nextChange(index: number, to: Revision): Revision {
    return index + 1 < this.#length ? this.#revisions[index + 1]! : to + 1;
  }

  /** The last entry at or below a revision: the number of keys at that time. */
  #stateAt(revision: Revision): number {
    let low = 0;
    let high = this.#length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#revisions[middle]! <= revision) low = middle + 1;
      else high = middle;
    }
    return Math.max(0, low - 1);
  }

  /** One entry per revision: the number of keys after all of its rows. */
  #note(revision: Revision): void {
    if (this.#length === 0 || this.#revisions[this.#length - 1] !== revision) {
      if (this.#length === this.#revisions.length) this.#grow();
      this.#revisions[this.#length++] = revision;
    }
    this.#counts[this.#length - 1] = this.#live;
  }

  #grow(): void {
    const [revisions, counts] = [this.#revisions, this.#counts];
    this.#revisions = new Float64Array(revisions.length * 2);
    this.#counts = new Float64Array(counts.length * 2);
    this.#revisions.set(revisions);
    this.#counts.set(counts);
  }
}
