import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { Inventory } from '../inventory.ts';
import { readInventory } from '../read-inventory.ts';
import { ListingCache } from './listing-cache.ts';

/**
 * How long a listing of the backups may be reused. A limit is needed because a user may wait indefinitely before confirming an operation.
 */
const REUSED_MS_MAX = 60_000;

/**
 * Returns a function that reads the inventory, for requests that need it several times. The first call lists the whole repository. Later
 * calls return the previous result, unless `isFresh` is set. With `isFresh`, they list the key ranges in which new objects can appear.
 */
export function followInventory(
  store: ObjectStore,
  cluster: string,
  signal?: AbortSignal,
): (isFresh: boolean) => Promise<Inventory> {
  const cache = new ListingCache(store, cluster);
  let last: { atMs: number; inventory: Inventory } | undefined;
  return async (isFresh) => {
    const atMs = performance.now();
    if (last === undefined || isFresh || atMs - last.atMs > REUSED_MS_MAX) {
      last = { atMs, inventory: await readInventory(await cache.view({ others: 0 }, signal), cluster, { signal }) };
    }
    return last.inventory;
  };
}
