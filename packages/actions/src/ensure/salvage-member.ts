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
  const first = await states.salvage(paths);
  const end = newest && { revision: newest.revision, users: newest.full.manifest };
  const state =
    first.state !== undefined && isNewerThanBackups(first.state, end)
      ? await states.withoutDoubtfulDatabase(first.state)
      : first.state;
  const salvage = state?.salvage ?? first.salvage;
  const notes = describeSalvage(dataDir, salvage);
  if (state === undefined) {
    return { salvage, state, notes: [DIRECTORY_TEXTS.notUsed(dataDir, DIRECTORY_TEXTS.nothingProved), ...notes] };
  }
  const isNewer = isNewerThanBackups(state, end);
  const doubt = isNewer ? await states.doubtAbout(state) : undefined;
  if (doubt !== undefined) {
    return { salvage, state: undefined, notes: [...notes, DIRECTORY_TEXTS.notUsed(dataDir, doubt)] };
  }
  return { salvage, state: isNewer ? state : undefined, notes: [...notes, ...describeChoice(state, end)] };
}

/**
 * Chooses a location for temporary files: the parent of the data directory, if it is writable. The parent is on etcd's volume, whereas the
 * temporary directory of an init container is often too small for a database.
 */
export function scratchBeside(dataDir: string): string | undefined {
  return isWritable(dirname(dataDir)) ? dirname(dataDir) : undefined;
}
