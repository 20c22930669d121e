import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { Inventory } from '../inventory.ts';
import { readInventory } from '../read-inventory.ts';
import { ListingCache } from './listing-cache.ts';

/** The maximum age of an inventory that is reused. A limit is needed because a user may take any time to confirm a plan. */
const REUSED_MS_MAX = 60_000;

/**
 * Returns a reader for a request that needs the inventory several times. The first call lists the whole repository. A later call with
 * `isFresh` lists only the ranges where new objects appear, and a call without it returns the previous result.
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
