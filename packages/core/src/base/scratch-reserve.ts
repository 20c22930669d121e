/**
 * Keeps temporary files out of the disk's reserve. Each writer of large files calls `requireScratchRoom` before it
 * writes, because a fast disk fills between two polls. The same writers also make data directories, which may use the
 * reserve, so the path decides.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { statfsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { CACHE_FOLDER, evictCaches } from './cache-folders.ts';
import { describeRoom, requireRoom, roomOf, type DiskRoom } from './disk-reserve.ts';
import { EtcdOpsError } from './errors.ts';

/** Matches a path in a folder of `makeScratch`, of a merge or of an unpacked full, and captures that folder's parent. */
const SCRATCH_PATH = /^(.*?)\/(?:(?:compact|merge-\d+)-[0-9a-f-]{36}|etcd-ops-(?:full|inspect)-\w{6}\/db$)/;
/** The free space is read again after this many bytes, because that takes a round trip on a network disk. */
const CHECK_BYTES = 1024 * 1024;
const POLL_MS = 100;

const recovery = new AsyncLocalStorage<true>();
let allowed = { path: '', bytes: 0 };

/** Runs a recovery, whose temporary files may use the reserve: it is kept for etcd, which the recovery brings back. */
export function usingReserve<Result>(work: () => Result): Result {
  return recovery.run(true, work);
}

/** @throws EtcdOpsError DISK_FAILED if `path` is in a scratch directory, and `bytes` more would take from the reserve. */
export function requireScratchRoom(path: string, bytes: number): void {
  if (allowed.path === path && (allowed.bytes -= bytes) >= 0) return;
  const root = SCRATCH_PATH.exec(resolve(path))?.[1];
  if (!root || recovery.getStore()) return;
  let room = roomOf(statfsSync(root));
  if (evictCaches(root, bytes + room.reserveBytes - room.freeBytes)) room = roomOf(statfsSync(root));
  allowed = { path, bytes: Math.min(room.freeBytes - room.reserveBytes - bytes, CHECK_BYTES) };
  if (allowed.bytes < 0) throw scratchRefusal(root, room);
}

/** Returns a stage of a pipeline that calls `requireScratchRoom` for each chunk on its way to `path`. */
export function scratchRoomStage(path: string): (chunks: AsyncIterable<Buffer>) => AsyncGenerator<Buffer> {
  return async function* (chunks) {
    for await (const chunk of chunks) {
      requireScratchRoom(path, chunk.length);
      yield chunk;
    }
  };
}

/**
 * Runs work in a scratch directory, and aborts it when the disk reaches the reserve, also by the writes of others.
 * @throws EtcdOpsError DISK_FAILED
 */
export async function guardReserve<Result>(
  directory: string,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const check = (): Promise<number> => requireRoom(directory, 0, (room) => scratchRefusal(directory, room));
  await check();
  const full = new AbortController();
  const timer = setInterval(() => void check().catch((error: unknown) => full.abort(error)), POLL_MS);
  try {
    return await work(AbortSignal.any([signal, full.signal]));
  } catch (error) {
    throw full.signal.aborted && !signal.aborted ? full.signal.reason : error;
  } finally {
    clearInterval(timer);
  }
}

function scratchRefusal(path: string, room: DiskRoom): EtcdOpsError {
  const { en, zh } =
    basename(path) === CACHE_FOLDER
      ? { en: '--cache-dir', zh: '--cache-dir' }
      : { en: '--temp-dir or TMPDIR', zh: '--temp-dir 或 TMPDIR' };
  return new EtcdOpsError('DISK_FAILED', {
    message: {
      en: `The disk of ${path} is too full for the temporary files: it has ${describeRoom(room)}`,
      zh: `${path} 所在的磁盘放不下临时文件：可用 ${room.freeBytes} 字节，预留 ${room.reserveBytes} 字节（ETCD_OPS_DISK_RESERVE_BYTES）`,
    },
    remedy: {
      en: `Free space there, or name a folder on another disk with ${en}; a daemon takes ETCD_OPS_SCRATCH_DIR. The reserve is for an etcd on the same disk.`,
      zh: `请腾出空间，或用 ${zh} 指定其他磁盘上的目录；守护进程请用 ETCD_OPS_SCRATCH_DIR。预留空间是留给同一磁盘上的 etcd 的。`,
    },
    facts: { path, reserveBytes: room.reserveBytes },
  });
}
