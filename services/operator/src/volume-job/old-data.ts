import { readdirSync, readlinkSync, statSync, type Dirent } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ASIDE, asideName, STAGED, type InPlace } from '@etcd-ops/actions/restore';
import { EtcdOpsError, findLockHolder } from '@etcd-ops/core';

/** A folder that a restore or a member replacement left behind, with the member's previous data or that of an aborted restore. */
interface OldData {
  name: string;
  /** The paths of the folder. If the member has a separate WAL directory, that directory contains a second folder with the same name. */
  paths: string[];
  /** Whether the folder must be kept, because etcd uses it or a restore has not finished swapping the data directories. */
  isNeeded: boolean;
}

/** Finds all of a member's folders with old data, or only the named folders. */
export async function findOldData(
  { dataDir, walDir = dataDir }: InPlace,
  names?: readonly string[],
): Promise<OldData[]> {
  // `ASIDE` matches the folders of previous data, and `STAGED` those of restored data. Both names contain the id of the restore.
  const folders = [...new Set([dataDir, walDir])]
    .flatMap((directory) => entriesOf(directory))
    .filter((entry) => entry.isDirectory() && (ASIDE.test(entry.name) || STAGED.test(entry.name)));
  // A restore that has both folders was interrupted during its swap, and needs both to finish.
  const unfinishedSwapIds = folders
    .flatMap(({ name }) => STAGED.exec(name)?.[1] ?? [])
    .filter((id) => folders.some(({ name }) => name.startsWith(asideName(id))));
  // Collect every path component of the targets of symbolic links.
  const linkedNames = [dataDir, join(dataDir, 'member'), join(dataDir, 'member', 'snap'), walDir]
    .flatMap((directory) => entriesOf(directory))
    .flatMap((entry) => (entry.isSymbolicLink() ? readlinkSync(join(entry.parentPath, entry.name)).split('/') : []));
  const found: OldData[] = [];
  for (const [name, entries] of Map.groupBy(folders, (entry) => entry.name)) {
    if (names?.includes(name) === false) continue;
    // A user may have switched back to the old data with a symbolic link or with etcd's flags.
    const isUsedByEtcd =
      linkedNames.includes(name) || (await findLockHolder([join(dataDir, name, 'member', 'snap', 'db')])) !== undefined;
    const paths = entries.map(({ parentPath }) => join(parentPath, name));
    found.push({ name, paths, isNeeded: isUsedByEtcd || unfinishedSwapIds.some((id) => name.includes(id)) });
  }
  return found;
}

/** Removes the named folders. It writes nothing, so it works on a full volume, and it may run again at any time. */
export async function removeOldData(target: InPlace, names: readonly string[]): Promise<void> {
  const requested = await findOldData(target, names);
  const needed = requested.find(({ isNeeded }) => isNeeded);
  if (needed !== undefined) {
    throw new EtcdOpsError('DATA_DIR_IN_USE', { message: `etcd or an unfinished restore needs ${needed.name}` });
  }
  for (const path of requested.flatMap(({ paths }) => paths)) await rm(path, { recursive: true });
}

/** Lists a directory. A missing directory counts as empty, but an unreadable directory is an error. */
export function entriesOf(directory: string): Dirent[] {
  const isThere = statSync(directory, { throwIfNoEntry: false })?.isDirectory() === true;
  return isThere ? readdirSync(directory, { withFileTypes: true }) : [];
}
