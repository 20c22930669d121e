import {
  EtcdOpsError,
  type Inventory,
  isEtcdOpsError,
  restorableRanges,
  type UnstoredChanges,
  Warning,
} from '@etcd-ops/core';
import { warningTexts } from '@etcd-ops/texts';
import type { WantedMoment } from '../restore/restore-request.ts';

/**
 * Says what the listed backups lack after a flush has failed. They lack nothing if the delta has arrived since, if a full snapshot has
 * the changes, or if only TTLs of leases were waiting.
 */
export function unstoredWarnings(
  inventory: Inventory,
  unstored: UnstoredChanges | undefined,
): Warning<'changesNotStored' | 'writerUnreachable'>[] {
  const end = unstored && restorableRanges(inventory).at(-1);
  if (unstored === undefined || end === undefined) return [];
  const { timeline, to: revision } = end;
  const { captured, unreachable: place, reason } = unstored;
  if (place !== undefined) {
    return [new Warning('writerUnreachable', { cluster: inventory.cluster, place, reason, timeline, revision })];
  }
  if (captured !== undefined && (captured.timeline - timeline || captured.revision - revision) <= 0) return [];
  return [new Warning('changesNotStored', { ...unstored, timeline, revision })];
}

/** Gives the refusal of a moment beyond the backups the remedy that gets the missing changes. */
export function explainByUnstored(error: unknown, [warning]: readonly Warning[]): unknown {
  if (warning === undefined || !isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE')) return error;
  const { code, message, facts } = error;
  return EtcdOpsError.relayed(code, { message, facts, remedy: (say) => warningTexts(warning, say) });
}

type State = { timeline: number; revision: number };

/** Whether changes after the `end` of the backups could have led to another state than the one that was `found`. */
export function dependsOnLater({ kind }: WantedMoment, found: State, end: State): boolean {
  if (kind === 'revision' || kind === 'snapshot') return false;
  return kind.startsWith('before-delete') || (found.timeline === end.timeline && found.revision === end.revision);
}
