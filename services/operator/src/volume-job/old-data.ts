import { readdirSync, readlinkSync, statSync, type Dirent } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ASIDE, asideName, STAGED, type InPlace } from '@etcd-ops/actions/restore';
import { EtcdOpsError, findLockHolder } from '@etcd-ops/core';

/** A folder that a restore or a replacement has left: the data that it replaced, or new data that it gave up. */
interface OldData {
  name: string;
  /** A separate directory of the log has a folder of the same name. */
  paths: string[];
  /** etcd uses it, or it belongs to a swap that has not ended. */
  isNeeded: boolean;
}

/** Finds all such folders of a member, or the named ones. */
export async function findOldData(
  { dataDir, walDir = dataDir }: InPlace,
  names?: readonly string[],
): Promise<OldData[]> {
  const folders = [...new Set([dataDir, walDir])]
    .flatMap((directory) => entriesOf(directory))
    .filter((entry) => entry.isDirectory() && (ASIDE.test(entry.name) || STAGED.test(entry.name)));
  const swapping = folders
    .flatMap(({ name }) => STAGED.exec(name)?.[1] ?? [])
    .filter((id) => folders.some(({ name }) => name.startsWith(asideName(id))));
  const linked = [dataDir, join(dataDir, 'member'), join(dataDir, 'member', 'snap'), walDir]
    .flatMap((directory) => entriesOf(directory))
    .flatMap((entry) => (entry.isSymbolicLink() ? readlinkSync(join(entry.parentPath, entry.name)).split('/') : []));
  const found: OldData[] = [];
  for (const [name, entries] of Map.groupBy(folders, (entry) => entry.name)) {
    if (names?.includes(name) === false) continue;
    // A user may have gone back to old data by a link, or by etcd's flags.
    const isUsed =
      linked.includes(name) || (await findLockHolder([join(dataDir, name, 'member', 'snap', 'db')])) !== undefined;
    const paths = entries.map(({ parentPath }) => join(parentPath, name));
    found.push({ name, paths, isNeeded: isUsed || swapping.some((id) => name.includes(id)) });
  }
  return found;
}

/** Removes the named folders. It writes nothing, so it works on a full volume, and it may run again at any time. */
export async function removeOldData(place: InPlace, names: readonly string[]): Promise<void> {
  const ordered = await findOldData(place, names);
  const needed = ordered.find(({ isNeeded }) => isNeeded);
  if (needed !== undefined) {
    throw new EtcdOpsError('DATA_DIR_IN_USE', { message: `etcd or an unfinished restore needs ${needed.name}` });
  }
  for (const path of ordered.flatMap(({ paths }) => paths)) await rm(path, { recursive: true });
}

/** A missing directory is empty. One that cannot be read is an error. */
export function entriesOf(directory: string): Dirent[] {
  const isThere = statSync(directory, { throwIfNoEntry: false })?.isDirectory() === true;
  return isThere ? readdirSync(directory, { withFileTypes: true }) : [];
}
