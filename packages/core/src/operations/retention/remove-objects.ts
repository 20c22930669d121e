import { describeError, EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { manifestKey, parseObjectKey } from '../../repository/keys/object-key.ts';
import { hostFilesFolder, type HostFilesKeyFacts } from '../../repository/keys/host-files-key.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import type { RetentionDecision } from './retention-decision.ts';

/** After this many refused deletions in a row, the rest are not attempted, because the store would probably refuse them too. */
const REFUSED_IN_A_ROW_MAX = 5;

export interface RemoveObjectsOptions {
  signal?: AbortSignal | undefined;
  /** Called when all objects that one `RetentionDecision` covers have been deleted. */
  onRemoved?: ((decision: RetentionDecision) => void) | undefined;
}

export interface RefusedRemoval {
  decision: RetentionDecision;
  key: string;
  problem: string;
}

export interface RemovedObjects {
  removed: RetentionDecision[];
  refused: RefusedRemoval[];
  /** Removals not attempted, because the store had refused several in a row. */
  untried: RetentionDecision[];
}

/**
 * Deletes the objects that a plan removes, one at a time. After a crash, the next run makes a new plan. The order keeps the repository
 * valid at every step, so that it never shows a revision as restorable that cannot be restored.
 *
 * 1. Full snapshots, oldest first, so that the restorable range shrinks from its old end. The manifest is deleted before the data, because
 *    no restore uses a snapshot without a manifest, and the next run deletes data that a crash left behind. In the reverse order, a
 *    manifest would refer to missing data.
 * 2. The small deltas that were merged, oldest first. The last one is deleted last, because a merged delta is recognised by the presence of
 *    its last input.
 * 3. Other deltas, newest first. Most of them belong to no chain by then. If a kept snapshot still has some (`newest-chain`), its chain
 *    shrinks from the end and stays contiguous. Deleting the oldest first would create a gap, and make the later deltas unusable.
 * 4. Orphans: a snapshot without its manifest, or the reverse. The missing part may have been uploaded since the plan was made, so this is
 *    checked again before the deletion.
 *
 * If the store refuses to delete an object, that is reported, and the remaining objects are still tried.
 * @throws EtcdOpsError CANCELLED. The objects that were deleted until then stay deleted.
 */
export async function removeObjects(
  store: ObjectStore,
  decisions: readonly RetentionDecision[],
  options: RemoveObjectsOptions = {},
): Promise<RemovedObjects> {
  const result: RemovedObjects = { removed: [], refused: [], untried: [] };
  let refusedInARow = 0;
  for (const decision of decisions) {
    if (options.signal?.aborted === true) {
      throw new EtcdOpsError('CANCELLED', { message: 'Garbage collection was cancelled' });
    }
    if (refusedInARow >= REFUSED_IN_A_ROW_MAX) {
      result.untried.push(decision);
      continue;
    }
    if (decision.kind === 'orphan' && (await hasOtherHalf(store, decision.keys[0]!))) continue;
    const refused = await removeOne(store, decision);
    if (refused === undefined) {
      refusedInARow = 0;
      result.removed.push(decision);
      options.onRemoved?.(decision);
    } else {
      refusedInARow++;
      result.refused.push(refused);
    }
  }
  return result;
}

/** Deletes a decision's objects in order. Returns the first refusal, or undefined if all were deleted. */
async function removeOne(store: ObjectStore, decision: RetentionDecision): Promise<RefusedRemoval | undefined> {
  for (const key of decision.keys) {
    try {
      await store.delete([key]);
    } catch (error) {
      if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
      return { decision, key, problem: describeError(error) };
    }
  }
  return undefined;
}

/** Returns whether the part that an orphan was missing exists now. */
async function hasOtherHalf(store: ObjectStore, key: string): Promise<boolean> {
  const parsed = parseObjectKey(key);
  if (parsed?.kind === 'host-files') return await hasFull(store, parsed);
  if (parsed?.kind !== 'full' && parsed?.kind !== 'manifest') return false;
  return (await store.stat(parsed.kind === 'full' ? manifestKey(key) : parsed.fullKey)) !== undefined;
}

/** Returns whether the full snapshot of these host files exists. `etcd-ops copy` may have brought it back since the plan was made. */
async function hasFull(store: ObjectStore, facts: HostFilesKeyFacts): Promise<boolean> {
  const { folder, full } = hostFilesFolder(facts);
  // The objects of the snapshot have names that begin with `<full>.`, so they come first in this listing.
  for await (const { key } of store.list(folder, { after: folder + full })) {
    if (!key.startsWith(`${folder}${full}.`)) return false;
    if (parseObjectKey(key)?.kind === 'full') return true;
  }
  return false;
}
