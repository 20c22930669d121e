import { existsSync } from 'node:fs';
import { copyFile, open, readdir, rename, rm, rmdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { lockIdleStateDir } from '@etcd-ops/bus';
import {
  describeError,
  EtcdOpsError,
  firstFailure,
  isEtcdOpsError,
  makeDirectories,
  syncDirectory,
  type StoreSpec,
} from '@etcd-ops/core';
import { processEnvironment } from '@etcd-ops/service-kit';
import { registeredDaemons } from './daemon-register.ts';
import { isInStore, MOVE_NOTE, readNote } from './state-directory.ts';

/**
 * The `MOVE_NOTE` file is renamed to this name once the new state directory is synced to disk. The rename marks the copy as complete, so
 * the old directory is not copied again after its deletion has begun.
 */
const COPIED_NOTE = 'copied-from';
/** Matches the files that are not copied, because they describe a process that has exited. */
const PROCESS_FILES = /^(?:daemon\.lock\.\d+|daemon\.json|nats\.json)$/;

/**
 * Moves a previous state directory to `stateDir`, if `init` has requested the move with a `MOVE_NOTE` file. The daemon moves the files
 * itself at startup, for two reasons: nothing is writing to them at that time, and the copies then belong to the daemon's OS user. Returns
 * the directory to use. If another daemon is still running in the previous directory, that directory is returned.
 * @throws EtcdOpsError DISK_FAILED, STATE_DIR_LOCKED. The next call continues the move.
 */
export async function finishStateMove(stateDir: string, store: StoreSpec): Promise<string> {
  // Ignore a `MOVE_NOTE` file inside a local store, because other users may be able to write to that store.
  if (isInStore(stateDir, store)) return stateDir;
  const source = readNote(stateDir, MOVE_NOTE) ?? readNote(stateDir, COPIED_NOTE);
  if (source === undefined) return stateDir;
  // Also look for the old directory in the list of running daemons. The directory's lock is not enough, because a standby does not take it.
  if (registeredDaemons(processEnvironment()).some((daemon) => daemon.stateDir === source)) return source;
  try {
    await using locks = new AsyncDisposableStack();
    locks.adopt(await lockIdleStateDir(stateDir), (lock) => lock.release());
    if (existsSync(source)) {
      locks.adopt(await lockIdleStateDir(source), (lock) => lock.release());
      // Copy, unless an earlier call has finished that. First remove any NATS data that an interrupted copy has left.
      if (existsSync(join(stateDir, MOVE_NOTE))) {
        await rm(join(stateDir, 'nats'), { recursive: true, force: true });
        await copyDurably(source, stateDir);
        await rename(join(stateDir, MOVE_NOTE), join(stateDir, COPIED_NOTE));
        await syncDirectory(stateDir);
      }
      await rm(source, { recursive: true });
      // The parent directory is kept if it contains the state of another cluster.
      await rmdir(dirname(source)).catch(() => undefined);
    }
    for (const note of [MOVE_NOTE, COPIED_NOTE]) await rm(join(stateDir, note), { force: true });
    return stateDir;
  } catch (thrown) {
    const cause = firstFailure(thrown);
    // Another daemon still runs in the previous directory.
    if (isEtcdOpsError(cause, 'STATE_DIR_LOCKED') && cause.facts['path'] === source) return source;
    if (isEtcdOpsError(cause)) throw cause;
    const message = {
      en: `${source} could not be moved to ${stateDir}: ${describeError(cause)}`,
      zh: `无法把 ${source} 移到 ${stateDir}：${describeError(cause)}`,
    };
    throw new EtcdOpsError('DISK_FAILED', { message, cause });
  }
}

/** Copies and syncs a directory. Links and `MOVE_NOTE` files are skipped, because other users of a shared directory may add them. */
async function copyDurably(source: string, target: string): Promise<void> {
  await makeDirectories(target, 0o700);
  for (const entry of await readdir(source, { withFileTypes: true })) {
    if (PROCESS_FILES.test(entry.name) || [MOVE_NOTE, COPIED_NOTE].includes(entry.name)) continue;
    const [from, to] = [join(source, entry.name), join(target, entry.name)];
    if (entry.isDirectory()) await copyDurably(from, to);
    else if (entry.isFile()) {
      await copyFile(from, to);
      await using file = await open(to, 'r');
      await file.sync();
    }
  }
  await syncDirectory(target);
}
