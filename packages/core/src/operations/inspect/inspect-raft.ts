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

/** The size of a disk sector. A disk writes a sector either completely or not at all. */
const SECTOR_BYTES = 512;

export interface InspectedWal extends WalSummary {
  /** The number of raft entries in the log, including those that a later leader overwrote. */
  entries: number;
  /** The number of raft entries that change the cluster membership. */
  configChanges: number;
  /** The number of raft entries that write user keys through etcd's v2 API. */
  v2Writes: number;
}

/** Describes one WAL file as `listWalSegments` would. Its name is `<sequence>-<first index>.wal` in hex, or else both numbers are 0. */
export function walSegmentOf(path: string): WalSegment {
  const match = /^([0-9a-f]{16})-([0-9a-f]{16})\.wal/.exec(basename(path));
  const parseHex = (hex: string | undefined): bigint => BigInt(`0x${hex ?? '0'}`);
  return { path, sequence: parseHex(match?.[1]), firstIndex: Number(parseHex(match?.[2])) };
}

/**
 * Reads WAL segments as etcd does, and counts their entries. This function is stricter than etcd in two ways. First, the log must contain
 * all entries up to its committed index. Second, an impossible record length is reported as damage, whereas etcd would truncate the log at
 * that record.
 */
export async function inspectWal(segments: readonly WalSegment[], signal?: AbortSignal): Promise<InspectedWal> {
  const counts = { entries: 0, configChanges: 0, v2Writes: 0 };
  const summary = await scanWal(segments, signal, ({ type, data }) => {
    counts.entries++;
    // The type 0 is a normal entry.
    if (type !== 0) counts.configChanges++;
    else if (v2WriteOf(data) !== undefined) counts.v2Writes++;
  });
  const { hardState, lastIndex, torn } = summary;
  if (torn !== undefined) refuseDamagedLength(torn);
  const logEnd = Math.max(lastIndex ?? 0, ...summary.snapshots.map(({ index }) => index));
  // Check that the log contains all committed entries. Skip the check if the log has no entries at all. That is normal for a new WAL
  // segment, which contains only a copy of raft's HardState.
  if (hardState !== undefined && lastIndex !== undefined && hardState.commit > logEnd) {
    throw new EtcdOpsError('WAL_DAMAGED', {
      message: `${segments.at(-1)?.path}: the log marks entry ${hardState.commit} as committed, but ends at ${logEnd}`,
    });
  }
  return { ...summary, ...counts };
}

/**
 * Throws if the last WAL record has a corrupt length field, which makes the record look incomplete.
 *
 * A crash cannot corrupt the length field. The field lies within one disk sector, so it is written either completely or not at all. etcd
 * preallocates WAL files with zeros, so a file that still ends in zeros had enough space for the record. In such a file, a length that
 * points past the end must be corrupt.
 */
function refuseDamagedLength({ path, offset, rule }: NonNullable<WalSummary['torn']>): void {
  using source = fileSource(path);
  const bytesLeft = source.bytes - offset - WAL_LENGTH_FIELD_BYTES;
  // The low 56 bits of the length field are the record's length.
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

/** Reads a `.snap` file completely. Damage throws RAFT_SNAPSHOT_DAMAGED. */
export function inspectRaftSnapshot(path: string): InspectedRaftSnapshot {
  // Call `readRaftSnapshot` first, because it verifies the CRC and rejects a file that is too large.
  const snapshot = readRaftSnapshot(path);
  try {
    // The protobuf fields are {1: CRC, 2: raftpb.Snapshot {1: v2 store as JSON, 2: metadata}}.
    const body = new ProtoMessage(readFileSync(path), [1, 2]).bytes(2);
    return { ...snapshot, v2: v2KeysOf(new ProtoMessage(body, [1, 2]).bytes(1)) };
  } catch (error) {
    if (!(error instanceof ProtoError)) throw error;
    throw new EtcdOpsError('RAFT_SNAPSHOT_DAMAGED', { message: `${path}: ${error.message}`, cause: error });
  }
}
