import { constants } from 'node:fs';
import { mkdir, open, rmdir, stat, type FileHandle } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import { EtcdOpsError, isEtcdOpsError } from '@etcd-ops/core';
import { assertBelowRoots, refused, type PathBelowRoot } from './restore-roots.ts';

/** Linux's directory of open file descriptors. A path through it refers to the opened directory, even if its name is given to another. */
const PROC_FD_DIR = '/proc/self/fd';
const OPEN_DIRECTORY_FLAGS = constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW;

export interface Target {
  member: string;
  dataDir: string;
  walDir?: string;
}

/** The paths that restores in this process are writing to. They are real paths, because two descriptors may refer to one directory. */
const inUse = new Set<string>();

/**
 * Protects the target directories of a restore against symlink races while `work` runs. Restores are written below configured directories
 * (restore roots). A user who can write there could replace a directory by a symbolic link after the path was checked.
 *
 * To prevent that, each directory from the restore root down is created if necessary, and opened relative to its parent without following
 * links. `work` gets a path that refers to the opened directory. Error messages show the real path instead.
 * @throws EtcdOpsError TARGET_REFUSED, TARGET_OCCUPIED, and what `work` throws.
 */
export async function withPinnedTargets<Result>(
  targets: readonly Target[],
  roots: readonly string[],
  work: (pinned: Target[]) => Promise<Result>,
): Promise<Result> {
  await using stack = new AsyncDisposableStack();
  const realPathByPinned = new Map<string, string>();
  const pin = async (path: string): Promise<string> => {
    const target = await assertBelowRoots(path, roots);
    const pinned = await openBelowRoot(target, stack);
    if (pinned !== target.path) realPathByPinned.set(pinned, target.path);
    return pinned;
  };
  const pinned: Target[] = [];
  for (const { member, dataDir, walDir } of targets) {
    const data = await pin(dataDir);
    pinned.push({ member, dataDir: data, ...(walDir === undefined ? {} : { walDir: await pin(walDir) }) });
  }
  try {
    return await work(pinned);
  } catch (error) {
    throw withRealNames(error, realPathByPinned);
  }
}

async function hasProcFd(): Promise<boolean> {
  return stat(PROC_FD_DIR).then(
    () => true,
    () => false,
  );
}

/** Creates and opens each directory from the root down to `path`, and returns a path that refers to the last one opened. */
async function openBelowRoot({ root, path }: PathBelowRoot, stack: AsyncDisposableStack): Promise<string> {
  if (inUse.has(path)) {
    throw new EtcdOpsError('TARGET_OCCUPIED', {
      message: {
        en: `${path}: another restore in this process is already writing to this directory`,
        zh: `${path}：此进程的另一个恢复任务正在写入该目录`,
      },
    });
  }
  inUse.add(path);
  stack.defer(() => void inUse.delete(path));
  // Without /proc, the directories are accessed by their path names. That gives no protection against a symbolic link that is created after
  // the check.
  const isPinned = await hasProcFd();
  const enter = async (accessPath: string, shownPath: string): Promise<string> => {
    const { fd } = await keepOpen(open(accessPath, OPEN_DIRECTORY_FLAGS), shownPath, stack);
    return isPinned ? join(PROC_FD_DIR, String(fd)) : accessPath;
  };
  let current = await enter(root, root);
  for (const name of relative(root, path).split(sep)) {
    const next = join(current, name);
    const wasCreated = await createIfMissing(next, path);
    // A directory that was created here is removed again if it stays empty.
    if (wasCreated) stack.defer(() => rmdir(next).catch(() => undefined));
    current = await enter(next, path);
  }
  return current;
}

async function createIfMissing(path: string, shownPath: string): Promise<boolean> {
  try {
    await mkdir(path, { mode: 0o700 });
    return true;
  } catch (error) {
    if (codeOf(error) === 'EEXIST') return false;
    throw new EtcdOpsError('DISK_FAILED', {
      message: `Cannot create ${shownPath}: ${codeOf(error) ?? 'failed'}`,
      cause: error,
    });
  }
}

async function keepOpen(opening: Promise<FileHandle>, path: string, stack: AsyncDisposableStack): Promise<FileHandle> {
  try {
    return stack.use(await opening);
  } catch (error) {
    if (codeOf(error) === 'ELOOP') throw refused(path, 'a directory in its path was replaced by a symbolic link');
    if (codeOf(error) === 'ENOTDIR') {
      // The message covers both a link and a file, because opening with O_DIRECTORY gives the same error for both.
      throw refused(path, 'this path, or one of its parents, is not a directory');
    }
    throw new EtcdOpsError('DISK_FAILED', {
      message: `Cannot open ${path}: ${codeOf(error) ?? 'failed'}`,
      cause: error,
    });
  }
}

/** Replaces the `/proc/self/fd` paths in an error by the real paths, which the user knows. */
function withRealNames(error: unknown, names: ReadonlyMap<string, string>): unknown {
  if (!isEtcdOpsError(error)) return error;
  const withRealPaths = (text: string): string => {
    // The lookahead keeps `/proc/self/fd/1` from matching in `/proc/self/fd/17`.
    for (const [pinned, real] of names) text = text.replaceAll(new RegExp(`${pinned}(?!\\d)`, 'g'), () => real);
    return text;
  };
  const message = withRealPaths(error.message);
  if (message === error.message) return error;
  const facts = Object.entries(error.facts).map(
    ([name, fact]) => [name, typeof fact === 'string' ? withRealPaths(fact) : fact] as const,
  );
  return EtcdOpsError.relayed(error.code, {
    message,
    remedy: error.remedy,
    facts: Object.fromEntries(facts),
    cause: error,
  });
}

function codeOf(error: unknown): string | undefined {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : undefined;
}
