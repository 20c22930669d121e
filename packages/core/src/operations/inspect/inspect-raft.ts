import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';
import { fileSource } from '../../formats/datadir/byte-source.ts';
import { ProtoError, ProtoMessage } from '../../formats/datadir/proto-reader.ts';
import { readRaftSnapshot, type RaftSnapshot } from '../../formats/datadir/raft-snapshot-reader.ts';
import { WAL_LENGTH_FIELD_BYTES } from '../../formats/datadir/wal-format.ts';
import { scanWal, type WalSummary } from '../../formats/datadir/scan-wal.ts';
import type { WalSegment } from '../../formats/datadir/wal-segments.ts';
import { v2KeysOf, v2WriteOf, type V2Keys } from './v2-store.ts';

/** A disk writes a sector completely or not at all. */
const SECTOR_BYTES = 512;

export interface InspectedWal extends WalSummary {
  /** Entries read, including those that a later leader overwrote. */
  entries: number;
  /** Entries that change the membership. */
  configChanges: number;
  /** Entries that write users' keys of the v2 store. */
  v2Writes: number;
}

/** Describes a single segment in the form that `listWalSegments` returns. */
export function walSegmentOf(path: string): WalSegment {
  const match = /^([0-9a-f]{16})-([0-9a-f]{16})\.wal/.exec(basename(path));
  const number = (hex: string | undefined): bigint => BigInt(`0x${hex ?? '0'}`);
  return { path, sequence: number(match?.[1]), firstIndex: Number(number(match?.[2])) };
}

/**
 * Reads WAL segments as etcd does, and counts their entries. It is stricter than etcd in two ways. The log must reach its committed index.
 * A record length that no write can have produced counts as damage, whereas etcd would truncate the log there.
 * @throws EtcdOpsError WAL_DAMAGED, CANCELLED.
 */
export async function inspectWal(segments: readonly WalSegment[], signal?: AbortSignal): Promise<InspectedWal> {
  const counts = { entries: 0, configChanges: 0, v2Writes: 0 };
  const summary = await scanWal(segments, signal, ({ type, data }) => {
    counts.entries++;
    if (type !== 0) counts.configChanges++;
    else if (v2WriteOf(data) !== undefined) counts.v2Writes++;
  });
  const { hardState, lastIndex, torn } = summary;
  if (torn !== undefined) refuseDamagedLength(torn);
  const reached = Math.max(lastIndex ?? 0, ...summary.snapshots.map(({ index }) => index));
  // A new segment repeats the hard state and has no entries yet.
  if (hardState !== undefined && lastIndex !== undefined && hardState.commit > reached) {
    throw new EtcdOpsError('WAL_DAMAGED', {
      message: `${segments.at(-1)?.path}: the log marks entry ${hardState.commit} as committed, but ends at ${reached}`,
    });
  }
  return { ...summary, ...counts };
}

/**
 * Throws if what looks like a torn last write is a corrupt length field. The field lies within one sector, so a crash leaves it either
 * correct or zero. A correct length cannot point past the end of a file that still ends in preallocated zeros.
 */
function refuseDamagedLength({ path, offset, rule }: NonNullable<WalSummary['torn']>): void {
  using source = fileSource(path);
  const bytesLeft = source.bytes - offset - WAL_LENGTH_FIELD_BYTES;
  const recordBytes = source.read(offset, WAL_LENGTH_FIELD_BYTES).readBigUInt64LE() & 0x00ff_ffff_ffff_ffffn;
  if (recordBytes <= BigInt(bytesLeft) || bytesLeft < SECTOR_BYTES) return;
  if (source.read(source.bytes - SECTOR_BYTES, SECTOR_BYTES).some((byte) => byte !== 0)) return;
  throw new EtcdOpsError('WAL_DAMAGED', {
    message: `${path}: the record at byte ${offset} has a damaged length field (${rule}). An interrupted write cannot explain this, because the file still ends with zeros`,
  });
}

export interface InspectedRaftSnapshot extends RaftSnapshot {
  v2: V2Keys;
}

/**
 * Reads a `.snap` file completely.
 * @throws EtcdOpsError RAFT_SNAPSHOT_DAMAGED.
 */
export function inspectRaftSnapshot(path: string): InspectedRaftSnapshot {
  // `readRaftSnapshot` verifies the CRC first, and limits the size.
  const snapshot = readRaftSnapshot(path);
  try {
    const body = new ProtoMessage(readFileSync(path), [1, 2]).bytes(2);
    return { ...snapshot, v2: v2KeysOf(new ProtoMessage(body, [1, 2]).bytes(1)) };
  } catch (error) {
    if (!(error instanceof ProtoError)) throw error;
    throw new EtcdOpsError('RAFT_SNAPSHOT_DAMAGED', { message: `${path}: ${error.message}`, cause: error });
  }
}
