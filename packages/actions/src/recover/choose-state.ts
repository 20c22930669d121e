import type { Inventory } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import type { PlannedRestore } from '../restore/plan-restore.ts';
import type { OnRestoreProgress, RestoreBackups, WantedRestore } from '../restore/restore-request.ts';
import type { BackupsContext } from './compare-with-backups.ts';
import { DirectoryStates } from './directory-states.ts';
import { newestDataDir, type DataDirSearch } from './newest-data-dir.ts';
import { planDirectoryRestore } from './restore-directory.ts';

/** The data directories and the backups. The new cluster gets the newest state among them. */
export interface StateSources extends Omit<DataDirSearch, 'states'> {
  /** The backups. Undefined if the data directories must not be compared with any backups. */
  backups: RestoreBackups | undefined;
  /** The timeline in the backups to which the directories belong. */
  timeline: number | undefined;
  /** The planned restore from the backups, if they contain a restorable state. */
  ofBackups: PlannedRestore | undefined;
  wanted: WantedRestore;
}

/**
 * Chooses the data for a cluster that is rebuilt after a lost quorum. The old members' data directories may contain writes that were never
 * backed up, so the newest usable directory is chosen if it is ahead of the backups. Otherwise this returns `ofBackups`. `notes` explain
 * the choice.
 * @param opened Receives the temporary files that the plan needs, and deletes them when it is disposed.
 * @throws EtcdOpsError the errors of `newestDataDir`.
 */
export async function chooseNewestState(
  { backups, timeline, ofBackups, wanted, ...search }: StateSources,
  opened: AsyncDisposableStack,
  context: Omit<BackupsContext, 'openBackups'> & { onRestoreProgress?: OnRestoreProgress | undefined },
): Promise<{ restore: PlannedRestore | undefined; notes: LocalizedText[] }> {
  const { signal, onRestoreProgress: onProgress } = context;
  const states = opened.use(new DirectoryStates(backups, context, timeline));
  const { found, notes } = await newestDataDir({ ...search, states }, signal);
  if (found === undefined) return { restore: ofBackups, notes };
  const settings = await ofBackups?.readSettings?.();
  const restore = await planDirectoryRestore(
    found,
    { ...wanted, to: { kind: 'latest' } },
    { inventory: inventoryOf(backups), settings, signal, onProgress },
  );
  return { restore: opened.use(restore), notes };
}

export function inventoryOf(backups: RestoreBackups | undefined): Inventory | undefined {
  if (backups === undefined || backups.kind === 'file') return undefined;
  return backups.kind === 'foreign' ? backups.repository.inventory : backups.inventory;
}
