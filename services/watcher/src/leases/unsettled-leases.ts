import type { Revision } from '@etcd-ops/core';

/**
 * Tracks the revision up to which all leases named by rows were asked about and the answers passed on. The next watcher reads it beside the
 * rows and asks again about later ones; otherwise an answer that was lost with its watcher would be missing for ever.
 */
export class UnsettledLeases {
  /** The revision at which each lease was first seen, in ascending order. */
  readonly #firstSeen = new Map<bigint, Revision>();
  /** The leases of earlier rows, which a previous watcher left or for which the queue had no room. */
  readonly #older = new Set<bigint>();
  #floor: Revision | undefined;
  #isSearching = false;

  noteSeen(id: bigint, revision: Revision): void {
    if (!this.#firstSeen.has(id)) this.#firstSeen.set(id, revision);
  }

  settled(id: bigint): void {
    this.#firstSeen.delete(id);
    this.#older.delete(id);
    this.#release();
  }

  /** Rows above `floor` may name leases that were not asked about: they have to be found. */
  markIncomplete(floor: Revision): void {
    this.#floor = Math.min(this.#floor ?? Infinity, floor);
    this.#isSearching = true;
  }

  /** Ends the search that `markIncomplete` began, with the complete list of missed leases. */
  found(ids: Iterable<bigint>): void {
    for (const id of ids) this.#older.add(id);
    this.#isSearching = false;
    this.#release();
  }

  upTo(last: Revision): Revision {
    const [first] = this.#firstSeen.values();
    return Math.max(0, Math.min(last, this.#floor ?? Infinity, first === undefined ? Infinity : first - 1));
  }

  #release(): void {
    if (!this.#isSearching && this.#older.size === 0) this.#floor = undefined;
  }
}
