import { randomBytes } from 'node:crypto';
import {
  chmod,
  chown,
  lchown,
  link,
  lstat,
  lutimes,
  mkdir,
  open,
  readFile,
  readlink,
  realpath,
  rename,
  rm,
  symlink,
  utimes,
} from 'node:fs/promises';
import { resolve } from 'node:path';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { makeDirectories } from '../../base/make-directories.ts';
import { shownPath, type HostFile } from './host-file.ts';

const SHOWN_PATHS_MAX = 5;
const SLASH = Buffer.from('/');

export interface WriteHostFilesOptions {
  /** The directory into which the files are written. With `/`, the files are restored to their original paths. */
  directory: string;
  /** Replaces existing files that have different content. Directories are never replaced. */
  overwrite?: boolean;
}

export interface WrittenHostFiles {
  written: number;
  /** The number of files that already existed with the same content. */
  unchanged: number;
}

/**
 * Writes files into a directory. All files are checked first, so nothing is written if any file is refused. If a call is interrupted,
 * repeating it writes the remaining files. Nothing is written outside the directory, not even through symbolic links in it.
 * @throws EtcdOpsError TARGET_OCCUPIED naming files that exist with different content; TARGET_REFUSED; DISK_FAILED.
 */
export async function writeHostFiles(
  files: readonly HostFile[],
  options: WriteHostFilesOptions,
): Promise<WrittenHostFiles> {
  const { overwrite = false } = options;
  // Only root can change the owner of a file.
  const keepOwners = process.geteuid?.() === 0;
  const directory = resolve(options.directory);
  try {
    await makeDirectories(directory, 0o700);
    const tree = new TargetTree(await realpath(directory, { encoding: 'buffer' }), keepOwners);
    const missing = await filesToWrite(files, tree, overwrite);
    // Parent directories are created before their children.
    const folders = files
      .filter(({ type }) => type === 'directory')
      .toSorted((left, right) => Buffer.compare(left.path, right.path));
    const createdFolders: { folder: HostFile; path: Buffer }[] = [];
    try {
      for (const folder of folders) {
        const path = await tree.makeFolder(folder.path);
        if (path !== undefined) createdFolders.push({ folder, path });
      }
      // Links are created last, so that no file can be written through one of them.
      for (const file of missing.filter(({ type }) => type === 'file')) await tree.writeFile(file, overwrite);
      for (const file of missing.filter(({ type }) => type === 'symlink')) await tree.writeLink(file, overwrite);
    } finally {
      // Set the modes and times of directories last, because a directory may be read-only, and writing into it changes its time. Set them
      // even if writing a file has failed, because a retry would skip the directories that already exist.
      for (const { folder, path } of createdFolders.toReversed()) await tree.finish(path, folder);
    }
    return { written: missing.length, unchanged: files.length - folders.length - missing.length };
  } catch (error) {
    if (isEtcdOpsError(error)) throw error;
    throw new EtcdOpsError('DISK_FAILED', {
      message: `The host files could not be restored to ${directory}`,
      facts: { path: directory },
      cause: error,
    });
  }
}

/** Returns the files and links that do not exist yet, or that may be replaced. */
async function filesToWrite(files: readonly HostFile[], tree: TargetTree, overwrite: boolean): Promise<HostFile[]> {
  const missing: HostFile[] = [];
  const occupied: Buffer[] = [];
  for (const file of files) {
    const existing = await tree.find(file);
    // Nothing may replace a directory, or be replaced by one. Other content is replaced only with `overwrite`.
    const isBlocked =
      file.type === 'directory' ? existing === 'other' : existing === 'folder' || (existing === 'other' && !overwrite);
    if (isBlocked) occupied.push(file.path);
    if (file.type !== 'directory' && existing !== 'same') missing.push(file);
  }
  if (occupied.length === 0) return missing;
  const more = occupied.length > SHOWN_PATHS_MAX ? ` and ${occupied.length - SHOWN_PATHS_MAX} more` : '';
  const names = occupied.slice(0, SHOWN_PATHS_MAX).map((path) => shownPath(path).slice(1));
  throw new EtcdOpsError('TARGET_OCCUPIED', {
    message: `${shownPath(tree.root.subarray(1))} already contains different files at these paths: ${names.join(', ')}${more}`,
    remedy: {
      en: 'Nothing was written. Restore to an empty directory and compare the files, or use --files-overwrite to replace the existing files.',
      zh: '未写入任何内容。请恢复到空目录后比较，或用 --files-overwrite 覆盖它们。',
    },
    facts: { path: shownPath(tree.root.subarray(1)) },
  });
}

/** The target directory. Its methods take paths relative to it, as bytes, because file names need not be valid UTF-8. */
class TargetTree {
  /** The target directory, with symbolic links resolved. */
  readonly root: Buffer;
  readonly #keepOwners: boolean;

  constructor(root: Buffer, keepOwners: boolean) {
    this.root = root;
    this.#keepOwners = keepOwners;
  }

