/**
 * Moves a state directory with its backlog, so that a crash at any step loses nothing:
 *
 * 1. `MOVE_NOTE` is written to the target.
 * 2. The files are copied and synced, and `COPIED_NOTE` is written.
 * 3. The source is renamed. Until this step, the source is the valid directory, and the next move starts again at step 1.
 * 4. The renamed source and the notes are deleted.
 */
import { existsSync } from 'node:fs';
import { copyFile, link, open, readdir, rename, rm, rmdir, stat, utimes } from 'node:fs/promises';
import { basename, dirname, join, relative } from 'node:path';
import { lockIdleStateDir, privateStorePath } from '@etcd-ops/bus';
import { makeDirectories, syncDirectory, writeFileAtomic } from '@etcd-ops/core';
import { setAsidePath } from './set-aside-paths.ts';
import { MOVE_NOTE, readNote } from './state-directory.ts';
import { KEPT_NOTE } from './state-problems.ts';

const COPIED_NOTE = 'move-copied';
/** No cluster's directory has this ending, because a dot in a cluster's name is encoded. */
const MOVED = '.moved';
const LOCK_FILE = /^\.?daemon\.lock\./;
/** These entries describe a process that has exited, or a move, or they hold only temporary files. */
const NOT_COPIED = new Set(['daemon.json', 'nats.json', 'spool', MOVE_NOTE, COPIED_NOTE, KEPT_NOTE]);

/**
 * Runs steps 1 to 3. After an error, the source is unchanged and the copy is deleted. `onCopied` runs before step 3.
 * @throws EtcdOpsError STATE_DIR_LOCKED; errors of the file system.
 */
export async function moveState(source: string, target: string, onCopied?: () => void): Promise<void> {
  await using locks = new AsyncDisposableStack();
  locks.adopt(await lockIdleStateDir(source), (lock) => lock.release());
  await makeDirectories(target, 0o700);
  locks.adopt(await lockIdleStateDir(target), (lock) => lock.release());
  // The target has data of its own if an older version ran again after a move. That data may have a backlog too.
  if (readNote(target, MOVE_NOTE) === undefined && existsSync(privateStorePath(target))) {
    await rename(privateStorePath(target), setAsidePath(target));
    await syncDirectory(dirname(privateStorePath(target)));
  }
  await writeFileAtomic(join(target, MOVE_NOTE), Buffer.from(source));
  try {
    await removeCopy(target, source);
    await copyDurably(source, target);
    onCopied?.();
    await writeFileAtomic(join(target, COPIED_NOTE), Buffer.alloc(0));
    await rm(source + MOVED, { recursive: true, force: true });
    await rename(source, source + MOVED);
  } catch (error) {
    await removeCopy(target, source).catch(() => undefined);
    throw error;
  }
}

/** Returns whether the target of a move lacks files, because the move has stopped before step 3 could begin. */
export function isCopyIncomplete(target: string): boolean {
  return readNote(target, MOVE_NOTE) !== undefined && readNote(target, COPIED_NOTE) === undefined;
}

/** Runs step 4, if a move has left anything. The source must no longer exist. @throws errors of the file system. */
export async function finishMove(source: string, target: string): Promise<void> {
  const hasLeftover = existsSync(source + MOVED);
  // The rename must be on disk before the daemon changes the target. Not every share can sync a directory.
  if (hasLeftover) await syncDirectory(dirname(source)).catch(() => undefined);
  for (const note of [MOVE_NOTE, COPIED_NOTE]) await rm(join(target, note), { force: true });
  if (!hasLeftover) return;
  await syncDirectory(target);
  await rm(source + MOVED, { recursive: true, force: true });
  // The folder `.etcd-ops`, and a bucket's folder in it, stay if they have the state of another cluster.
  const parent = dirname(source);
  for (const folder of basename(dirname(parent)) === '.etcd-ops' ? [parent, dirname(parent)] : [parent]) {
    await rmdir(folder).catch(() => undefined);
  }
}

/** Deletes what a move has copied. Directories that only the target has are kept, such as data that was set aside there. */
async function removeCopy(target: string, source: string): Promise<void> {
  await rm(join(target, COPIED_NOTE), { force: true });
  await syncDirectory(target);
  // The source may have dropped files since an earlier attempt, such as a fence file or blocks of messages.
  await rm(privateStorePath(target), { recursive: true, force: true });
  for (const entry of await readdir(target, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isDirectory() || entry.name === MOVE_NOTE || LOCK_FILE.test(entry.name)) continue;
    if (entry.parentPath === target || existsSync(join(source, relative(target, path)))) await rm(path);
  }
}

/**
 * Copies and syncs a directory. Within one file system it uses hard links, which need no space. Symbolic links are skipped, because other
 * users of a shared directory may add them.
 */
async function copyDurably(source: string, target: string): Promise<void> {
  await makeDirectories(target, 0o700);
  for (const entry of await readdir(source, { withFileTypes: true })) {
    if (NOT_COPIED.has(entry.name) || LOCK_FILE.test(entry.name)) continue;
    const [from, to] = [join(source, entry.name), join(target, entry.name)];
    if (entry.isDirectory()) await copyDurably(from, to);
    else if (entry.isFile()) {
      await link(from, to).catch(async () => {
        const { atime, mtime } = await stat(from);
        await copyFile(from, to);
        await utimes(to, atime, mtime);
      });
      await using file = await open(to, 'r');
      await file.sync();
    }
  }
  await syncDirectory(target);
}
