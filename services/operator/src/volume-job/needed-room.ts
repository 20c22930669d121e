import { WAL_START_BYTES } from '@etcd-ops/core';

/** bbolt extends its file in steps of this size (DefaultAllocSize), and the first writes of a restored etcd take one. */
const GROWTH_BYTES = 16 * 1024 * 1024;

/** The database that a member has yet to get. */
export interface NewDatabase {
  bytes: number;
  /** A full that is unpacked beside it, and is gone before etcd starts. */
  unpackedBytes?: number | undefined;
}

/** After the database is written, only etcd's start needs more room. */
export const WRITTEN: NewDatabase = { bytes: 0 };

/** What a directory holds: a member's database, its log, or both. */
export type Content = 'data' | 'wal' | 'both';

/**
 * Returns the free space that these directories need on one disk. As for every restore, the disk's reserve does not apply
 * (disk-reserve.ts), so this is the least with which etcd starts and takes writes.
 */
export function neededRoom(
  directories: readonly { content: Content }[],
  { bytes, unpackedBytes = 0 }: NewDatabase,
): number {
  const databases = directories.filter(({ content }) => content !== 'wal').length;
  const logs = directories.filter(({ content }) => content !== 'data').length;
  return databases * bytes + Math.max(databases * unpackedBytes, databases * GROWTH_BYTES + logs * WAL_START_BYTES);
}

/** Lists the directories of a member. `wal` is absent if the log is in the data directory. */
export function directoriesOf<Place>(data: Place, wal: Place | undefined): { place: Place; content: Content }[] {
  return wal === undefined
    ? [{ place: data, content: 'both' }]
    : [
        { place: data, content: 'data' },
        { place: wal, content: 'wal' },
      ];
}
