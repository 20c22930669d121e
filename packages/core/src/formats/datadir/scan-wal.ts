import { crc32c } from '../../base/crc32c.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { Yielder } from '../../base/yielding.ts';
import { fileSource, type ByteSource } from './byte-source.ts';
import { ProtoError, ProtoMessage } from './proto-reader.ts';
import { WAL_LENGTH_FIELD_BYTES, WAL_RECORD_TYPES, walLengthField, walPadding } from './wal-format.ts';
import type { WalSegment } from './wal-segments.ts';

/** etcd writes in sectors of this size. A sector of a record that contains only zeros never reached the disk (etcd server/storage/wal). */
const SECTOR_BYTES = 512;

export interface WalSnapshotMark {
  index: number;
  term: number;
}

/** Summary of a whole write-ahead log over all segments. */
export interface WalSummary {
  memberId: bigint;
  clusterId: bigint;
  segments: number;
  bytes: number;
  /** The index from which the log entries are contiguous. It is undefined if the log has no entries. */
  entriesFrom: number | undefined;
  /** Index of the last entry; undefined when there is none. */
  lastIndex: number | undefined;
  /** Term of the last entry; 0 when there is none. */
  lastTerm: number;
  hardState: { term: number; commit: number } | undefined;
  snapshots: WalSnapshotMark[];
  /** Set if the final record is incomplete. etcd truncates such a record at its next start. */
  torn: { path: string; offset: number; rule: string } | undefined;
}

/** An entry during the scan; `data` is a view that is valid during the call only. */
export interface ScannedEntry {
  /** The entry type: 0 for a normal entry, and any other value for a membership change. */
  type: number;
  index: number;
  data: Buffer;
}

/**
 * Reads all WAL segments, and tolerates the same defects as etcd does at startup. Any bytes may follow the end of the log in the last
 * segment, and a crash may have left the last record incomplete. Everything before that must be valid: the frames parse, the CRC continues
 * across segments, all records name the same member, and the indexes are contiguous. Memory use is bounded by the largest record.
 * @throws EtcdOpsError WAL_DAMAGED with the segment, the offset and the failed check.
 */
export async function scanWal(
  segments: readonly WalSegment[],
  signal?: AbortSignal,
  onEntry?: (entry: ScannedEntry) => void,
): Promise<WalSummary> {
  const scan = new WalScan(onEntry);
  const yielder = new Yielder({ signal });
  for (const [position, { path }] of segments.entries()) {
    using source = fileSource(path);
    const isLast = position === segments.length - 1;
    let offset = 0;
    scan.beginSegment(source.bytes);
    try {
      for (;;) {
        const frame = readFrame(source, offset);
        if (frame === undefined) break;
        scan.add(frame.record);
        offset += frame.bytes;
        if (yielder.due(frame.bytes)) await yielder.turn();
      }
    } catch (error) {
      if (!(error instanceof ProtoError)) throw error;
      const rule = error.message;
      // Only the end of the last segment may be incomplete.
      if (!isLast || !isTorn(source, offset, error)) {
        throw new EtcdOpsError('WAL_DAMAGED', { message: `${path}: at byte ${offset}: ${rule}` });
      }
      scan.torn = { path, offset, rule };
    }
  }
  return scan.finish(segments);
}

class FrameBeyondEnd extends ProtoError {}

interface Frame {
  record: Buffer;
  /** Size including length field and padding. */
  bytes: number;
}

/** Returns the record at `offset`, or undefined if the segment's preallocated zeros begin there. A bad length throws ProtoError. */
export function readFrame(source: ByteSource, offset: number): Frame | undefined {
  if (source.bytes - offset < WAL_LENGTH_FIELD_BYTES) return undefined;
  const lengthField = source.read(offset, WAL_LENGTH_FIELD_BYTES).readBigUInt64LE();
  if (lengthField === 0n) return undefined;
  // The low 56 bits are the record's length, and the top byte describes its padding.
  const recordBytes = Number(lengthField & 0x00ff_ffff_ffff_ffffn);
  const padding = walPadding(recordBytes);
  if (recordBytes + padding > source.bytes - offset - WAL_LENGTH_FIELD_BYTES) {
    throw new FrameBeyondEnd(`a record of ${recordBytes} bytes extends past the end of the file`);
  }
  if (lengthField !== walLengthField(recordBytes)) {
    throw new ProtoError(`the length field 0x${lengthField.toString(16)} is invalid`);
  }
  const record = source.read(offset + WAL_LENGTH_FIELD_BYTES, recordBytes);
  return { record, bytes: WAL_LENGTH_FIELD_BYTES + recordBytes + padding };
}

/**
 * Returns whether a record was only partly written, by etcd's rule (wal/decoder.go, isTornEntry). Either the file ends within the record,
 * or one of the record's sectors contains only zeros.
 */
function isTorn(source: ByteSource, offset: number, error: ProtoError): boolean {
  if (error instanceof FrameBeyondEnd) return true;
  let start = offset + WAL_LENGTH_FIELD_BYTES;
  const recordBytes = Number(source.read(offset, WAL_LENGTH_FIELD_BYTES).readBigUInt64LE() & 0x00ff_ffff_ffff_ffffn);
  const end = start + recordBytes + walPadding(recordBytes);
  while (start < end) {
    const length = Math.min(SECTOR_BYTES - (start % SECTOR_BYTES), end - start);
    if (source.read(start, length).every((byte) => byte === 0)) return true;
    start += length;
  }
  return false;
}

