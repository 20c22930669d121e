import { crc32c } from '../../base/crc32c.ts';
import { codecId, codecOfId, type Codec } from '../codec/codec.ts';
import { REVISION_KEY_BYTES } from '../rows/revision.ts';
import { ROW_BLOCK_COUNT_BYTES, ROW_ENTRY_BYTES } from '../rows/row-block.ts';
import { unknownVersion } from './delta-header.ts';
import {
  assertZero,
  BLOCK_ALIGNMENT_BYTES,
  BLOCK_HEADER_BYTES,
  damagedDelta,
  DELTA_BYTES_MAX,
  DELTA_BYTES_MIN,
  DELTA_FOOTER_BYTES,
  DELTA_HEADER_BYTES,
  DELTA_TAIL_BYTES,
  DELTA_VERSION,
  FOOTER_MAGIC,
  INDEX_ENTRY_BYTES,
  paddingAt,
  readSafeUint64,
  writeSafeUint64,
  type BlockSpan,
  type DeltaFacts,
} from './delta-format.ts';

/** The fields in the last 224 bytes of a delta. docs/internals/FORMAT.md has the byte offsets. */
export interface DeltaFooter extends DeltaFacts {
  rowsBlocks: number;
  leaseCount: number;
  timeCount: number;
  leases: BlockSpan | undefined;
  times: BlockSpan | undefined;
  index: BlockSpan;
  /** The CRC that the header must have, which shows that the header and the footer belong to the same delta. */
  headerCrc: number;
}

const CRC_OFFSET = DELTA_FOOTER_BYTES - 4;
/** The positions within the footer of each block's offset (u64) and length (u32). */
const SPAN_FIELDS = { leases: [16, 40], times: [24, 44], index: [32, 48] } as const;

export function encodeDeltaFooter(footer: Omit<DeltaFooter, 'sha256'>): Buffer {
  const bytes = Buffer.alloc(DELTA_FOOTER_BYTES);
  FOOTER_MAGIC.copy(bytes, 0);
  bytes.writeUInt16LE(DELTA_VERSION, 8);
  bytes.writeUInt16LE(DELTA_FOOTER_BYTES, 10);
  bytes.writeUInt32LE(footer.rowsBlocks, 12);
  for (const name of ['leases', 'times', 'index'] as const) {
    writeSafeUint64(bytes, footer[name]?.offset ?? 0, SPAN_FIELDS[name][0]);
    bytes.writeUInt32LE(footer[name]?.length ?? 0, SPAN_FIELDS[name][1]);
  }
  bytes.writeUInt32LE(footer.lastRevisionRows, 52);
  writeSafeUint64(bytes, footer.firstRevision, 56);
  writeSafeUint64(bytes, footer.lastRevision, 64);
  writeSafeUint64(bytes, footer.rowCount, 72);
  writeSafeUint64(bytes, footer.rowBytes, 80);
  writeSafeUint64(bytes, footer.firstObservedMs, 88);
  writeSafeUint64(bytes, footer.lastObservedMs, 96);
  bytes.write(footer.lastRevisionDigest, 104, 'hex');
  bytes.writeBigUInt64LE(footer.clusterId, 136);
  bytes.writeUInt32LE(footer.timeline, 144);
  bytes.writeUInt32LE(footer.leaseCount, 148);
  bytes.write(footer.epoch, 152, 'hex');
  bytes[168] = codecId(footer.codec);
  bytes.writeUInt32LE(footer.timeCount, 172);
  writeSafeUint64(bytes, footer.bytes, 176);
  bytes.writeUInt32LE(footer.headerCrc, 184);
  bytes.writeUInt32LE(crc32c(bytes.subarray(0, CRC_OFFSET)), CRC_OFFSET);
  return bytes;
}

/**
 * Decodes the last 224 bytes of a delta of `totalBytes` bytes. A watcher service needs only these bytes to find the revision at which to
 * resume capturing, and the digest of that revision. The footer's own CRC is verified. The SHA-256 is only returned, and is verified by
 * DeltaReader.verify and decodeDelta.
 * @throws EtcdOpsError DELTA_DAMAGED with the byte offset and the failed check.
 */
