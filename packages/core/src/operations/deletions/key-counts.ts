import { KeyHash, KeyTable } from '../../formats/mvcc/key-table.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import type { HistoryRow } from './deletion-types.ts';

/** Counts existing keys, revision by revision. Memory: 30 bytes for each key, and 16 for each row that changes their number. */
export class KeyCounts {
  readonly #states = new KeyTable();
  readonly #hash = new KeyHash();
  readonly #revisions: Revision[] = [];
  readonly #counts: number[] = [];

  /** Revisions must ascend. */
  add({ key, revision, isTombstone }: HistoryRow): void {
    this.#hash.update(Buffer.from(key, 'latin1'), 0, key.length);
    const slot = this.#states.find(this.#hash);
    const existed = slot !== -1 && this.#states.value(slot) === 1;
    if (slot === -1) this.#states.insert(this.#hash, isTombstone ? 0 : 1);
    else this.#states.set(slot, isTombstone ? 0 : 1);
    if (existed !== isTombstone) return;
    this.#revisions.push(revision);
    this.#counts.push((this.#counts.at(-1) ?? 0) + (isTombstone ? -1 : 1));
  }

  at(revision: Revision): number {
    return this.#counts[this.#revisions.findLastIndex((one) => one <= revision)] ?? 0;
  }
}
