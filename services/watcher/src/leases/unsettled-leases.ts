import type { Revision } from '@etcd-ops/core';

/**
 * Tracks the revision up to which all leases are settled, which means that their TTLs were fetched and published. The next
 * watcher reads it from the event stream and fetches the TTLs of later leases again, so that none is lost with a crashed watcher.
 */
export class UnsettledLeases {
  /** The revision at which each lease was first seen, in ascending order. */
  readonly #firstSeen = new Map<bigint, Revision>();
  /** The leases of earlier rows, which a previous watcher left or for which the queue had no room. */
  readonly #older = new Set<bigint>();
  /** Caps the result of `upTo` while the leases of earlier rows are being searched for or fetched. */
  #floor: Revision | undefined;
  #isSearching = false;

  noteSeen(id: bigint, revision: Revision): void {
    if (!this.#firstSeen.has(id)) this.#firstSeen.set(id, revision);
  }

  settled(id: bigint): void {
    this.#firstSeen.delete(id);
    this.#older.delete(id);
    this.#clearFloorIfSettled();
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
    this.#clearFloorIfSettled();
  }

  /** Returns the highest revision, at most `last`, up to which all leases are settled. */
  upTo(last: Revision): Revision {
    const [first] = this.#firstSeen.values();
    return Math.max(0, Math.min(last, this.#floor ?? Infinity, first === undefined ? Infinity : first - 1));
  }

  #clearFloorIfSettled(): void {
    if (!this.#isSearching && this.#older.size === 0) this.#floor = undefined;
  }
}
