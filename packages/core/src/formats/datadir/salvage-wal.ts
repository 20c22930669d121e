import { crc32c } from '../../base/crc32c.ts';
import { Yielder } from '../../base/yielding.ts';
import { fileSource, type ByteSource } from './byte-source.ts';
import { ProtoError, ProtoMessage } from './proto-reader.ts';
import { readFrame } from './scan-wal.ts';
import { WAL_LENGTH_FIELD_BYTES, WAL_RECORD_TYPES } from './wal-format.ts';
import type { WalSegment } from './wal-segments.ts';

/** A raft log entry with a valid checksum. Its data stays in the segment until `EntryReader` reads it. */
export interface LogEntry {
  index: number;
  term: number;
  /** Whether the entry holds a client request, rather than a membership change or the empty entry of a new leader. */
  isRequest: boolean;
  path: string;
  /** The byte offset of the entry's record in the WAL segment. */
  offset: number;
  bytes: number;
}

/** Everything that can be recovered and verified from the segments of a damaged WAL. */
export interface SalvagedWal {
  clusterId: bigint | undefined;
  /**
   * Sequences ("runs") of consecutive log entries, in ascending order. A run has no missing entries. It also excludes any entry that an
   * unreadable part of the log might have overwritten.
   */
  runs: LogEntry[][];
  /** The highest commit index found in the recovered WAL records. */
  commit: number;
  /**
   * The commit index before the final batch of entries. etcd syncs each batch before it writes the next, so a power failure can leave only
   * the final batch incomplete.
   */
  syncedCommit: number;
  /** Whether a restore created this log. If so, the database was not empty when the log began. */
  isRestored: boolean;
  /** Whether the last record is followed only by the zeros that etcd preallocates. If so, there is no sign of lost records at the end. */
  hasCleanEnd: boolean;
}

interface WalRecord {
  type: number;
  crc: number;
  data: Buffer | undefined;
  /** The number of bytes that the record occupies in the WAL segment, including its length field and padding. */
  bytes: number;
}

/** WAL frames begin at offsets that are multiples of this number. */
const FRAME_ALIGNMENT = 8;
const ZEROS = Buffer.alloc(64 * 1024);
/** The first byte of every WAL record, which is the protobuf tag of the record's `type` field. */
const TYPE_TAG = 0x08;
/** The term of a cluster's bootstrap entries. No other entry has it, because the first election increases the term. */
const BOOTSTRAP_TERM = 1;

/**
 * Recovers every record with a valid checksum from a damaged etcd WAL, including records after the damage. Each record's CRC continues from
 * the previous record's CRC, so the first record after the damage cannot be verified. However, the CRC stored in that record makes it
 * possible to verify the record after it.
 */
export async function salvageWal(segments: readonly WalSegment[], signal?: AbortSignal): Promise<SalvagedWal> {
  const log = new RunBuilder();
  const yielder = new Yielder({ signal });
  // The CRC of the previous record. It is undefined at the start and after damage.
  let previousCrc: number | undefined;
  let hasCleanEnd = false;
  for (const { path } of segments) {
    using source = fileSource(path);
    hasCleanEnd = false;
    for (let offset = 0; offset < source.bytes;) {
      const record = readRecord(source, offset);
      if (record === undefined) {
        const next = skipZeros(source, offset);
        if (next === source.bytes) break;
        // These bytes are neither a record nor the zeros at the end. Try the next offset at which a frame could start.
        [previousCrc, hasCleanEnd, offset] = [undefined, false, Math.max(next, offset + FRAME_ALIGNMENT)];
        log.interrupt();
        if (yielder.due(FRAME_ALIGNMENT)) await yielder.turn();
        continue;
      }
      const hasValidCrc =
        previousCrc !== undefined &&
        record.crc === (record.data ? crc32c(record.data, previousCrc) >>> 0 : previousCrc);
      const isAccepted = hasValidCrc && log.add(record, { path, offset });
      if (!isAccepted) log.interrupt();
      previousCrc = record.crc;
      offset += record.bytes;
      hasCleanEnd = isAccepted && offset < source.bytes;
      if (yielder.due(record.bytes)) await yielder.turn();
    }
  }
  return { ...log.finish(), hasCleanEnd };
}

/** Reads the data of entries from their segments. */
export class EntryReader implements Disposable {
  #open: { path: string; source: ByteSource } | undefined;

