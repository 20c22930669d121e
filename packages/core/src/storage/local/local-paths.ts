import { realpathSync } from 'node:fs';
import { lchown, mkdir, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { syncDirectory } from '../../base/atomic-file.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { makeDirectories } from '../../base/make-directories.ts';
import { isNotThere, systemErrorCode } from '../common/local-errors.ts';

/** The name prefix of files that are being written. It cannot collide with a key, because no segment of a key begins with a dot. */
export const TEMPORARY_PREFIX = '.etcd-ops-tmp-';
const DIRECTORY_MODE = 0o700;

/**
 * Returns the directory of a key after checking that no path below the root is a symbolic link. A link planted in the bucket could
 * otherwise redirect reads and writes of backups anywhere. (The root itself may be a link.)
 * @returns undefined when the directory does not exist.
 * @throws EtcdOpsError STORE_FAILED when the path contains a link.
 */
export async function checkedDirectory(root: string, relative: string): Promise<string | undefined> {
  try {
    const [realRoot, real] = await Promise.all([realpath(root), realpath(join(root, relative))]);
    return assertInside(realRoot, relative, real);
  } catch (error) {
    if (isNotThere(error)) return undefined;
    throw error;
  }
}

/** Synchronous version of checkedDirectory. */
export function checkedDirectorySync(root: string, relative: string): string | undefined {
  try {
    return assertInside(realpathSync(root), relative, realpathSync(join(root, relative)));
  } catch (error) {
    if (isNotThere(error)) return undefined;
    throw error;
  }
}

/** `real` is the path with all links resolved. If it differs from the path as written, a link was followed. */
function assertInside(realRoot: string, relative: string, real: string): string {
  if (real === join(realRoot, relative)) return real;
  throw new EtcdOpsError('STORE_FAILED', {
    message: `${join(realRoot, relative)} leads through a symbolic link to ${real}`,
    remedy: {
      en: 'Symbolic links inside the bucket directory are not followed. To keep the backups on another disk, make the bucket directory itself a symbolic link, or mount that disk at the bucket directory.',
      zh: 'bucket 内部的符号链接不会被跟随：请让 bucket 本身成为链接，或把另一块磁盘挂载到该位置。',
    },
  });
}

/** Creates directories so that they survive a power failure. */
export class DirectoryMaker {
  readonly #root: string;
  /**
   * The directories that this process has created or synced. A directory that already exists is synced once too, because the process that
   * created it may have crashed before syncing it.
   */
  readonly #durable = new Set<string>();

  constructor(root: string) {
    this.#root = root;
  }

  /**
   * Creates the directory and its missing parents one at a time, so that no symbolic link is followed. After each step, the parent
   * directory is synced. Otherwise a power failure could remove the new directory, together with the files that were synced in it.
   */
  async make(relative: string): Promise<string> {
    const existing = await checkedDirectory(this.#root, relative);
    if (existing !== undefined && this.#durable.has(relative)) return existing;
    if (relative === '') return await this.#makeRoot();
    const parent = await this.make(parentOf(relative));
    if (existing === undefined) await this.#makeOne(join(parent, basename(relative)));
    await syncDirectory(parent);
    const directory = await checkedDirectory(this.#root, relative);
    if (directory === undefined) {
      throw new EtcdOpsError('STORE_FAILED', {
        message: `${join(parent, basename(relative))} was deleted while it was being created`,
      });
    }
    this.#durable.add(relative);
    return directory;
  }

  async #makeRoot(): Promise<string> {
    const firstMade = await makeDirectories(this.#root, DIRECTORY_MODE).catch((cause: unknown) => {
      // ENOENT is handled here, because `storeError` would report it as a missing object.
      if (systemErrorCode(cause) !== 'ENOENT') throw cause;
      throw new EtcdOpsError('STORE_FAILED', {
        message: {
          en: `The bucket directory ${this.#root} cannot be created`,
          zh: `无法创建 bucket 目录 ${this.#root}`,
        },
        remedy: { en: 'Specify a directory on a regular, writable file system.', zh: '请指定磁盘上的目录。' },
        cause,
      });
    });
    // Sync the parent of each directory that was created, or only the parent of the root if none was.
    const top = dirname(firstMade ?? this.#root);
    for (let made = this.#root; made !== top; made = dirname(made)) await syncDirectory(dirname(made));
    this.#durable.add('');
    return await realpath(this.#root);
  }

  async #makeOne(path: string): Promise<void> {
    try {
      await mkdir(path, { mode: DIRECTORY_MODE });
      await inheritOwner(path);
    } catch (error) {
      if (systemErrorCode(error) !== 'EEXIST') throw error;
    }
  }
}

/** Returns the part of a key, or of a directory of keys, before the last slash; '' when there is none. */
export function parentOf(relative: string): string {
  const slash = relative.lastIndexOf('/');
  return slash === -1 ? '' : relative.slice(0, slash);
}

/**
 * When root creates a file, gives it to the owner of its directory. Objects are readable only by their owner, so without this step the
 * service could not read what `sudo etcd-ops pin` wrote. If root cannot change the owner, as on NFS with root_squash, the file is left
 * unchanged.
 */
export async function inheritOwner(path: string): Promise<void> {
  if (process.getuid?.() !== 0) return;
  await stat(dirname(path))
    .then(async ({ uid, gid }) => (uid === 0 ? undefined : await lchown(path, uid, gid)))
    .catch(() => undefined);
}
