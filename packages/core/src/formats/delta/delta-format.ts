import { EtcdOpsError } from '../../base/errors.ts';
import type { Codec } from '../codec/codec.ts';

/**
 * A delta contains the MVCC rows of consecutive revisions. Its layout is: header, rows blocks, leases, times, index, footer, SHA-256.
 * docs/internals/FORMAT.md documents the byte layout. Any change needs a new format version, and must also be made in that document.
 */
export const DELTA_VERSION = 1;
export const DELTA_HEADER_BYTES = 128;
export const DELTA_FOOTER_BYTES = 192;
export const DELTA_SHA256_BYTES = 32;
/** The size of a delta's tail, which consists of the footer and the SHA-256. Reading a delta begins with these bytes. */
export const DELTA_TAIL_BYTES = DELTA_FOOTER_BYTES + DELTA_SHA256_BYTES;
export const BLOCK_HEADER_BYTES = 48;
/** Every block begins at a multiple of this offset, so that the numbers in an uncompressed block can be read in place. */
export const BLOCK_ALIGNMENT_BYTES = 8;
export const INDEX_ENTRY_BYTES = 32;
export const TIME_ENTRY_BYTES = 16;

/**
 * The target size of a block of rows. A block ends before the row that would make it exceed this size. A single row that is larger than
 * this gets its own block.
 */
export const ROWS_BLOCK_BYTES_TARGET = 256 * 1024;
/** The maximum length of a block, whether compressed or not. */
export const DELTA_BLOCK_BYTES_MAX = 2 ** 30;
/** The maximum length of a delta, because the encoder and `decodeDelta` hold a whole delta in memory. DeltaReader has the same limit. */
export const DELTA_BYTES_MAX = 2 ** 31 - 1;
/** The size of the smallest possible delta: a header, one block of rows, an index with one entry, the footer and the SHA-256. */
export const DELTA_BYTES_MIN = DELTA_HEADER_BYTES + 2 * BLOCK_HEADER_BYTES + INDEX_ENTRY_BYTES + DELTA_TAIL_BYTES;

/**
 * The signature at the start of a delta. Like PNG's signature, it has a non-ASCII byte, CR LF, an end-of-file character and LF, so a
 * transfer in text mode changes it.
 */
export const HEADER_MAGIC = Buffer.from('89454f440d0a1a0a', 'hex');
export const FOOTER_MAGIC = Buffer.from('89454f460d0a1a0a', 'hex');
export const BLOCK_MAGIC = Buffer.from('BLK1', 'latin1');

export const BLOCK_TYPES = { rows: 1, leases: 2, times: 3, index: 4 } as const;
export type BlockType = keyof typeof BLOCK_TYPES;

export interface DeltaIdentity {
  clusterId: bigint;
  /** The number of the cluster's timeline, counted from 1. */
  timeline: number;
  /** The epoch of the watcher that captured the delta, as 32 lower-case hex digits. */
  epoch: string;
  /** Default: `none`. */
  codec?: Codec;
  /** Default: 1. */
  compressionLevel?: number;
}

export interface DeltaFacts {
  clusterId: bigint;
  timeline: number;
  epoch: string;
  codec: Codec;
  firstRevision: number;
  lastRevision: number;
  rowCount: number;
  /** The total size of the blocks of rows, before compression. */
  rowBytes: number;
  /** Milliseconds since the epoch. It is 0 if the time is unknown, as for changes that were read from a file. */
  firstObservedMs: number;
  lastObservedMs: number;
  /** The digest of the rows in `lastRevision`, in hex (see `RevisionDigest`). */
  lastRevisionDigest: string;
  lastRevisionRows: number;
  /** Size of the whole object. */
  bytes: number;
  /** The SHA-256 that is stored in the delta's last 32 bytes, in hex. It covers all preceding bytes. */
  sha256: string;
}

/** Records that etcd-ops had received `revision` and all earlier revisions from etcd by the time `observedMs`. */
export interface ObservedTime {
  revision: number;
  observedMs: number;
}

/** The position within a delta of one block of rows. */
export interface RowsBlockLocation {
  offset: number;
  storedBytes: number;
  rowCount: number;
  firstRevision: number;
  lastRevision: number;
}

/** Position of a block that the footer points to. The length counts header and stored bytes, not the padding. */
export interface BlockSpan {
  offset: number;
  length: number;
}

export function damagedDelta(offset: number, rule: string, cause?: unknown): EtcdOpsError {
  return new EtcdOpsError('DELTA_DAMAGED', { message: `Delta, byte ${offset}: ${rule}`, cause });
}

/** Number of zero bytes between `offset` and the next block. */
export function paddingAt(offset: number): number {
  return -offset & (BLOCK_ALIGNMENT_BYTES - 1);
}

/**
 * Reads a u64, which must be small enough for a JavaScript number to hold exactly. `base` is the offset of `bytes` in the delta, for the
 * error message.
 */
export function readSafeUint64(bytes: Buffer, offset: number, base: number): number {
  const value = bytes.readUInt32LE(offset + 4) * 0x1_0000_0000 + bytes.readUInt32LE(offset);
  if (!Number.isSafeInteger(value)) throw damagedDelta(base + offset, 'a number is larger than 2^53');
  return value;
}

export function writeSafeUint64(bytes: Buffer, value: number, offset: number): void {
  bytes.writeUInt32LE(value % 0x1_0000_0000, offset);
  bytes.writeUInt32LE(Math.floor(value / 0x1_0000_0000), offset + 4);
}

/** @throws EtcdOpsError DELTA_DAMAGED if a reserved byte is not zero. Version 1 of the format assigns no meaning to reserved bytes. */
export function assertZero(bytes: Buffer, from: number, to: number, base: number): void {
  for (let offset = from; offset < to; offset++) {
    if (bytes[offset] !== 0) throw damagedDelta(base + offset, 'a reserved byte is not zero');
  }
}
