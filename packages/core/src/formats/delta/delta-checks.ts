import { isEtcdOpsError } from '../../base/errors.ts';
import { decodeLeaseRecords, type LeaseRecord } from '../mvcc/lease-record.ts';
import { RowBlock } from '../rows/row-block.ts';
import { decodeBlock, type BlockHeader } from './delta-block.ts';
import { rowsEnd, type DeltaFooter } from './delta-footer.ts';
import {
  BLOCK_HEADER_BYTES,
  damagedDelta,
  DELTA_HEADER_BYTES,
  DELTA_SHA256_BYTES,
  DELTA_TAIL_BYTES,
  paddingAt,
  type ObservedTime,
  type RowsBlockLocation,
} from './delta-format.ts';
import { decodeDeltaHeader } from './delta-header.ts';
import { decodeIndex, decodeTimes } from './delta-tables.ts';
import type { RowSequence } from './row-sequence.ts';

export function assertDeltaHash(found: string, footer: DeltaFooter): void {
  if (found !== footer.sha256) {
    throw damagedDelta(footer.bytes - DELTA_SHA256_BYTES, 'the content does not match its SHA-256 checksum');
  }
}

/** Checks that a header and a footer belong to the same delta. `bytes` begins with the header. */
export function assertHeaderFits(bytes: Buffer, footer: DeltaFooter): void {
  const header = decodeDeltaHeader(bytes);
  const isSameDelta =
    bytes.readUInt32LE(DELTA_HEADER_BYTES - 4) === footer.headerCrc &&
    header.codec === footer.codec &&
    header.clusterId === footer.clusterId &&
    header.timeline === footer.timeline &&
    header.epoch === footer.epoch &&
    header.firstRevision === footer.firstRevision;
  if (!isSameDelta) throw damagedDelta(0, 'the header and the footer belong to different deltas');
}

/** Decodes the index block in `bytes`, and checks that the blocks of rows follow the header without gaps in bytes or revisions. */
export function decodeIndexBlock(bytes: Buffer, footer: DeltaFooter): RowsBlockLocation[] {
  const { header, plain } = decodeBlock(bytes, footer.index.offset, 'index');
  const locations = decodeIndex(plain, footer.index.offset);
  assertTable(header, locations.length, footer.rowsBlocks, footer, footer.index.offset);
  let offset = DELTA_HEADER_BYTES;
  let previousRevision = footer.firstRevision - 1;
  let rowCount = 0;
  for (const location of locations) {
    if (location.offset !== offset) {
      throw damagedDelta(footer.index.offset, `a rows block must begin at ${offset} and not at ${location.offset}`);
    }
    // A revision may be split over blocks, so a block may begin with the same revision that the previous block ended with.
    const follows =
      location.firstRevision === previousRevision + 1 ||
      (location.firstRevision === previousRevision && offset > DELTA_HEADER_BYTES);
    // Every revision has at least one row.
    const hasTooFewRows = location.rowCount <= location.lastRevision - location.firstRevision;
    if (!follows || location.lastRevision < location.firstRevision || hasTooFewRows) {
      throw damagedDelta(
        footer.index.offset,
        `rows ${location.firstRevision} to ${location.lastRevision} do not follow ${previousRevision}`,
      );
    }
    offset += BLOCK_HEADER_BYTES + location.storedBytes + paddingAt(location.storedBytes);
    previousRevision = location.lastRevision;
    rowCount += location.rowCount;
  }
  if (offset !== rowsEnd(footer)) {
    throw damagedDelta(footer.index.offset, `the rows blocks end at ${offset} and not at ${rowsEnd(footer)}`);
  }
  if (previousRevision !== footer.lastRevision || rowCount !== footer.rowCount) {
    throw damagedDelta(
      footer.index.offset,
      `the index ends at revision ${previousRevision} with ${rowCount} rows, which does not match the footer`,
    );
  }
  return locations;
}

