import { isEtcdOpsError, responseTimeout, type Identities, type Inventory, type ObjectStore } from '@etcd-ops/core';
import { deletionInWords } from '@etcd-ops/texts';
import { findDeletionAt, nameDeletion, revisionOfId } from '@etcd-ops/undo/deletions';
import type { AlarmPin } from './alarm-pins.ts';

/** The timeout for looking up what was deleted. It is better to show an alarm without that description than to show it late. */
const NAMING_MS_MAX = 5_000;

/**
 * Adds to each deletion alarm a description of the deleted keys, if this host can read their names. The alarm's pin is not encrypted, so it
 * contains no key names. The names come from the summaries instead.
 */
export async function nameAlarms(
  alarms: readonly AlarmPin[],
  { store, inventory, identities }: { store: ObjectStore; inventory: Inventory; identities: Identities | undefined },
): Promise<AlarmPin[]> {
  const signal = responseTimeout(NAMING_MS_MAX);
  const describeDeletion = async ({ id, pin }: AlarmPin): Promise<AlarmPin['subject']> => {
    const pinned = inventory.retention?.pins.find(({ record }) => record.id === pin)?.record;
    const timeline = inventory.timelines.find((one) => one.timeline === pinned?.timeline);
    const revision = revisionOfId(id);
    if (timeline === undefined || revision === undefined) return undefined;
    const found = await findDeletionAt(store, inventory, revision, { timeline, identities, signal });
    // `neighbours` are the deletions around that revision, and `accident` those that are undone together with it.
    const deletion = found?.neighbours.find((one) => one.id === id);
    if (found === undefined || deletion === undefined) return undefined;
    const moreDeletions = found.accident.length - 1;
    return deletionInWords({
      ...nameDeletion(deletion),
      keys: deletion.removals.length,
      ...(moreDeletions > 0 && { moreDeletions }),
    });
  };
  const named: AlarmPin[] = [];
  for (const alarm of alarms.toReversed()) {
    const subject = await describeDeletion(alarm).catch((error: unknown) => {
      if (!isEtcdOpsError(error) && !signal.aborted) throw error;
      return undefined;
    });
    named.unshift({ ...alarm, ...(subject && { subject }) });
  }
  return named;
}
