import { dirname } from 'node:path';
import type { RestorePlan, Salvage } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';
import { isWritable } from '../start-files/require-creatable.ts';
import {
  isNewerThanBackups,
  type DirectoryState,
  type DirectoryStates,
  type MemberPaths,
} from '../recover/directory-states.ts';
import { describeSalvage, DIRECTORY_TEXTS } from '../recover/directory-texts.ts';
import { describeChoice } from '../recover/restore-directory.ts';

export interface SalvagedMember {
  salvage: Salvage;
  /** The data recovered from the damaged directory. It is set only if this data is to be restored instead of the backups. */
  state: DirectoryState | undefined;
  notes: LocalizedText[];
}

/**
 * Recovers as much as possible from the database and WAL of a damaged data directory. That state is chosen over the newest backup only if
 * it is newer and passes all checks. `notes` explain the choice to the user.
 */
export async function salvageMember(
  paths: MemberPaths,
  states: DirectoryStates,
  newest: RestorePlan | undefined,
): Promise<SalvagedMember> {
  const { dataDir } = paths;
  const firstAttempt = await states.salvage(paths);
  const backupsEnd = newest && { revision: newest.revision, users: newest.full.manifest };
  // If the salvaged state would win, but its database cannot be trusted, try to rebuild it from the raft log alone.
  const state =
    firstAttempt.state !== undefined && isNewerThanBackups(firstAttempt.state, backupsEnd)
      ? await states.withoutDoubtfulDatabase(firstAttempt.state)
      : firstAttempt.state;
  const salvage = state?.salvage ?? firstAttempt.salvage;
  const notes = describeSalvage(dataDir, salvage);
  if (state === undefined) {
    return { salvage, state, notes: [DIRECTORY_TEXTS.notUsed(dataDir, DIRECTORY_TEXTS.nothingProved), ...notes] };
  }
  const isNewer = isNewerThanBackups(state, backupsEnd);
  const distrustReason = isNewer ? await states.doubtAbout(state) : undefined;
  if (distrustReason !== undefined) {
    return { salvage, state: undefined, notes: [...notes, DIRECTORY_TEXTS.notUsed(dataDir, distrustReason)] };
  }
  return { salvage, state: isNewer ? state : undefined, notes: [...notes, ...describeChoice(state, backupsEnd)] };
}

/**
 * Chooses a location for temporary files: the parent of the data directory, if it is writable. The parent is on etcd's volume, whereas the
 * temporary directory of an init container is often too small for a database.
 */
export function scratchBeside(dataDir: string): string | undefined {
  return isWritable(dirname(dataDir)) ? dirname(dataDir) : undefined;
}