/** Decodes a block of rows at the start of `bytes`, and checks that it matches its entry in the delta's index. */
export function decodeRowsBlock(bytes: Buffer, location: RowsBlockLocation, options: { crc?: boolean } = {}): RowBlock {
  const { header, plain } = decodeBlock(bytes, location.offset, 'rows', options);
  if (
    header.storedBytes !== location.storedBytes ||
    header.items !== location.rowCount ||
    header.firstRevision !== location.firstRevision ||
    header.lastRevision !== location.lastRevision
  ) {
    throw damagedDelta(location.offset, 'a rows block is not the one that the index describes');
  }
  const block = asDamage(location.offset, 'a rows block is malformed', () => RowBlock.parse(plain));
  if (block.rowCount !== header.items) {
    throw damagedDelta(location.offset, `a block of ${header.items} rows has ${block.rowCount}`);
  }
  const firstAndLast = asDamage(location.offset, 'a revision is invalid', () => [
    block.main(0),
    block.main(block.rowCount - 1),
  ]);
  if (firstAndLast[0] !== header.firstRevision || firstAndLast[1] !== header.lastRevision) {
    throw damagedDelta(
      location.offset,
      `the rows ${firstAndLast[0]} to ${firstAndLast[1]} do not match their block header`,
    );
  }
  return block;
}

export function assertTotals(sequence: RowSequence, rowBytes: number, footer: DeltaFooter): void {
  const totalsMatch =
    sequence.firstRevision === footer.firstRevision &&
    sequence.lastRevision === footer.lastRevision &&
    sequence.rowCount === footer.rowCount &&
    sequence.lastRevisionRows === footer.lastRevisionRows &&
    rowBytes === footer.rowBytes;
  if (!totalsMatch) throw damagedDelta(footer.bytes - DELTA_TAIL_BYTES, 'the rows do not match the footer');
  if (sequence.finishDigest() !== footer.lastRevisionDigest) {
    throw damagedDelta(
      footer.bytes - DELTA_TAIL_BYTES,
      `the rows of revision ${footer.lastRevision} do not have the recorded digest`,
    );
  }
}

export function decodeLeasesBlock(bytes: Buffer, footer: DeltaFooter): LeaseRecord[] {
  const { offset } = footer.leases!;
  const { header, plain } = decodeBlock(bytes, offset, 'leases');
  const records = asDamage(offset, 'the lease records are malformed', () => decodeLeaseRecords(plain));
  assertTable(header, records.length, footer.leaseCount, footer, offset);
  return records;
}

export function decodeTimesBlock(bytes: Buffer, footer: DeltaFooter): ObservedTime[] {
  const { offset } = footer.times!;
  const { header, plain } = decodeBlock(bytes, offset, 'times');
  const times = decodeTimes(plain, offset);
  assertTable(header, times.length, footer.timeCount, footer, offset);
  const first = times[0]!;
  const last = times.at(-1)!;
  const fits =
    first.revision >= footer.firstRevision &&
    last.revision <= footer.lastRevision &&
    first.observedMs === footer.firstObservedMs &&
    last.observedMs === footer.lastObservedMs;
  if (!fits) throw damagedDelta(offset, 'the times do not match the footer');
  return times;
}

/** Checks that a table block belongs to this delta, and that its content, its header and the footer agree on the number of entries. */
function assertTable(header: BlockHeader, found: number, expected: number, footer: DeltaFooter, offset: number): void {
  const belongs = header.firstRevision === footer.firstRevision && header.lastRevision === footer.lastRevision;
  if (belongs && found === expected && header.items === expected) return;
  throw damagedDelta(offset, `a table has ${found} entries, but the footer records ${expected}`);
}

/** Runs `decode`, which decodes one part of a delta. If it fails, the error is rethrown with that part's position in the delta. */
export function asDamage<T>(offset: number, rule: string, decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    if (isEtcdOpsError(error, 'ROW_BLOCK_DAMAGED') || isEtcdOpsError(error, 'MVCC_DAMAGED')) {
      throw damagedDelta(offset, rule, error);
    }
    throw error;
  }
}
