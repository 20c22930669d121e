/**
 * Opens the private NATS server of a state directory. In this file, "store" means that server's JetStream data directory.
 *
 * A store that remains unusable is moved aside, but never deleted, because it may contain the only copy of some changes. The daemon then
 * starts with an empty store, and catches up from the backups and from etcd.
 */
import { existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  connectBus,
  ensureTopology,
  lockIdleStateDir,
  privateStorePath,
  removeLostConsumers,
  requireSoundStreams,
  startPrivateServer,
  type Bus,
  type PrivateServer,
} from '@etcd-ops/bus';
import { isEtcdOpsError, readDiskSpace, retry, writeFileAtomic } from '@etcd-ops/core';
import type { Logger } from '@etcd-ops/service-kit';
import { setAsidePath } from './set-aside-paths.ts';

export interface PrivateBus extends AsyncDisposable {
  server: PrivateServer;
  bus: Bus;
}

interface Options {
  stateDir: string;
  logger: Logger;
  /** Set if the daemon has stopped several times in a row with this NATS data directory. The value is the error that stopped it. */
  keepsFailing?: unknown;
}

/**
 * The minimum free disk space for NATS. nats-server frees a stream's files in blocks of up to 8 MB, and keeps the last block even after all
 * messages have been uploaded and purged.
 */
const FREE_BYTES_MIN = 16 * 1024 * 1024;
const PROBE_BYTES = 1024 * 1024;
const STARTS = { attemptsMax: 3, delayMs: 200 };

/** Returns whether the disk has enough free space for NATS. If the free space cannot be measured, it is assumed to be enough. */
export async function hasSpaceForNats(stateDir: string): Promise<boolean> {
  return ((await readDiskSpace(stateDir).catch(() => undefined))?.freeBytes ?? Infinity) >= FREE_BYTES_MIN;
}

/**
 * Opens the private NATS for a task that does not serve requests from other processes.
 * @throws EtcdOpsError BINARY_MISSING, STATE_DIR_LOCKED, DISK_FAILED, BUS_...
 */
export function openPrivateBus(options: Options): Promise<PrivateBus> {
  return onUsableStore(options, () => startPrivateBus({ ...options, once: true }));
}

/**
 * Calls `open`. If the data directory of the private NATS server is unusable, `open` is called again with an empty one. `open` must start
 * that server, and must stop it again on failure.
 */
export async function onUsableStore<Result>(options: Options, open: () => Promise<Result>): Promise<Result> {
  const { stateDir, logger } = options;
  const store = privateStorePath(stateDir);
  if (!existsSync(store)) return await open();
  let failure = options.keepsFailing;
  // Try the existing store first, unless it is known to keep failing although the disk is sound.
  if (failure === undefined || !(await isDiskSound(stateDir))) {
    try {
      return await retry(open, { ...STARTS, shouldRetry: isNatsError });
    } catch (thrown) {
      if (!isNatsError(thrown) || !(await isDiskSound(stateDir))) throw thrown;
      failure = thrown;
    }
  }
  // The disk is sound, so the store is the suspect. Move it aside, and try an empty one.
  const path = setAsidePath(stateDir);
  await move(stateDir, store, path);
  try {
    const opened = await open();
    logger.error('nats-set-aside', { path, error: failure });
    return opened;
  } catch {
    // NATS fails with an empty data directory too, so the original directory is not the cause. Put it back.
    await move(stateDir, path, store);
    throw failure;
  }
}

/** Starts the server, connects to it and checks its streams. With `once`, the process takes a single backup and serves no requests. */
export async function startPrivateBus({ stateDir, once }: { stateDir: string; once: boolean }): Promise<PrivateBus> {
  await using starting = new AsyncDisposableStack();
  const server = starting.use(await startPrivateServer({ stateDir, once }));
  const bus = await connectBus({ url: server.url, token: server.token, name: 'etcd-ops' });
  starting.defer(() => bus.close());
  await ensureTopology(bus);
  await requireSoundStreams(bus);
  await removeLostConsumers(bus, stateDir);
  const resources = starting.move();
  return { server, bus, [Symbol.asyncDispose]: () => resources.disposeAsync() };
}

function isNatsError(error: unknown): boolean {
  return isEtcdOpsError(error) && error.code.startsWith('BUS_');
}

/**
 * Checks that the disk is writable. If the disk is full or read-only, the NATS data directory is not moved aside, because it will work
 * again once the disk is fixed. The check writes a test file, because that is the only way to detect an exceeded disk quota.
 */
async function isDiskSound(stateDir: string): Promise<boolean> {
  if (!(await hasSpaceForNats(stateDir))) return false;
  const path = join(stateDir, 'disk-probe');
  try {
    await writeFileAtomic(path, Buffer.alloc(PROBE_BYTES, 1));
    await rm(path);
    return true;
  } catch {
    return false;
  }
}

/** Renames a directory while the state directory is locked, so that no other daemon starts on it. */
async function move(stateDir: string, from: string, to: string): Promise<void> {
  const lock = await lockIdleStateDir(stateDir);
  try {
    await rm(to, { recursive: true, force: true });
    await rename(from, to);
  } finally {
    await lock.release();
  }
}