export function readDeltaFooter(tail: Buffer, totalBytes: number): DeltaFooter {
  const footerOffset = totalBytes - DELTA_TAIL_BYTES;
  if (totalBytes < DELTA_BYTES_MIN) throw damagedDelta(0, `${totalBytes} bytes are too few for a delta`);
  if (totalBytes > DELTA_BYTES_MAX) throw damagedDelta(0, `${totalBytes} bytes are more than a delta may have`);
  if (tail.length !== DELTA_TAIL_BYTES) {
    throw damagedDelta(footerOffset, `the tail must have ${DELTA_TAIL_BYTES} bytes, but has ${tail.length}`);
  }
  if (!tail.subarray(0, 8).equals(FOOTER_MAGIC)) {
    throw damagedDelta(footerOffset, 'there is no footer; the object may be truncated');
  }
  if (tail.readUInt16LE(8) !== DELTA_VERSION) throw unknownVersion(tail.readUInt16LE(8));
  if (tail.readUInt16LE(10) !== DELTA_FOOTER_BYTES) {
    throw damagedDelta(footerOffset + 10, 'the footer length must be 192 in version 1');
  }
  if (tail.readUInt32LE(CRC_OFFSET) !== crc32c(tail.subarray(0, CRC_OFFSET))) {
    throw damagedDelta(footerOffset, 'the footer fails its CRC');
  }
  const codec = codecOfId(tail[168]!);
  if (codec === undefined) throw damagedDelta(footerOffset + 168, `codec ${tail[168]} is unknown`);
  assertZero(tail, 169, 172, footerOffset);
  const footer = parseFields(tail, footerOffset, codec);
  assertConsistent(footer, totalBytes, footerOffset);
  return footer;
}

function parseFields(tail: Buffer, footerOffset: number, codec: Codec): DeltaFooter {
  const span = (name: keyof typeof SPAN_FIELDS): BlockSpan => ({
    offset: readSafeUint64(tail, SPAN_FIELDS[name][0], footerOffset),
    length: tail.readUInt32LE(SPAN_FIELDS[name][1]),
  });
  const optional = (block: BlockSpan): BlockSpan | undefined =>
    block.offset === 0 && block.length === 0 ? undefined : block;
  return {
    codec,
    rowsBlocks: tail.readUInt32LE(12),
    leases: optional(span('leases')),
    times: optional(span('times')),
    index: span('index'),
    lastRevisionRows: tail.readUInt32LE(52),
    firstRevision: readSafeUint64(tail, 56, footerOffset),
    lastRevision: readSafeUint64(tail, 64, footerOffset),
    rowCount: readSafeUint64(tail, 72, footerOffset),
    rowBytes: readSafeUint64(tail, 80, footerOffset),
    firstObservedMs: readSafeUint64(tail, 88, footerOffset),
    lastObservedMs: readSafeUint64(tail, 96, footerOffset),
    lastRevisionDigest: tail.toString('hex', 104, 136),
    clusterId: tail.readBigUInt64LE(136),
    timeline: tail.readUInt32LE(144),
    leaseCount: tail.readUInt32LE(148),
    epoch: tail.toString('hex', 152, 168),
    timeCount: tail.readUInt32LE(172),
    bytes: readSafeUint64(tail, 176, footerOffset),
    headerCrc: tail.readUInt32LE(184),
    sha256: tail.toString('hex', DELTA_FOOTER_BYTES, DELTA_TAIL_BYTES),
  };
}

