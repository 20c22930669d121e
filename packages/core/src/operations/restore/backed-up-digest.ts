import { isEtcdOpsError } from '../../base/errors.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { RevisionDigest, type RowBlock } from '../../formats/rows/row-block.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import { openStoredDelta } from '../../repository/delta-source.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { planRestore, type RestorePlan } from '../../repository/planning/plan-restore.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { rowsOfFulls } from './rows-of-full.ts';

export interface BackedUpDigestOptions {
  revision: Revision;
  timeline: number;
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * Computes the digest of one revision's rows from the backups (see `RevisionDigest`). It reads one delta or one full snapshot. Returns
 * undefined if the backups do not have all rows of that revision, because it is before the first full snapshot, in a gap, or compacted.
 * @throws EtcdOpsError STORE_FAILED, IDENTITY_MISSING, CANCELLED, and errors for damage to the object that has the revision.
 */
export async function backedUpDigest(
  store: ObjectStore,
  inventory: Inventory,
  { revision, timeline, identities, signal }: BackedUpDigestOptions,
): Promise<string | undefined> {
  let plan: RestorePlan;
  try {
    plan = planRestore(inventory, { kind: 'revision', revision, timeline });
  } catch (error) {
    if (isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE')) return undefined;
    throw error;
  }
  const delta = plan.deltas.at(-1);
  if (delta === undefined && plan.full.manifest.compactRevision >= revision) return undefined;
  const digest = new RevisionDigest();
  const add = (block: RowBlock): void => {
    for (let row = block.firstRowAbove(revision - 1); row < block.firstRowAbove(revision); row++) {
      digest.update(block.key(row), block.value(row));
    }
  };
  if (delta === undefined) {
    for await (const rows of rowsOfFulls(store, [plan.full], { identities, signal })) {
      for (const block of rows) add(block);
    }
  } else {
    const reader = await openStoredDelta(store, delta, { identities, signal });
    for await (const block of reader.rowBlocks({ fromRevision: revision, toRevision: revision, signal })) add(block);
  }
  return digest.rowCount === 0 ? undefined : digest.hex();
}
