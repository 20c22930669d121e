import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';

const SEGMENT_NAME = /^([0-9a-f]{16})-([0-9a-f]{16})\.wal$/;

export interface WalSegment {
  path: string;
  sequence: bigint;
  /** Raft index of the first entry that the segment may contain. */
  firstIndex: number;
}

/** Finds the segments of a write-ahead log, in order. Other files (`0.tmp`, `.broken`) are ignored, as etcd does. */
export function findWalSegments(walDir: string): WalSegment[] {
  return readdirSync(walDir)
    .toSorted()
    .flatMap((name): WalSegment[] => {
      const match = SEGMENT_NAME.exec(name);
      if (match === null) return [];
      const firstIndex = Number(BigInt(`0x${match[2]}`));
      return [{ path: join(walDir, name), sequence: BigInt(`0x${match[1]}`), firstIndex }];
    });
}

/**
 * Lists the segments of a write-ahead log that must be complete.
 * @throws EtcdOpsError WAL_DAMAGED when a segment is missing between two others.
 */
export function listWalSegments(walDir: string): WalSegment[] {
  const segments = findWalSegments(walDir);
  for (const [position, segment] of segments.entries()) {
    const before = segments[position - 1];
    if (before !== undefined && segment.sequence !== before.sequence + 1n) {
      throw new EtcdOpsError('WAL_DAMAGED', { message: `${walDir}: segments are missing before ${segment.path}` });
    }
  }
  return segments;
}

/**
 * Returns the segment that holds the entry at `index`, and all later segments. Older segments are not needed, because each segment begins
 * with the running CRC and the member's ids.
 */
export function segmentsFrom(segments: readonly WalSegment[], index: number): WalSegment[] {
  const position = segments.findLastIndex(({ firstIndex }) => firstIndex <= index);
  return segments.slice(Math.max(0, position));
}
