/**
 * Decides whether a write fits on a disk that etcd may use. Any work may fill a disk until only the reserve is left. If the user has set
 * the size of the reserve, only a restore may use it. With the default size, this table says how much of the reserve each kind of work may
 * use. If several rows apply, the most generous one counts.
 *
 * | work                       | may use                                                                      |
 * | -------------------------- | ---------------------------------------------------------------------------- |
 * | temporary files            | together a tenth of the free space, but not the space of one more WAL file   |
 * | an object of a local store | a tenth of the free space, but not the space of two WAL files                |
 * | a repair                   | all but the space of two WAL files                                           |
 * | any, if etcd is elsewhere  | all but a small margin                                                       |
 * | the files of a restore     | all                                                                          |
 */
import { freemem } from 'node:os';
import { evictCaches } from './cache-folders.ts';
import { readDiskSpace, type DiskSpace } from './disk-space.ts';
import { EtcdOpsError } from '../base/errors.ts';
import { containsEtcd } from './etcd-disk.ts';
import type { PodLimit } from './pod-limits.ts';
import { WAL_FILE_BYTES } from './wal-size.ts';
import type { Purpose } from './work-purpose.ts';

const MIB = 1024 * 1024;
/**
 * The default size of the reserved disk space, as a share of the disk. The size is capped at etcd's default quota. Backups leave this space
 * free for etcd's WAL and for a defragmentation.
 */
const RESERVE_SHARE = 0.1;
const RESERVE_BYTES_MAX = 2_048 * MIB;
/** The space for one WAL file, and for the growth of the database while that file fills. `shareMax` caps it on a tiny disk. */
const WAL_SPACE = { bytes: 64 * MIB, shareMax: 0.125 };
/** The share of the free space that routine work may use inside the default reserve, so that small jobs still run on a full disk. */
const SHARE_OF_FREE = 0.1;
/** On a disk that etcd does not use, this much stays free for a daemon's NATS and for small records. */
const MARGIN_BYTES = 16 * MIB;
/**
 * Files in a tmpfs may use this share of the free memory. The kernel does not attribute tmpfs files to any process. If they filled the
 * memory, the kernel would therefore kill unrelated processes.
 */
const SHARE_OF_MEMORY = 0.5;
/**
 * The free space at which a disk counts as critically full, as a fraction of the space that is reserved for etcd. If the free space falls
 * this low, a program other than etcd-ops is filling the disk.
 */
const CRITICAL = { share: 0.75, bytesMax: 512 * MIB };
export const RESERVE_VARIABLE = 'ETCD_OPS_DISK_RESERVE_BYTES';

export interface FreeSpace {
  freeBytes: number;
  /** Backups leave this much free, because etcd may use the same disk. */
  reserveBytes: number;
}

export interface Write {
  folder: string;
  bytes: number;
  /** `scratch` is a temporary file, `snapshot` is a temporary file that a backup depends on, and `stored` stays on the disk. */
  kind: 'scratch' | 'snapshot' | 'stored';
  purpose: Purpose;
  /**
   * Returns the size of the existing files that count towards the same size limit as this write. Measuring them requires reading
   * directories. This function is therefore called only if the write would use the reserved disk space, or goes to a tmpfs.
   */
  existingBytes: () => number;
}

/** Describes a write that was rejected for lack of space. All sizes include the existing files that share a size limit with the write. */
export interface Shortage extends FreeSpace {
  neededBytes: number;
  usableBytes: number;
  purpose: Purpose;
  /** Whether the directory is on a tmpfs, and free memory is the tighter limit. */
  isMemoryLimited: boolean;
  /** Set if the write exceeds the limit of a pod's volume, and not the space on the disk. */
  limit?: PodLimit;
  /** The number of other jobs in the same pod. It is set only if their files are the reason why the write does not fit. */
  crowdedBy?: number;
}

export async function readFreeSpace(directory: string): Promise<FreeSpace> {
  return withReserve(await readDiskSpace(directory), directory);
}

/**
 * Returns the size and free space of a disk, together with the amount of space that is reserved for etcd. The reserved space normally fits
 * at least two WAL files. While a temporary snapshot file is written, it needs to fit only one WAL file, because the snapshot is deleted
 * soon.
 */
export function withReserve(space: DiskSpace, folder: string, kind?: Write['kind']): FreeSpace {
  const { freeBytes, totalBytes } = space;
  // A file system that reports no size has no reserve.
  if (totalBytes === 0) return { freeBytes, reserveBytes: 0 };
  const minimumBytes = walSpaceBytes(space, folder) * (kind === 'snapshot' ? 1 : 2);
  const defaultBytes = Math.floor(Math.min(Math.max(minimumBytes, totalBytes * RESERVE_SHARE), RESERVE_BYTES_MAX));
  return { freeBytes, reserveBytes: configuredReserve() ?? defaultBytes };
}