  /** Reports what exists at the file's path. `same` means a file or link with equal content. */
  async find({ path, type, content, target }: HostFile): Promise<'none' | 'same' | 'folder' | 'other'> {
    const parent = await this.#resolveParent(path, false);
    if (parent === undefined) return 'none';
    const targetPath = join(parent, baseName(path));
    const stats = await lstat(targetPath).catch(ignoreMissing);
    if (stats === undefined) return 'none';
    if (stats.isDirectory()) return 'folder';
    // A symbolic link is accepted where the archive has a directory. `#resolveParent` checks its target when a path inside it is used.
    if (type === 'directory' && stats.isSymbolicLink()) return 'folder';
    const isSame =
      (type === 'file' &&
        stats.isFile() &&
        stats.size === content!.length &&
        (await readFile(targetPath)).equals(content!)) ||
      (type === 'symlink' &&
        stats.isSymbolicLink() &&
        (await readlink(targetPath, { encoding: 'buffer' })).equals(target!));
    return isSame ? 'same' : 'other';
  }

  /** Creates a directory and returns its resolved path, or returns undefined if it already exists. */
  async makeFolder(path: Buffer): Promise<Buffer | undefined> {
    const targetPath = join((await this.#resolveParent(path, true))!, baseName(path));
    if ((await lstat(targetPath).catch(ignoreMissing)) !== undefined) return undefined;
    await mkdir(targetPath, { mode: 0o700 });
    return targetPath;
  }

  async writeFile(file: HostFile, overwrite: boolean): Promise<void> {
    await this.#put(file, overwrite, async (temporary) => {
      const handle = await open(temporary, 'wx', 0o600);
      try {
        await handle.writeFile(file.content!);
        await handle.sync();
      } finally {
        await handle.close();
      }
      await this.finish(temporary, file);
    });
  }

  async writeLink(file: HostFile, overwrite: boolean): Promise<void> {
    await this.#put(file, overwrite, async (temporary) => {
      await symlink(file.target!, temporary);
      if (this.#keepOwners) await lchown(temporary, file.uid, file.gid);
      await lutimes(temporary, file.mtime, file.mtime);
    });
  }

  /** Gives a file or directory its owner, mode and time. */
  async finish(targetPath: Buffer, { uid, gid, mode, mtime, type }: HostFile): Promise<void> {
    if (this.#keepOwners) await chown(targetPath, uid, gid);
    // The set-user-ID bit is dropped, because no configuration file needs it and the archive's origin is not authenticated.
    await chmod(targetPath, type === 'file' ? mode & 0o777 : mode);
    await utimes(targetPath, mtime, mtime);
  }

  /** Writes a file under a temporary name, and gives it its final name when it is complete. */
  async #put({ path }: HostFile, overwrite: boolean, write: (temporary: Buffer) => Promise<void>): Promise<void> {
    const parent = (await this.#resolveParent(path, true))!;
    const temporary = join(parent, Buffer.from(`.etcd-ops-${randomBytes(6).toString('hex')}`));
    const targetPath = join(parent, baseName(path));
    try {
      await write(temporary);
      // `link` never replaces a file that appeared in the meantime.
      if (overwrite) await rename(temporary, targetPath);
      else await link(temporary, targetPath);
    } finally {
      await rm(temporary, { force: true });
    }
  }

  /**
   * Resolves the parent directory of a path. Existing symbolic links are followed as long as they stay inside the target directory. Returns
   * undefined if the parent is missing and `createsMissing` is false.
   */
  async #resolveParent(path: Buffer, createsMissing: boolean): Promise<Buffer | undefined> {
    let targetPath = this.root;
    for (const part of splitPath(path).slice(0, -1)) {
      const next = join(targetPath, part);
      const stats = await lstat(next).catch(ignoreMissing);
      if (stats === undefined) {
        if (!createsMissing) return undefined;
        await mkdir(next, { mode: 0o755 });
        targetPath = next;
        continue;
      }
      targetPath = stats.isSymbolicLink() ? await realpath(next, { encoding: 'buffer' }) : next;
      if (!this.#isInside(targetPath) || !(await lstat(targetPath)).isDirectory()) throw refused(next, targetPath);
    }
    return targetPath;
  }

  #isInside(targetPath: Buffer): boolean {
    // Joining an empty name appends the slash.
    const rootPrefix = join(this.root, Buffer.alloc(0));
    return targetPath.equals(this.root) || targetPath.subarray(0, rootPrefix.length).equals(rootPrefix);
  }
}

function refused(requested: Buffer, targetPath: Buffer): EtcdOpsError {
  const [from, to] = [requested, targetPath].map((path) => shownPath(path.subarray(1)));
  return new EtcdOpsError('TARGET_REFUSED', {
    message:
      from === to ? `${from} is not a directory` : `${from} links to ${to}, which is not a directory inside the target`,
    remedy: { en: 'Restore to an empty directory.', zh: '请恢复到空目录。' },
    facts: { path: from },
  });
}

/** Joins two paths of bytes. A folder of length 1 is `/`. */
function join(folder: Buffer, name: Buffer): Buffer {
  return Buffer.concat(folder.length === 1 ? [SLASH, name] : [folder, SLASH, name]);
}

function splitPath(path: Buffer): Buffer[] {
  return path
    .toString('latin1')
    .split('/')
    .map((part) => Buffer.from(part, 'latin1'));
}

function baseName(path: Buffer): Buffer {
  return splitPath(path).at(-1)!;
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}
