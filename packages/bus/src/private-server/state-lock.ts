import { EtcdOpsError, spawnChildSync, tryReadJson, UNKNOWN_START } from '@etcd-ops/core';
import { randomUUID } from 'node:crypto';
import { closeSync, openSync } from 'node:fs';
import { link, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { processStart } from './process-facts.ts';

export interface StateLock {
  release(): Promise<void>;
}

const holderSchema = z.object({ pid: z.number().int().min(1), start: z.string() });
const LOCK_NAME = /^daemon\.lock\.(\d{1,15})$/;
const TRIES_MAX = 10;

/**
 * Ensures that only one daemon uses a state directory. nats-server itself locks nothing, and two servers that share a data directory would
 * diverge without reporting an error. A directory that is shared between machines is not protected.
 * @throws EtcdOpsError STATE_DIR_LOCKED naming the holder
 */
export async function lockStateDir(stateDir: string): Promise<StateLock> {
  await using locks = new AsyncDisposableStack();
  // The flock lasts as long as this descriptor is open. `locks` closes it on failure, and `move` hands it to the caller on success.
  if (isFlockedByAnother(locks.adopt(openSync(stateDir, 'r'), closeSync))) {
    // If a lock file names the holder, this call throws an error with its pid.
    await highestStaleLock(stateDir);
    throw lockedError(stateDir, 'another process, which is still starting or runs in another container');
  }
  locks.adopt(await createLockFile(stateDir), (lock) => lock.release());
  const acquired = locks.move();
  return { release: () => acquired.disposeAsync() };
}

/**
 * Tries to lock the file with flock(2), which works across all containers on a machine. Returns true if another process holds the lock.
 * Node has no such call, so the program flock(1) is run. The lock belongs to the open file, so this process keeps it after flock(1) exits.
 * If that program is not installed, only the lock file protects the directory.
 */
function isFlockedByAnother(descriptor: number): boolean {
  const env = { PATH: '/usr/bin:/bin' };
  const { status, stderr } = spawnChildSync('flock', ['-n', '3'], {
    stdio: ['ignore', 'ignore', 'pipe', descriptor],
    env,
  });
  // flock(1) prints nothing if another process holds the lock, but prints an error on a file system without lock support.
  return status === 1 && stderr.length === 0;
}

/**
 * Creates the lock file `daemon.lock.<n>`, which contains the holder's pid and start time. A lock is stale once that process has exited,
 * even by SIGKILL. To take over a stale lock, a process creates the file with the number n + 1, which only one process can do. The stale
 * file is not deleted first. Otherwise two processes could both try to delete it, and the slower process could delete the faster process's
 * new lock. If a process finds a higher number after creating its own file, it has lost the race and gives up its lock.
 */
async function createLockFile(stateDir: string): Promise<StateLock> {
  const start = await processStart(process.pid);
  if (start === undefined) {
    throw new EtcdOpsError('DISK_FAILED', { message: 'This process cannot be found in /proc or by ps' });
  }
  const content = JSON.stringify({ pid: process.pid, start });
  for (let attempt = 1; attempt <= TRIES_MAX; attempt++) {
    const highest = await highestStaleLock(stateDir);
    const ownNumber = highest + 1;
    if (!(await createExclusively(stateDir, ownNumber, content))) continue;
    const otherNumbers = (await lockNumbers(stateDir)).filter((number) => number !== ownNumber);
    if (otherNumbers.some((number) => number > ownNumber)) {
      await rm(lockPath(stateDir, ownNumber), { force: true });
      continue;
    }
    for (const number of otherNumbers) await rm(lockPath(stateDir, number), { force: true });
    return { release: () => rm(lockPath(stateDir, ownNumber), { force: true }) };
  }
  throw lockedError(stateDir, 'other processes that are starting');
}

/**
 * Returns the highest lock number, 0 for none.
 * @throws STATE_DIR_LOCKED when one of the locks is held.
 */
async function highestStaleLock(stateDir: string): Promise<number> {
  const numbers = await lockNumbers(stateDir);
  for (const number of numbers) {
    const holder = await readHolder(lockPath(stateDir, number));
    if (holder !== undefined && (await mayBeRunning(holder))) {
      throw lockedError(stateDir, `process ${holder.pid}`);
    }
  }
  return Math.max(0, ...numbers);
}

/** Returns whether a lock's holder may still be running. If either start time is unknown, a matching pid is enough. */
async function mayBeRunning({ pid, start }: z.infer<typeof holderSchema>): Promise<boolean> {
  const currentStart = await processStart(pid);
  return currentStart !== undefined && (currentStart === start || [currentStart, start].includes(UNKNOWN_START));
}

async function lockNumbers(stateDir: string): Promise<number[]> {
  const names = await readdir(stateDir);
  return names.flatMap((name) => LOCK_NAME.exec(name)?.[1] ?? []).map(Number);
}

/** Creates a lock file atomically, so that a partly written lock is never read. Returns false if the file already exists. */
async function createExclusively(stateDir: string, number: number, content: string): Promise<boolean> {
  const temporary = join(stateDir, `.daemon.lock.${randomUUID()}`);
  await writeFile(temporary, content, { mode: 0o600, flag: 'wx' });
  try {
    await link(temporary, lockPath(stateDir, number));
    return true;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false;
    throw new EtcdOpsError('DISK_FAILED', { message: `Locking ${stateDir}`, cause: error });
  } finally {
    await rm(temporary, { force: true });
  }
}

async function readHolder(path: string): Promise<z.infer<typeof holderSchema> | undefined> {
  // The lock file may have just been removed, or a machine crash may have truncated it. In both cases, no process holds the lock any more.
  return holderSchema.safeParse(await tryReadJson(path)).data;
}

function lockPath(stateDir: string, number: number): string {
  return join(stateDir, `daemon.lock.${number}`);
}

function lockedError(stateDir: string, holder: string): EtcdOpsError {
  return new EtcdOpsError('STATE_DIR_LOCKED', {
    message: `${stateDir} is in use by ${holder}`,
    facts: { path: stateDir },
  });
}
