import { existsSync } from 'node:fs';
import { mkdir, readdir, rename } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { renameDurably, syncDirectory } from '../../base/atomic-file.ts';
import { brokenName } from '../../formats/datadir/broken-name.ts';

export interface MovedAside {
  /** The new path of the moved files. Nothing is ever deleted. */
  to: string;
  undo(): Promise<void>;
}

/**
 * Moves a member's data or WAL directory out of the way without deleting it, by renaming `<path>` to `<path>.broken-<time>`. A mount point
 * cannot be renamed, so in that case etcd's files are moved into `<path>/<what>.broken-<time>` instead. For a data directory, this moves
 * the `member` directory. For a separate WAL directory, it moves the WAL segments.
 */
export async function moveAside(path: string, options: { what: 'member' | 'wal'; stamp: string }): Promise<MovedAside> {
  const directory = resolve(path);
  const target = unusedName(`${directory}.broken-${options.stamp}`);
  try {
    await renameDurably(directory, target);
    return { to: target, undo: () => renameDurably(target, directory) };
  } catch (error) {
    if (!isUnmovable(error)) throw error;
  }
  // The directory itself cannot be renamed, so move its content.
  const inside = unusedName(join(directory, `${options.what}.broken-${options.stamp}`));
  if (options.what === 'member') {
    await renameDurably(join(directory, 'member'), inside);
    return { to: inside, undo: () => renameDurably(inside, join(directory, 'member')) };
  }
  await mkdir(inside, { mode: 0o700 });
  // Leave the folders of earlier moves where they are, as well as the one that was just created.
  const names = (await readdir(directory)).filter((name) => name !== 'lost+found' && !brokenName.test(name));
  await moveAll(names, directory, inside);
  return { to: inside, undo: () => moveAll(names, inside, directory) };
}

async function moveAll(names: readonly string[], from: string, to: string): Promise<void> {
  for (const name of names) await rename(join(from, name), join(to, name));
  await syncDirectory(to);
  await syncDirectory(from);
}

/** Returns whether a rename failed because the directory is a mount point, or because its parent may not be changed. */
function isUnmovable(error: unknown): boolean {
  return (
    error instanceof Error &&
    'code' in error &&
    ['EBUSY', 'EXDEV', 'EACCES', 'EPERM', 'EROFS'].includes(String(error.code))
  );
}

/** Returns a path that does not exist yet, so that two directories that are moved in the same second get different names. */
function unusedName(path: string): string {
  for (let number = 0; ; number++) {
    const candidate = number === 0 ? path : join(dirname(path), `${basename(path)}-${number}`);
    if (!existsSync(candidate)) return candidate;
  }
}
