import { restorableRanges, type Inventory } from '@etcd-ops/core';

/**
 * Returns whether the newest deltas have no full snapshot to which they can be applied. That happens if the capture begins after the
 * newest snapshot was taken, and lasts until the next snapshot is stored.
 */
export function endsInGap(inventory: Inventory): boolean {
  const newest = inventory.timelines.at(-1);
  if (newest === undefined) return false;
  const range = restorableRanges(inventory).findLast(({ timeline }) => timeline === newest.timeline);
  return newest.deltas.some(({ last }) => last > (range?.to ?? 0));
}
