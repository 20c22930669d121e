import { restorableRanges } from '../../repository/planning/coverage.ts';
import type { Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { DamagedObjectError } from '../../base/damaged-object.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';

/**
 * Returns whether an object that `verify` could not find was deleted by concurrent garbage collection, rather than lost. To find out, the
 * repository is listed again. The deletion is harmless if it made no revision unrestorable. Revisions before the oldest remaining full
 * snapshot are ignored.
 */
export async function wasRemovedMeanwhile(
  error: unknown,
  options: { store: ObjectStore; cluster: string; timeline: TimelineInventory; signal?: AbortSignal | undefined },
): Promise<boolean> {
  if (!(error instanceof DamagedObjectError) || error.code !== 'STORE_NOT_FOUND') return false;
  const { store, cluster, timeline: earlier, signal } = options;
  const fresh = await readInventory(store, cluster, { signal });
  const isListed = fresh.timelines.some(({ fulls, deltas }) => [...fulls, ...deltas].some(hasKey(error.objectKey)));
  // An object that is still listed was not deleted.
  if (isListed) return false;
  const relisted = fresh.timelines.find(({ timeline }) => timeline === earlier.timeline);
  const oldestFullRevision =
    relisted?.fulls.reduce((least, { revision }) => Math.min(least, revision), Infinity) ?? Infinity;
  // This timeline has no full snapshots left. If a later timeline exists, the backups have simply expired. If it is still the active
  // timeline, the backups are lost.
  if (relisted === undefined || oldestFullRevision === Infinity) {
    return fresh.timelines.some(({ timeline, fulls }) => timeline > earlier.timeline && fulls.length > 0);
  }
  const stillRestorable = restorableRanges(withOnlyTimeline(fresh, relisted));
  // Everything that was restorable before must still be restorable, from the oldest remaining full snapshot on.
  return restorableRanges(withOnlyTimeline(fresh, earlier)).every(({ from, to }) => {
    return (
      to < oldestFullRevision ||
      stillRestorable.some((range) => range.from <= Math.max(from, oldestFullRevision) && range.to >= to)
    );
  });
}

function hasKey(wanted: string): (object: { key: string }) => boolean {
  return ({ key }) => key === wanted;
}

function withOnlyTimeline(inventory: Inventory, timeline: TimelineInventory): Inventory {
  return { ...inventory, timelines: [timeline] };
}