class WalScan {
  torn: WalSummary['torn'];
  #crc: number | undefined;
  #bytes = 0;
  #segmentRecords = 0;
  #identity: { memberId: bigint; clusterId: bigint } | undefined;
  #entriesFrom: number | undefined;
  #lastIndex: number | undefined;
  #lastTerm = 0;
  #hardState: WalSummary['hardState'];
  readonly #snapshots: WalSnapshotMark[] = [];
  readonly #onEntry: ((entry: ScannedEntry) => void) | undefined;

  constructor(onEntry: ((entry: ScannedEntry) => void) | undefined) {
    this.#onEntry = onEntry;
  }

  beginSegment(bytes: number): void {
    this.#bytes += bytes;
    this.#segmentRecords = 0;
  }

  add(bytes: Buffer): void {
    // walpb.Record {1: type, 2: crc, 3: data}
    const record = new ProtoMessage(bytes, [1, 2, 3]);
    const type = record.number(1);
    const crc = record.number(2);
    const data = record.optionalBytes(3);
    this.#segmentRecords++;
    if (type === WAL_RECORD_TYPES.crc) {
      // The first segment's CRC cannot be checked, because it continues from older segments that etcd has purged.
      if (this.#crc !== undefined && crc !== this.#crc) {
        throw new ProtoError('the CRC does not continue that of the previous segment');
      }
      this.#crc = crc;
      return;
    }
    if (this.#segmentRecords === 1) throw new ProtoError(`the first record has type ${type}, not that of a CRC`);
    if (data !== undefined) this.#crc = crc32c(data, this.#crc ?? 0) >>> 0;
    if (crc !== this.#crc) {
      throw new ProtoError(
        `the CRC is 0x${crc.toString(16)}, but the records have the CRC 0x${(this.#crc ?? 0).toString(16)}`,
      );
    }
    this.#interpret(type, data ?? Buffer.alloc(0));
  }

  finish(segments: readonly WalSegment[]): WalSummary {
    if (this.#identity === undefined) {
      const { torn } = this;
      const why = torn === undefined ? '' : `; the log is truncated at byte ${torn.offset}: ${torn.rule}`;
      throw new EtcdOpsError('WAL_DAMAGED', {
        message: `${torn?.path ?? segments[0]?.path ?? 'The write-ahead log'}: no record contains the member id${why}`,
      });
    }
    return {
      ...this.#identity,
      segments: segments.length,
      bytes: this.#bytes,
      entriesFrom: this.#entriesFrom,
      lastIndex: this.#lastIndex,
      lastTerm: this.#lastTerm,
      hardState: this.#hardState,
      snapshots: this.#snapshots,
      torn: this.torn,
    };
  }

  #interpret(type: number, data: Buffer): void {
    switch (type) {
      case WAL_RECORD_TYPES.metadata: {
        const metadata = new ProtoMessage(data, [1, 2]);
        return this.#identify({ memberId: metadata.varint(1), clusterId: metadata.varint(2) });
      }
      case WAL_RECORD_TYPES.entry: {
        // raftpb.Entry {1: type, 2: term, 3: index, 4: data}
        const entry = new ProtoMessage(data, [1, 2, 3, 4]);
        const index = entry.number(3);
        this.#addEntry(index);
        this.#lastTerm = entry.number(2);
        this.#onEntry?.({ type: entry.number(1), index, data: entry.optionalBytes(4) ?? Buffer.alloc(0) });
        return;
      }
      case WAL_RECORD_TYPES.hardState: {
        // raftpb.HardState {1: term, 2: vote, 3: commit}
        const state = new ProtoMessage(data, [1, 2, 3]);
        this.#hardState = { term: state.number(1), commit: state.number(3) };
        return;
      }
      case WAL_RECORD_TYPES.snapshot: {
        const snapshot = new ProtoMessage(data, [1, 2, 3]);
        this.#snapshots.push({ index: snapshot.number(1), term: snapshot.number(2) });
        return;
      }
      default:
        throw new ProtoError(`record type ${type} is unknown`);
    }
  }

  #identify(found: { memberId: bigint; clusterId: bigint }): void {
    const before = this.#identity;
    if (before !== undefined && (before.memberId !== found.memberId || before.clusterId !== found.clusterId)) {
      throw new ProtoError('two metadata records name different members');
    }
    this.#identity = found;
  }

  /**
   * Records the index of a log entry. Indexes need not increase by one: a new leader may overwrite entries, and after a snapshot from the
   * leader, entries continue above the snapshot's index.
   */
  #addEntry(index: number): void {
    if (this.#lastIndex === undefined || this.#entriesFrom === undefined || index > this.#lastIndex + 1) {
      this.#entriesFrom = index;
    } else if (index < this.#entriesFrom) {
      this.#entriesFrom = index;
    }
    this.#lastIndex = index;
  }
}
