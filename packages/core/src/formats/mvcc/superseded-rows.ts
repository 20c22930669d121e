import type { Yielder } from '../../base/yielding.ts';
import type { Bucket } from '../bolt/bucket.ts';
import { KeyHash, KeyTable } from './key-table.ts';
import { encodeRevisionKey, type Revision } from '../rows/revision.ts';
import { isTombstoneRow, rowMain } from './row-key.ts';
import { hashUserKey } from './row-value.ts';

/** A bitmap of the MVCC rows at or below the compact revision. It marks tombstones, and rows that a later write replaced or deleted. */
export class SupersededRows {
  rowCount = 0;
  #bits = new Uint8Array(1024);
  #marked = 0;

  /** `ordinal` is the row's zero-based position among all rows of the file. */
  has(ordinal: number): boolean {
    return (this.#bits[ordinal >>> 3]! & (1 << (ordinal & 7))) !== 0;
  }

  mark(ordinal: number): void {
    if (this.has(ordinal)) return;
    this.#bits[ordinal >>> 3]! |= 1 << (ordinal & 7);
    this.#marked++;
  }

  /** Adds the next row to the bitmap, and returns its zero-based position. */
  next(): number {
    if (this.rowCount >>> 3 >= this.#bits.length) {
      const larger = new Uint8Array(this.#bits.length * 2);
      larger.set(this.#bits);
      this.#bits = larger;
    }
    return this.rowCount++;
  }

  get allMarked(): boolean {
    return this.#marked === this.rowCount;
  }
}

export interface RevisionRange {
  compactRevision: Revision;
  revision: Revision;
}

/**
 * Finds the rows at or below the compact revision that etcd's HashKV skips. Normally these are the versions that are no longer current at
 * `revision`.
 *
 * There is one exception. If no key at all exists at `revision`, etcd hashes every version that it still has. In that case, this function
 * marks only the versions that compaction removes. A file with an unfinished compaction then gives the same hash as a file in which the
 * compaction has finished.
 */
export async function findSupersededRows(
  bucket: Bucket,
  range: RevisionRange,
  yielder: Yielder,
): Promise<SupersededRows> {
  const { superseded, lastIsPut } = await markSupersededRows(bucket, range, yielder);
  // Some key exists if an old row is still current, or if the very last row is a put. Only otherwise is another pass needed.
  const somethingAlive = !superseded.allMarked || lastIsPut || (await anyAliveAbove(bucket, range, yielder));
  if (somethingAlive) return superseded;
  const atCompaction = { compactRevision: range.compactRevision, revision: range.compactRevision };
  return (await markSupersededRows(bucket, atCompaction, yielder)).superseded;
}

/**
 * Marks the superseded rows in one pass over the rows up to `revision`. A table remembers each key's newest row at or below
 * `compactRevision`. When a later put or delete of that key is found, the remembered row is marked. The function needs 12 to 40 bytes for
 * each key in the table, and one bit per row.
 */
export async function markSupersededRows(
  bucket: Bucket,
  range: RevisionRange,
  yielder: Pick<Yielder, 'due' | 'turn'>,
): Promise<{ superseded: SupersededRows; lastIsPut: boolean }> {
  const superseded = new SupersededRows();
  const newestOrdinals = new KeyTable();
  const hash = new KeyHash();
  let lastIsPut = false;
  scan: for (const leaf of bucket.leaves()) {
    for (let entry = 0; entry < leaf.count; entry++) {
      const main = rowMain(leaf, entry);
      if (main > range.revision) break scan;
      lastIsPut = !isTombstoneRow(leaf, entry);
      hashUserKey(leaf, entry, hash);
      const slot = newestOrdinals.find(hash);
      if (slot !== -1) superseded.mark(newestOrdinals.value(slot));
      if (main > range.compactRevision) continue;
      const ordinal = superseded.next();
      if (slot === -1) newestOrdinals.insert(hash, ordinal);
      else newestOrdinals.set(slot, ordinal);
      // A tombstone is itself superseded.
      if (!lastIsPut) superseded.mark(ordinal);
    }
    if (yielder.due(leaf.byteLength)) await yielder.turn();
  }
  return { superseded, lastIsPut };
}

/** Returns whether a key that was first written after the compact revision still exists. It assumes that all older keys are deleted. */
async function anyAliveAbove(bucket: Bucket, range: RevisionRange, yielder: Yielder): Promise<boolean> {
  // The table maps each key to 1 while it exists, and to 0 after its deletion.
  const states = new KeyTable();
  const hash = new KeyHash();
  let aliveCount = 0;
  scan: for (const leaf of bucket.leaves({ fromKey: encodeRevisionKey(range.compactRevision + 1) })) {
    for (let entry = leaf.first; entry < leaf.count; entry++) {
      if (rowMain(leaf, entry) > range.revision) break scan;
      const state = isTombstoneRow(leaf, entry) ? 0 : 1;
      hashUserKey(leaf, entry, hash);
      const slot = states.find(hash);
      aliveCount += state - (slot === -1 ? 0 : states.value(slot));
      if (slot === -1) states.insert(hash, state);
      else states.set(slot, state);
    }
    if (yielder.due(leaf.byteLength)) await yielder.turn();
  }
  return aliveCount > 0;
}
