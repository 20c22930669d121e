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
  const { store, cluster, timeline: listed, signal } = options;
  const fresh = await readInventory(store, cluster, { signal });
  const isListed = fresh.timelines.some(({ fulls, deltas }) => [...fulls, ...deltas].some(hasKey(error.objectKey)));
  if (isListed) return false;
  const relisted = fresh.timelines.find(({ timeline }) => timeline === listed.timeline);
  const oldest = relisted?.fulls.reduce((least, { revision }) => Math.min(least, revision), Infinity) ?? Infinity;
  // This timeline has no full snapshots left. If a later timeline exists, the backups have simply expired. If it is still the active
  // timeline, the backups are lost.
  if (relisted === undefined || oldest === Infinity) {
    return fresh.timelines.some(({ timeline, fulls }) => timeline > listed.timeline && fulls.length > 0);
  }
  const stillRestorable = restorableRanges(withOnlyTimeline(fresh, relisted));
  return restorableRanges(withOnlyTimeline(fresh, listed)).every(({ from, to }) => {
    return to < oldest || stillRestorable.some((range) => range.from <= Math.max(from, oldest) && range.to >= to);
  });
}

function hasKey(wanted: string): (object: { key: string }) => boolean {
  return ({ key }) => key === wanted;
}

function withOnlyTimeline(inventory: Inventory, timeline: TimelineInventory): Inventory {
  return { ...inventory, timelines: [timeline] };
}