/** Returns the space to keep free for one WAL file, or a share of the disk if it is tiny and etcd is not known to use it. */
function walSpaceBytes({ totalBytes }: DiskSpace, folder: string): number {
  const shareBytes = totalBytes * WAL_SPACE.shareMax;
  return shareBytes < WAL_SPACE.bytes && containsEtcd(folder) !== 'yes' ? shareBytes : WAL_SPACE.bytes;
}

/** Returns whether so little of the reserved disk space is left that an etcd on this disk may soon fail. */
export function isCriticallyFull({ freeBytes, reserveBytes }: FreeSpace): boolean {
  return freeBytes <= Math.min(reserveBytes * CRITICAL.share, CRITICAL.bytesMax);
}

/** Deletes cache entries if a write of `bytes` would use the reserved disk space. Returns the free space that is then available. */
export async function freeUpSpace(directory: string, bytes: number): Promise<FreeSpace> {
  const space = await readFreeSpace(directory);
  return evictCaches(directory, bytes + space.reserveBytes - space.freeBytes) ? await readFreeSpace(directory) : space;
}

export interface WriteVerdict {
  /** A lower bound of the number of bytes that could still be written after this write. */
  leftBytes: number;
  /** Set if the write is rejected. */
  shortage?: Shortage;
}

/** Decides whether one write fits on its disk, by the rules at the top of this file. */
export function judgeWrite(space: DiskSpace, write: Write): WriteVerdict {
  const { folder, bytes, kind, purpose } = write;
  // The temporary files of a restore may use everything, including the reserve.
  if (purpose === 'restore' && kind !== 'stored') return { leftBytes: Infinity };
  const { reserveBytes } = withReserve(space, folder, kind);
  const isDefaultReserve = configuredReserve() === undefined;
  const hasMemoryLimit = isDefaultReserve && space.isInMemory && kind !== 'stored';
  const leftBytes = space.freeBytes - reserveBytes - bytes;
  if (leftBytes >= 0 && !hasMemoryLimit) return { leftBytes };

  // The write reaches into the reserve, or goes to a tmpfs.
  // Some existing files count towards the same size limit as this write. Treat their space as free when calculating the limit, which would
  // otherwise shrink as those files grow.
  const existingBytes = write.existingBytes();
  const freeBytes = space.freeBytes + existingBytes;
  const neededBytes = bytes + existingBytes;
  // A reserve whose size the user has set may not be used.
  const withinReserveBytes = isDefaultReserve ? usableInReserve({ ...space, freeBytes }, write) : -Infinity;
  const diskLimitBytes = Math.max(freeBytes - reserveBytes, withinReserveBytes);
  const memoryLimitBytes = hasMemoryLimit ? (freemem() + existingBytes) * SHARE_OF_MEMORY : Infinity;
  const usableBytes = Math.floor(Math.min(diskLimitBytes, memoryLimitBytes));
  if (neededBytes <= usableBytes) return { leftBytes: usableBytes - neededBytes };
  const isMemoryLimited = memoryLimitBytes < diskLimitBytes;
  return {
    leftBytes: 0,
    shortage: { neededBytes, usableBytes: Math.max(0, usableBytes), freeBytes, reserveBytes, purpose, isMemoryLimited },
  };
}

/** Returns how many bytes a write may use if the reserve has its default size. The candidates are the rows of the table at the top. */
function usableInReserve(space: DiskSpace, { folder, kind, purpose }: Write): number {
  const { freeBytes } = space;
  const tenth = freeBytes * SHARE_OF_FREE;
  const aboveTwoWalFiles = freeBytes - 2 * walSpaceBytes(space, folder);
  // If the disk has no space for a WAL file even without the temporary files, rejecting the write would not help etcd.
  const forTemporaryFiles = freeBytes < WAL_FILE_BYTES ? tenth : Math.min(tenth, freeBytes - WAL_FILE_BYTES);
  const byKind = kind === 'stored' ? Math.min(tenth, aboveTwoWalFiles) : forTemporaryFiles;
  const forRepair = purpose === 'routine' ? 0 : aboveTwoWalFiles;
  const withoutEtcd = containsEtcd(folder) === 'no' ? freeBytes - Math.min(MARGIN_BYTES, tenth) : 0;
  return Math.max(byKind, forRepair, withoutEtcd);
}

/**
 * Reads the size of the reserved disk space from its environment variable. The size is a setting of the host, so it applies to all local
 * stores and spool directories of the process.
 */
export function configuredReserve(): number | undefined {
  // oxlint-disable-next-line node/no-process-env -- stores are opened from specs, which travel between hosts
  const text = process.env[RESERVE_VARIABLE]?.trim() ?? '';
  if (text === '') return undefined;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `${RESERVE_VARIABLE} must be a number of bytes, not ${text}`,
      zh: `${RESERVE_VARIABLE} 应为字节数，而 ${text} 不是`,
    },
  });
}
