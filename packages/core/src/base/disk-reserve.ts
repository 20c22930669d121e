import type { StatsFs } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { evictCaches } from './cache-folders.ts';
import { EtcdOpsError } from './errors.ts';

const MIB = 1024 * 1024;
/**
 * The reserve is disk space that backups leave free for etcd's WAL and a defragmentation: this share of the disk, up to etcd's default
 * quota.
 */
const RESERVE_SHARE = 0.1;
const RESERVE_BYTES_MAX = 2_048 * MIB;
/**
 * etcd allocates its WAL in files of 64 MB, so a small disk keeps room for two of them, up to a share of its size. A
 * snapshot may take the room of one, because there is no backup without it, and it is soon gone.
 */
const SMALL_DISK = { usual: { bytes: 128 * MIB, shareMax: 0.25 }, snapshot: { bytes: 64 * MIB, shareMax: 0.125 } };
type DiskUse = keyof typeof SMALL_DISK;
/** Our writes end at the reserve. With only this much of it left, something else is filling the disk. */
const CRITICAL = { share: 0.75, bytesMax: 512 * MIB };
const RESERVE_VARIABLE = 'ETCD_OPS_DISK_RESERVE_BYTES';
/** A stream checks the free space again after this many bytes, because other processes write to the disk, too. */
const POLL_BYTES = 16 * MIB;

export interface DiskRoom {
  freeBytes: number;
  /** Backups leave this much free, because the disk may be etcd's own. */
  reserveBytes: number;
}

/** Makes the error for a write that would take from the reserve. */
export type ReserveErrorFactory = (room: DiskRoom) => EtcdOpsError;

/**
 * Reads the free space of the disk that holds `directory`.
 * @throws EtcdOpsError CONFIG_INVALID; errors of `statfs`.
 */
export async function readDiskRoom(directory: string, use?: DiskUse): Promise<DiskRoom> {
  return roomOf(await statfs(directory), use);
}

export function roomOf({ bavail, blocks, bsize }: StatsFs, use: DiskUse = 'usual'): DiskRoom {
  // Some network and FUSE file systems report no size at all.
  if (blocks === 0) return { freeBytes: Infinity, reserveBytes: 0 };
  const least = Math.min(SMALL_DISK[use].bytes, blocks * bsize * SMALL_DISK[use].shareMax);
  const usual = Math.floor(Math.min(Math.max(least, blocks * bsize * RESERVE_SHARE), RESERVE_BYTES_MAX));
  return { freeBytes: bavail * bsize, reserveBytes: configuredReserve() ?? usual };
}

/** Returns whether so little of the reserve is left that an etcd on this disk may soon fail. */
export function isCriticallyFull({ freeBytes, reserveBytes }: DiskRoom): boolean {
  return freeBytes <= Math.min(reserveBytes * CRITICAL.share, CRITICAL.bytesMax);
}

/** Reads the free space, after caches have given way to a write of `bytes` that would take from the reserve. */
export async function makeRoom(directory: string, bytes: number, use?: DiskUse): Promise<DiskRoom> {
  const room = await readDiskRoom(directory, use);
  return evictCaches(directory, bytes + room.reserveBytes - room.freeBytes) ? await readDiskRoom(directory, use) : room;
}

/** Describes a disk for a message: `12 free bytes and a reserve of 10 (...)`. */
export function describeRoom({ freeBytes, reserveBytes }: DiskRoom): string {
  return `${freeBytes} free bytes and a reserve of ${reserveBytes} (${RESERVE_VARIABLE})`;
}

/** Throws the error from `refuse` unless `bytes` fit without using the reserve. Returns how many more bytes would fit. */
export async function requireRoom(
  directory: string,
  bytes: number,
  refuse: ReserveErrorFactory,
  use?: DiskUse,
): Promise<number> {
  const room = await makeRoom(directory, bytes, use);
  const leftBytes = room.freeBytes - room.reserveBytes - bytes;
  if (leftBytes < 0) throw refuse(room);
  return leftBytes;
}

/** Passes on chunks that are written to `directory`, and throws the error from `refuse` before a chunk that would take from the reserve. */
export async function* withinReserve<Chunk extends Uint8Array>(
  chunks: AsyncIterable<Chunk>,
  directory: string,
  refuse: ReserveErrorFactory,
  use?: DiskUse,
): AsyncGenerator<Chunk> {
  let allowedBytes = 0;
  for await (const chunk of chunks) {
    allowedBytes -= chunk.length;
    if (allowedBytes < 0) allowedBytes = Math.min(await requireRoom(directory, chunk.length, refuse, use), POLL_BYTES);
    yield chunk;
  }
}

/** Reads the disk reserve from the environment. It belongs to the host, so all stores and spools of the process share it. */
export function configuredReserve(): number | undefined {
  // oxlint-disable-next-line node/no-process-env -- stores are opened from specs, which travel between hosts
  const text = process.env[RESERVE_VARIABLE]?.trim() ?? '';
  if (text === '') return undefined;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `${RESERVE_VARIABLE} is a number of bytes, and ${text} is none`,
      zh: `${RESERVE_VARIABLE} 应为字节数，而 ${text} 不是`,
    },
  });
}
