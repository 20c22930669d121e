import { statfsSync, type StatsFs } from 'node:fs';
import { statfs } from 'node:fs/promises';

/** The magic numbers of tmpfs and ramfs. Source: statfs(2). */
const IN_MEMORY: readonly number[] = [0x0102_1994, 0x8584_58f6];
/** The magic number of overlayfs, which holds the writable layer of a container. Source: statfs(2). */
const OVERLAY = 0x794c_7630;

export interface DiskSpace {
  /** The free space. It is Infinity on network and FUSE file systems that report no size. */
  freeBytes: number;
  totalBytes: number;
  isInMemory: boolean;
}

/** Measures the file system that contains a path. System errors are thrown unchanged. */
export async function readDiskSpace(path: string): Promise<DiskSpace> {
  return toDiskSpace(await statfs(path));
}

/** Returns whether the files below a path are lost at a reboot, or with their container. It is false if that is unknown. */
export async function isEphemeral(path: string): Promise<boolean> {
  const stats = await statfs(path).catch(() => undefined);
  return stats !== undefined && [...IN_MEMORY, OVERLAY].includes(stats.type);
}

/** The blocking form of `readDiskSpace`. Do not use it for the directory of a store, because a hanging mount would block the process. */
export function readDiskSpaceSync(path: string): DiskSpace {
  return toDiskSpace(statfsSync(path));
}

/**
 * Converts the result of `statfs` to bytes. Block counts are in units of `frsize` (statvfs(3)). `bsize` is unreliable: in a directory
 * shared by Docker Desktop, it is 256 times `frsize`.
 */
function toDiskSpace({ type, bavail, blocks, bsize, frsize }: StatsFs & { frsize?: number }): DiskSpace {
  const blockBytes = frsize || bsize;
  return {
    freeBytes: blocks === 0 ? Infinity : bavail * blockBytes,
    totalBytes: blocks * blockBytes,
    isInMemory: IN_MEMORY.includes(type),
  };
}
