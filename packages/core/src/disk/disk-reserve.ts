/**
 * The rule for room on a disk that may be etcd's own. All work may fill a disk up to its reserve. Inside a reserve that
 * the user has set, only a restore goes on. Inside the default reserve, the most generous row that applies counts:
 *
 * | work                    | may take                                                                          |
 * | ----------------------- | --------------------------------------------------------------------------------- |
 * | temporary files         | together a tenth of the free space, but not the room of etcd's last WAL file      |
 * | an object of a store    | a tenth of the free space, but not the space of two WAL files                     |
 * | a repair                | all but two WAL files                                                             |
 * | any, where etcd is not  | all but a margin                                                                  |
 * | the files of a restore  | all                                                                               |
 */
import { freemem } from 'node:os';
import { evictCaches } from './cache-folders.ts';
import { readDiskSpace, type DiskSpace } from './disk-space.ts';
import { EtcdOpsError } from '../base/errors.ts';
import { holdsEtcd } from './etcd-disk.ts';
import type { PodLimit } from './pod-limits.ts';
import { WAL_FILE_BYTES } from './wal-size.ts';
import type { Purpose } from './work-purpose.ts';

const MIB = 1024 * 1024;
/**
 * The reserve is disk space that backups leave free for etcd's WAL and a defragmentation: this share of the disk, up to etcd's default
 * quota.
 */
const RESERVE_SHARE = 0.1;
const RESERVE_BYTES_MAX = 2_048 * MIB;
/** The space for one WAL file and the growth of the database meanwhile. */
const WAL_ROOM = { bytes: 64 * MIB, shareMax: 0.125 };
const SHARE_OF_FREE = 0.1;
/** On a disk without etcd, this much stays free for a daemon's NATS and for records. */
const MARGIN_BYTES = 16 * MIB;
/** Files in memory count for no process, so the kernel would kill others for them. */
const SHARE_OF_MEMORY = 0.5;
/** With only this much of the reserve left, something else is filling the disk. */
const CRITICAL = { share: 0.75, bytesMax: 512 * MIB };
export const RESERVE_VARIABLE = 'ETCD_OPS_DISK_RESERVE_BYTES';

export interface DiskRoom {
  freeBytes: number;
  /** Backups leave this much free, because the disk may be etcd's own. */
  reserveBytes: number;
}

export interface Write {
  folder: string;
  bytes: number;
  /** A `snapshot` is a temporary file without which there is no backup. What is `stored` stays on the disk. */
  kind: 'scratch' | 'snapshot' | 'stored';
  purpose: Purpose;
  /** Measures what counts together with this write and is on the disk already. It is called only where that matters. */
  heldBytes: () => number;
}

/** The facts of a refused write. All sizes include what was held already. */
export interface Shortage extends DiskRoom {
  neededBytes: number;
  usableBytes: number;
  purpose: Purpose;
  isOfMemory: boolean;
  /** Set if the limit of a pod's volume refuses the write, and not the disk. */
  limit?: PodLimit;
  /** The number of other jobs in the pod, if the write would fit without them. */
  crowdedBy?: number;
}

/**
 * Reads the free space of the disk that holds `directory`.
 * @throws EtcdOpsError CONFIG_INVALID; errors of `statfs`.
 */
export async function readDiskRoom(directory: string): Promise<DiskRoom> {
  return roomOf(await readDiskSpace(directory), directory);
}

/** The reserve of a small disk has room for two WAL files. A snapshot may take that of one, because it is soon gone. */
export function roomOf(space: DiskSpace, folder: string, kind?: Write['kind']): DiskRoom {
  const { freeBytes, totalBytes } = space;
  if (totalBytes === 0) return { freeBytes, reserveBytes: 0 };
  const least = walRoom(space, folder) * (kind === 'snapshot' ? 1 : 2);
  const usual = Math.floor(Math.min(Math.max(least, totalBytes * RESERVE_SHARE), RESERVE_BYTES_MAX));
  return { freeBytes, reserveBytes: configuredReserve() ?? usual };
}

/** A tiny disk keeps a share of its size instead of a WAL file, unless etcd is known to use it. */
function walRoom({ totalBytes }: DiskSpace, folder: string): number {
  const shareBytes = totalBytes * WAL_ROOM.shareMax;
  return shareBytes < WAL_ROOM.bytes && holdsEtcd(folder) !== 'yes' ? shareBytes : WAL_ROOM.bytes;
}

/** Returns whether so little of the reserve is left that an etcd on this disk may soon fail. */
export function isCriticallyFull({ freeBytes, reserveBytes }: DiskRoom): boolean {
  return freeBytes <= Math.min(reserveBytes * CRITICAL.share, CRITICAL.bytesMax);
}

/** Reads the free space, after caches have given way to a write of `bytes` that would take from the reserve. */
export async function makeRoom(directory: string, bytes: number): Promise<DiskRoom> {
  const room = await readDiskRoom(directory);
  return evictCaches(directory, bytes + room.reserveBytes - room.freeBytes) ? await readDiskRoom(directory) : room;
}

/** Applies the rule. After a write that passes, at least `leftBytes` more would. */
export function judgeWrite(space: DiskSpace, write: Write): { leftBytes: number; shortage?: Shortage } {
  const { folder, bytes, kind, purpose } = write;
  if (purpose === 'restore' && kind !== 'stored') return { leftBytes: Infinity };
  const { reserveBytes } = roomOf(space, folder, kind);
  const isDefault = configuredReserve() === undefined;
  const sparesMemory = isDefault && space.isInMemory && kind !== 'stored';
  const leftBytes = space.freeBytes - reserveBytes - bytes;
  if (leftBytes >= 0 && !sparesMemory) return { leftBytes };

  // What we hold counts as free, so that the limit stays the same while our files grow.
  const heldBytes = write.heldBytes();
  const freeBytes = space.freeBytes + heldBytes;
  const neededBytes = bytes + heldBytes;
  const inReserve = isDefault ? usableInReserve({ ...space, freeBytes }, write) : -Infinity;
  const onDisk = Math.max(freeBytes - reserveBytes, inReserve);
  const inMemory = sparesMemory ? (freemem() + heldBytes) * SHARE_OF_MEMORY : Infinity;
  const usableBytes = Math.floor(Math.min(onDisk, inMemory));
  if (neededBytes <= usableBytes) return { leftBytes: usableBytes - neededBytes };
  const isOfMemory = inMemory < onDisk;
  return {
    leftBytes: 0,
    shortage: { neededBytes, usableBytes: Math.max(0, usableBytes), freeBytes, reserveBytes, purpose, isOfMemory },
  };
}

function usableInReserve(space: DiskSpace, { folder, kind, purpose }: Write): number {
  const { freeBytes } = space;
  const tenth = freeBytes * SHARE_OF_FREE;
  const aboveTwoWalFiles = freeBytes - 2 * walRoom(space, folder);
  // Where no WAL file fits even without us, a refusal would gain etcd nothing.
  const temporary = freeBytes < WAL_FILE_BYTES ? tenth : Math.min(tenth, freeBytes - WAL_FILE_BYTES);
  return Math.max(
    kind === 'stored' ? Math.min(tenth, aboveTwoWalFiles) : temporary,
    purpose === 'routine' ? 0 : aboveTwoWalFiles,
    holdsEtcd(folder) === 'no' ? freeBytes - Math.min(MARGIN_BYTES, tenth) : 0,
  );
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
