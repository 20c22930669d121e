/**
 * Reads a file `msgs/<index>.blk` of a JetStream stream. The file is a series of records with little-endian numbers:
 *
 *     length u32 | sequence u64 | time u64 | subject length u16 | subject | [headers length u32 | headers] | payload | checksum u64
 *
 * Source: `writeMsgRecordLocked`, `msgFromBufEx` and `hashKeyForBlock` in nats-server's server/filestore.go.
 */
import { createHash } from 'node:crypto';
import { MsgHdrsImpl } from 'nats';
import type { StoredEvent } from '../events/stored-message.ts';
import { highwayHash64 } from './highway-hash.ts';

const HEAD_BYTES = 22;
const CHECKSUM_BYTES = 8;
/** This bit of the length is set if the message has headers. */
const HAS_HEADERS = 2 ** 31;
/** The two highest bits of the sequence mark an erased message and a tombstone. Neither record has any content. */
const FIRST_MARKED_SEQUENCE = 2n ** 62n;

export interface BlockSource {
  stream: string;
  index: number;
  /** The subject of all messages, by which the next record is found after a damaged one. */
  subject: string;
}

/** A range of bytes that contains no record with a correct checksum. */
export interface DamagedBytes {
  from: number;
  to: number;
}

/** Yields the messages of a block, and the damaged ranges between them. */
export function* readMessageBlock(block: Buffer, source: BlockSource): Generator<StoredEvent | DamagedBytes> {
  const checksumKey = createHash('sha256').update(`${source.stream}-${source.index}`).digest();
  let damagedFrom: number | undefined;
  for (let offset = 0; offset < block.length;) {
    const record = readRecord(block.subarray(offset), checksumKey);
    if (record === undefined) {
      damagedFrom ??= offset;
      // Search for the subject of the next record. The `+ 1` skips the subject of the damaged record itself.
      const subjectOffset = block.indexOf(source.subject, offset + HEAD_BYTES + 1);
      offset = subjectOffset === -1 ? block.length : subjectOffset - HEAD_BYTES;
      continue;
    }
    if (damagedFrom !== undefined) yield { from: damagedFrom, to: offset - 1 };
    damagedFrom = undefined;
    if (record.message !== undefined) yield record.message;
    offset += record.length;
  }
  if (damagedFrom !== undefined) yield { from: damagedFrom, to: block.length - 1 };
}

/** Reads the record at the start of `bytes`, or returns undefined if it is damaged. */
function readRecord(bytes: Buffer, checksumKey: Buffer): { length: number; message?: StoredEvent } | undefined {
  if (bytes.length < HEAD_BYTES + CHECKSUM_BYTES) return undefined;
  const hasHeaders = bytes.readUInt32LE(0) >= HAS_HEADERS;
  const length = bytes.readUInt32LE(0) % HAS_HEADERS;
  const subjectEnd = HEAD_BYTES + bytes.readUInt16LE(20);
  const [contentStart, contentEnd] = [subjectEnd + (hasHeaders ? 4 : 0), length - CHECKSUM_BYTES];
  if (length > bytes.length || contentStart > contentEnd) return undefined;
  const content = bytes.subarray(contentStart, contentEnd);
  // The checksum covers the sequence and the time (bytes 4 to 19), the subject, and the content.
  const hashed = Buffer.concat([bytes.subarray(4, 20), bytes.subarray(HEAD_BYTES, subjectEnd), content]);
  if (!highwayHash64(checksumKey, hashed).equals(bytes.subarray(contentEnd, length))) return undefined;
  const sequence = bytes.readBigUInt64LE(4);
  if (sequence >= FIRST_MARKED_SEQUENCE) return { length };
  // The checksum does not cover the length of the headers, so that length is checked against the empty line that ends them.
  const headersLength = hasHeaders ? bytes.readUInt32LE(subjectEnd) : 0;
  if (hasHeaders && content.indexOf('\r\n\r\n') + 4 !== headersLength) return undefined;
  const headers = hasHeaders ? MsgHdrsImpl.decode(content.subarray(0, headersLength)) : undefined;
  // The payload is copied, because readers free its memory.
  const payload = Buffer.from(content.subarray(headersLength));
  return { length, message: { sequence: Number(sequence), headers, payload } };
}
