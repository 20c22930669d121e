import type { Inventory, MemberSettings } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { planClusterRestore, type PlannedRestore } from '../restore/plan-restore.ts';
import type { RestoreContext, WantedRestore } from '../restore/restore-request.ts';
import { planBump } from '../restore/revision-bump.ts';
import { hasNewerUsers, isNewerThanBackups, type BackupsEnd, type DirectoryState } from './directory-states.ts';
import { DIRECTORY_TEXTS } from './directory-texts.ts';

export interface DirectoryRestoreContext extends Pick<RestoreContext, 'signal' | 'onProgress'> {
  /** The inventory of the backups, which shows how large the revision bump must be. */
  inventory: Inventory | undefined;
  /** The settings of the member, such as its quota. A data directory does not record them. */
  settings?: MemberSettings | undefined;
}

/**
 * Plans a restore from the data directory of a stopped member instead of from the backups. `salvage` is set if the member's database was
 * damaged, and was rebuilt into a temporary file. The output still names the data directory, not the temporary file.
 */
export async function planDirectoryRestore(
  { dataDir, database, salvage }: DirectoryState,
  wanted: WantedRestore,
  { inventory, settings, ...context }: DirectoryRestoreContext,
): Promise<PlannedRestore> {
  const planned = await planClusterRestore(
    // A member's own database has no trailing hash, unlike a salvaged snapshot file.
    { ...wanted, skipHashCheck: salvage === undefined },
    { ...context, backups: { kind: 'file', path: database, name: salvage && dataDir, settings } },
  );
  // Skip the check for objects that are encrypted with a key that Kubernetes no longer uses. A member's own data is the cluster's newest
  // state, so no encryption key can have been removed since that data was written.
  const withBackups = { ...planned, captured: inventory };
  return { ...withBackups, ...planBump(withBackups, Date.now()), keyEvidence: { kind: 'none' } };
}

/** Returns the notes that say whether a data directory or the backups are used, with the revisions of both. */
export function describeChoice(state: DirectoryState, end: BackupsEnd | undefined): LocalizedText[] {
  const { dataDir, revision } = state;
  if (end === undefined) return [DIRECTORY_TEXTS.withoutBackups(dataDir, revision)];
  if (revision > end.revision) return [DIRECTORY_TEXTS.newerKeys(dataDir, revision, end.revision)];
  if (isNewerThanBackups(state, end)) return [DIRECTORY_TEXTS.newerUsers(dataDir, revision)];
  // The backups are ahead, so newer users in the directory are lost.
  const users = hasNewerUsers(state, end) ? [DIRECTORY_TEXTS.usersLeftBehind(dataDir)] : [];
  return [DIRECTORY_TEXTS.backupsAreNewest(dataDir, revision, end.revision), ...users];
}
