import type { Revision } from '@etcd-ops/core';

/**
 * Tracks the revision up to which all leases are settled, which means that their TTLs have been fetched and published. After a crash, the
 * next watcher reads this revision from the event stream. It then fetches the TTLs of the leases that later revisions use, so no TTL is
 * lost.
 */
export class UnsettledLeases {
  /** The revision at which each lease was first seen, in ascending order. */
  readonly #firstSeen = new Map<bigint, Revision>();
  /**
   * Leases that are used by puts which were already captured, but whose TTLs must still be requested. Either a previous watcher did not
   * publish their TTLs, or the leases did not fit into the queue.
   */
  readonly #missed = new Set<bigint>();
  /** An upper limit for the result of `upTo`. It applies while missed leases are being searched for, or their TTLs are being fetched. */
  #floor: Revision | undefined;
  #isSearching = false;

  noteSeen(id: bigint, revision: Revision): void {
    if (!this.#firstSeen.has(id)) this.#firstSeen.set(id, revision);
  }

  settled(id: bigint): void {
    this.#firstSeen.delete(id);
    this.#missed.delete(id);
    this.#clearFloorIfSettled();
  }

  /** Records that puts after the revision `floor` may use leases whose TTLs were not requested. The caller must search for those leases. */
  markIncomplete(floor: Revision): void {
    this.#floor = Math.min(this.#floor ?? Infinity, floor);
    this.#isSearching = true;
  }

  /** Ends the search that `markIncomplete` began. `ids` is the complete list of leases whose TTLs were missed. */
  found(ids: Iterable<bigint>): void {
    for (const id of ids) this.#missed.add(id);
    this.#isSearching = false;
    this.#clearFloorIfSettled();
  }

  /** Returns the highest revision up to which the TTLs of all leases have been published. The result is at most `last`. */
  upTo(last: Revision): Revision {
    const [first] = this.#firstSeen.values();
    return Math.max(0, Math.min(last, this.#floor ?? Infinity, first === undefined ? Infinity : first - 1));
  }

  #clearFloorIfSettled(): void {
    if (!this.#isSearching && this.#missed.size === 0) this.#floor = undefined;
  }
}
