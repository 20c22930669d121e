import { WAL_START_BYTES } from '@etcd-ops/core';

/** bbolt extends its file in steps of this size (DefaultAllocSize). The first writes to a restored etcd cause one such step. */
const GROWTH_BYTES = 16 * 1024 * 1024;

/** The size of the database that will be written to a member's volume. */
export interface NewDatabase {
  bytes: number;
  /** The size of a full snapshot that is temporarily unpacked next to the database, and removed before etcd starts. */
  unpackedBytes?: number | undefined;
}

/** The `NewDatabase` value for a database that is already written. More disk space is then needed only for etcd to start. */
export const WRITTEN: NewDatabase = { bytes: 0 };

/** What a directory contains: a member's database, its WAL, or both. */
export type Content = 'data' | 'wal' | 'both';

/**
 * Returns the free space that these directories need on one disk. This is the minimum with which etcd starts and accepts writes. It does
 * not include the safety margin of disk-reserve.ts, which restores do not apply.
 */
export function neededSpace(
  directories: readonly { content: Content }[],
  { bytes, unpackedBytes = 0 }: NewDatabase,
): number {
  const databases = directories.filter(({ content }) => content !== 'wal').length;
  const logs = directories.filter(({ content }) => content !== 'data').length;
  return databases * bytes + Math.max(databases * unpackedBytes, databases * GROWTH_BYTES + logs * WAL_START_BYTES);
}

/** Lists the directories of a member. `wal` is undefined if the WAL is inside the data directory. */
export function directoriesOf<Location>(
  data: Location,
  wal: Location | undefined,
): { location: Location; content: Content }[] {
  return wal === undefined
    ? [{ location: data, content: 'both' }]
    : [
        { location: data, content: 'data' },
        { location: wal, content: 'wal' },
      ];
}
