import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { Inventory } from '../inventory.ts';
import { findDivergence, type ReadOptions } from '../planning/diverged-deltas.ts';
import { findRivals } from '../planning/overlaps.ts';
import { without } from '../planning/plan-restore.ts';
import { DivergedTimeline } from './diverged-timeline.ts';
import { historiesDiffer } from './histories-differ.ts';

/**
 * Removes the histories that etcd did not continue from an inventory, for a reader that lists changes across many revisions. Nothing is
 * downloaded unless deltas overlap.
 * @param isLookup Set if the changes only serve to find the names of keys. Any one history will then do.
 * @throws EtcdOpsError PROOF_FAILED if no full snapshot shows yet which history of the timeline `wanted` continues; STORE_..., CANCELLED.
 */
export async function withContinuedHistories(
  store: ObjectStore,
  given: Inventory,
  { wanted, isLookup = false, ...options }: ReadOptions & { wanted: number; isLookup?: boolean | undefined },
): Promise<Inventory> {
  let inventory = given;
  for (const timeline of given.timelines.filter((one) => one.timeline <= wanted)) {
    if ((await findDivergence(store, findRivals(timeline.deltas), options)) === undefined) continue;
    const diverged = await DivergedTimeline.read(store, given, timeline, options);
    const open = diverged.stillOpen();
    if (open.length > 1 && timeline.timeline === wanted && !isLookup) {
      throw historiesDiffer(
        diverged,
        open.map((history) => ({ history, revision: history.lastRevision })),
      );
    }
    inventory = without(inventory, diverged.keysOutside(open[0]!));
  }
  return inventory;
}
