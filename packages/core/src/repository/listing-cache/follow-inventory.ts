import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { Inventory } from '../inventory.ts';
import { readInventory } from '../read-inventory.ts';
import { ListingCache } from './listing-cache.ts';

/** An older inventory is never reused, because a user may take any time to confirm a plan. */
const REUSED_MS_MAX = 60_000;

/**
 * Returns a reader for one request that needs the inventory several times. The first call lists the repository. A later call with `isFresh`
 * lists only where objects are added, and one without it returns the last result.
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
