import { statfsSync, type StatsFs } from 'node:fs';
import { statfs } from 'node:fs/promises';

/** The magic numbers of tmpfs and ramfs. Source: statfs(2). */
const IN_MEMORY: readonly number[] = [0x0102_1994, 0x8584_58f6];

export interface DiskSpace {
  /** It is Infinity on the network and FUSE file systems that report no size. */
  freeBytes: number;
  totalBytes: number;
  isInMemory: boolean;
}

/** Reads the file system that holds a path. It throws the errors of the system. */
export async function readDiskSpace(path: string): Promise<DiskSpace> {
  return toDiskSpace(await statfs(path));
}

/** As `readDiskSpace`. A mount that hangs would hold up the process, so this is not for the folder of a store. */
export function readDiskSpaceSync(path: string): DiskSpace {
  return toDiskSpace(statfsSync(path));
}

/** Blocks have the size `frsize` (statvfs(3)). In a folder of Docker Desktop, `bsize` is 256 times that. */
function toDiskSpace({ type, bavail, blocks, bsize, frsize }: StatsFs & { frsize?: number }): DiskSpace {
  const blockBytes = frsize || bsize;
  return {
    freeBytes: blocks === 0 ? Infinity : bavail * blockBytes,
    totalBytes: blocks * blockBytes,
    isInMemory: IN_MEMORY.includes(type),
  };
}