  /** Returns a copy of the entry's data. */
  read({ path, offset }: LogEntry): Buffer {
    if (this.#open?.path !== path) {
      this[Symbol.dispose]();
      this.#open = { path, source: fileSource(path) };
    }
    const record = readRecord(this.#open.source, offset);
    if (record?.data === undefined) throw new Error(`${path} changed while it was read`);
    // Field 4 of a raft entry is its data.
    return Buffer.from(new ProtoMessage(record.data, [1, 2, 3, 4]).optionalBytes(4) ?? []);
  }

  [Symbol.dispose](): void {
    this.#open?.source[Symbol.dispose]();
    this.#open = undefined;
  }
}

/** Returns the record at an offset without checking its CRC, or undefined if the bytes are not a record. */
function readRecord(source: ByteSource, offset: number): WalRecord | undefined {
  if (source.bytes - offset <= WAL_LENGTH_FIELD_BYTES) return undefined;
  // This quick check rejects most offsets in a damaged region, and is much cheaper than parsing. No record is 4 GiB or larger, so bytes 4
  // to 6 of the length field are zero.
  const head = source.read(offset, WAL_LENGTH_FIELD_BYTES + 1);
  if (head[WAL_LENGTH_FIELD_BYTES] !== TYPE_TAG || head.readUIntLE(4, 3) !== 0) return undefined;
  try {
    const frame = readFrame(source, offset);
    if (frame === undefined) return undefined;
    const record = new ProtoMessage(frame.record, [1, 2, 3]);
    return { type: record.number(1), crc: record.number(2), data: record.optionalBytes(3), bytes: frame.bytes };
  } catch (error) {
    if (error instanceof ProtoError) return undefined;
    throw error;
  }
}

/** Skips zeros from `offset` on. Returns the next offset at which a frame could start, or the size of the file if only zeros remain. */
function skipZeros(source: ByteSource, offset: number): number {
  for (let at = offset; at < source.bytes; at += ZEROS.length) {
    const part = source.read(at, Math.min(ZEROS.length, source.bytes - at));
    if (part.equals(ZEROS.subarray(0, part.length))) continue;
    const first = part.findIndex((byte) => byte !== 0);
    return at + first - (first % FRAME_ALIGNMENT);
  }
  return source.bytes;
}

/** Assembles verified WAL records into runs of log entries. As in raft, the leader of a later term may replace uncommitted entries. */
class RunBuilder {
  #runs: LogEntry[][] = [];
  #clusterId: bigint | undefined;
  #commit = 0;
  #syncedCommit = 0;
  #isRestored = false;
  /** The commit index at the point where damage interrupted the sequence of entries. It is cleared when the next entry is added. */
  #commitAtInterruption: number | undefined;

  interrupt(): void {
    this.#commitAtInterruption ??= this.#commit;
  }

  /** Adds a record, and returns false if it is not a valid etcd record. */
  add({ type, data }: WalRecord, position: { path: string; offset: number }): boolean {
    if (type === WAL_RECORD_TYPES.crc) return true;
    try {
      // Fields: Metadata {2: cluster id}, HardState {1: term, 3: commit}, Snapshot {1: index, 2: term}, Entry {1: type, 2: term, 3: index}.
      const message = new ProtoMessage(data ?? Buffer.alloc(0), [1, 2, 3, 4]);
      if (type === WAL_RECORD_TYPES.metadata) this.#clusterId ??= message.varint(2);
      else if (type === WAL_RECORD_TYPES.hardState) this.#addHardState(message.number(1), message.number(3));
      else if (type === WAL_RECORD_TYPES.snapshot) this.#addSnapshot(message.number(1), message.number(2));
      else if (type === WAL_RECORD_TYPES.entry) {
        const bytes = message.optionalBytes(4)?.length ?? 0;
        // The entry type 0 is a normal entry.
        const isRequest = message.number(1) === 0 && bytes > 0;
        this.#addEntry({ index: message.number(3), term: message.number(2), isRequest, ...position, bytes });
      } else return false;
      return true;
    } catch (error) {
      if (error instanceof ProtoError) return false;
      throw error;
    }
  }

  finish(): Omit<SalvagedWal, 'hasCleanEnd'> {
    return {
      clusterId: this.#clusterId,
      runs: this.#runs,
      commit: this.#commit,
      syncedCommit: this.#syncedCommit,
      isRestored: this.#isRestored,
    };
  }

  get #lastEntry(): LogEntry | undefined {
    return this.#runs.at(-1)?.at(-1);
  }

  #addHardState(term: number, commit: number): void {
    this.#dropIfNewTerm(term);
    this.#commit = Math.max(this.#commit, commit);
  }

  /** Handles the mark of a raft snapshot. One that does not match the entries in this log came from the leader, and supersedes them. */
  #addSnapshot(index: number, term: number): void {
    // etcd begins every new log with a mark of index 0.
    if (index === 0) return;
    if (term === BOOTSTRAP_TERM) this.#isRestored = true;
    const run = this.#runs.at(-1);
    // Nothing is superseded if the snapshot is older than the last run, or matches one of its entries.
    if (run === undefined || index < run[0]!.index || run[index - run[0]!.index]?.term === term) return;
    this.interrupt();
    this.#dropIfNewTerm(term);
  }

  #addEntry(entry: LogEntry): void {
    const last = this.#lastEntry;
    this.#syncedCommit = this.#commit;
    if (last !== undefined && entry.index > last.index + 1) this.interrupt();
    const isInterrupted = this.#commitAtInterruption !== undefined;
    // A leader never replaces its own entries, so no entry can have been lost between two consecutive entries of the same term.
    const isNext = entry.index - 1 === last?.index && entry.term === last.term;
    this.#dropIfNewTerm(entry.term);
    this.#commitAtInterruption = undefined;
    // The entry replaces any earlier entries with its index or a higher one.
    this.#dropAbove(entry.index - 1);
    if ((isNext || !isInterrupted) && this.#lastEntry?.index === entry.index - 1) this.#runs.at(-1)!.push(entry);
    else this.#runs.push([entry]);
  }

  /** Drops the uncommitted entries if a later term follows damage, because its leader may have replaced them in the unreadable part. */
  #dropIfNewTerm(term: number): void {
    if (this.#commitAtInterruption !== undefined && term > (this.#lastEntry?.term ?? term)) {
      this.#dropAbove(this.#commitAtInterruption);
    }
  }

  #dropAbove(index: number): void {
    if ((this.#lastEntry?.index ?? 0) <= index) return;
    this.#runs = this.#runs.filter((run) => run[0]!.index <= index);
    const run = this.#runs.at(-1);
    if (run !== undefined) run.length = Math.min(run.length, index - run[0]!.index + 1);
  }
}