/** Checks that a footer is plausible before its values are used to allocate memory. */
function assertConsistent(footer: DeltaFooter, totalBytes: number, footerOffset: number): void {
  const { firstRevision, lastRevision, rowCount, lastRevisionRows, rowsBlocks } = footer;
  if (footer.bytes !== totalBytes) {
    throw damagedDelta(footerOffset + 176, `it was written with ${footer.bytes} bytes and now has ${totalBytes}`);
  }
  if (footer.timeline === 0) {
    throw damagedDelta(footerOffset + 144, 'the timeline is 0, but timelines are counted from 1');
  }
  if (firstRevision === 0 || firstRevision > lastRevision) {
    throw damagedDelta(footerOffset + 56, `revisions ${firstRevision} to ${lastRevision} are not a valid range`);
  }
  // Each revision before the last has at least one row.
  if (rowCount < lastRevision - firstRevision + lastRevisionRows || lastRevisionRows === 0) {
    throw damagedDelta(
      footerOffset + 72,
      `${rowCount} rows are too few for revisions ${firstRevision} to ${lastRevision}`,
    );
  }
  if (rowsBlocks === 0 || rowsBlocks > rowCount) {
    throw damagedDelta(footerOffset + 12, `${rowsBlocks} blocks cannot hold ${rowCount} rows`);
  }
  if (rowsBlocks * BLOCK_HEADER_BYTES > totalBytes || rowsBlocks * INDEX_ENTRY_BYTES > DELTA_BYTES_MAX) {
    throw damagedDelta(footerOffset + 12, `${rowsBlocks} blocks do not fit into the object`);
  }
  const rowBytesMin = rowsBlocks * ROW_BLOCK_COUNT_BYTES + rowCount * (ROW_ENTRY_BYTES + REVISION_KEY_BYTES);
  if (footer.rowBytes < rowBytesMin || (footer.codec === 'none' && footer.rowBytes > totalBytes)) {
    throw damagedDelta(footerOffset + 80, `${rowCount} rows cannot have ${footer.rowBytes} bytes`);
  }
  if (footer.firstObservedMs > footer.lastObservedMs) {
    throw damagedDelta(footerOffset + 88, 'the observed times run backwards');
  }
  if (
    (footer.leases === undefined) !== (footer.leaseCount === 0) ||
    (footer.times === undefined) !== (footer.timeCount === 0)
  ) {
    throw damagedDelta(footerOffset + 16, 'a count of leases or times does not fit its block');
  }
  if ((footer.timeCount === 0) !== (footer.lastObservedMs === 0)) {
    throw damagedDelta(footerOffset + 96, 'the observed times do not fit their block');
  }
  assertBlocksContiguous(footer, footerOffset);
}

/** Checks that the blocks of a delta are contiguous and in order: rows, leases, times, index, and then the footer. */
function assertBlocksContiguous(footer: DeltaFooter, footerOffset: number): void {
  // Walk backwards from the footer. Each block must end where the one after it begins.
  let end = footerOffset;
  for (const name of ['index', 'times', 'leases'] as const) {
    const span = footer[name];
    if (span === undefined) continue;
    const paddedEnd = span.offset + span.length + paddingAt(span.length);
    const isValidSpan =
      span.length > BLOCK_HEADER_BYTES && span.offset % BLOCK_ALIGNMENT_BYTES === 0 && paddedEnd === end;
    if (!isValidSpan) {
      throw damagedDelta(
        footerOffset + SPAN_FIELDS[name][0],
        `the ${name} block cannot lie at ${span.offset} with ${span.length} bytes`,
      );
    }
    end = span.offset;
  }
  if (end < DELTA_HEADER_BYTES + footer.rowsBlocks * BLOCK_HEADER_BYTES) {
    throw damagedDelta(footerOffset + 12, `${footer.rowsBlocks} blocks do not fit before byte ${end}`);
  }
}

/** Returns the offset at which the blocks of rows end, and the delta's other blocks begin. */
export function rowsEnd(footer: DeltaFooter): number {
  return (footer.leases ?? footer.times ?? footer.index).offset;
}

/** Returns the metadata of a delta, without the fields that only its reader needs. */
export function deltaFacts(footer: DeltaFooter): DeltaFacts {
  const {
    rowsBlocks: _1,
    leaseCount: _2,
    timeCount: _3,
    leases: _4,
    times: _5,
    index: _6,
    headerCrc: _7,
    ...facts
  } = footer;
  return facts;
}
