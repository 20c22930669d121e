import assert from 'node:assert/strict';
import { crc32c } from '../../base/crc32c.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { codecId, codecOfId, type Codec } from '../codec/codec.ts';
import {
  assertZero,
  damagedDelta,
  DELTA_HEADER_BYTES,
  DELTA_VERSION,
  HEADER_MAGIC,
  readSafeUint64,
  writeSafeUint64,
} from './delta-format.ts';

/** The first 128 bytes of a delta. docs/internals/FORMAT.md has the byte offsets. */
export interface DeltaHeader {
  codec: Codec;
  clusterId: bigint;
  timeline: number;
  epoch: string;
  firstRevision: number;
}

const EPOCH = /^[0-9a-f]{32}$/;
const CRC_OFFSET = DELTA_HEADER_BYTES - 4;
const KEY_ID_OFFSET = 48;

export function encodeDeltaHeader(header: DeltaHeader): Buffer {
  assert(EPOCH.test(header.epoch), 'an epoch is 32 lower-case hex digits');
  assert(
    Number.isInteger(header.timeline) && header.timeline > 0 && header.timeline < 2 ** 32,
    'a timeline is a positive u32',
  );
  const bytes = Buffer.alloc(DELTA_HEADER_BYTES);
  HEADER_MAGIC.copy(bytes, 0);
  bytes.writeUInt16LE(DELTA_VERSION, 8);
  bytes.writeUInt16LE(DELTA_HEADER_BYTES, 10);
  bytes[12] = codecId(header.codec);
  bytes.writeBigUInt64LE(header.clusterId, 16);
  bytes.writeUInt32LE(header.timeline, 24);
  bytes.write(header.epoch, 32, 'hex');
  writeSafeUint64(bytes, header.firstRevision, 64);
  bytes.writeUInt32LE(crc32c(bytes.subarray(0, CRC_OFFSET)), CRC_OFFSET);
  return bytes;
}

export function decodeDeltaHeader(bytes: Buffer): DeltaHeader {
  if (bytes.length < DELTA_HEADER_BYTES) throw damagedDelta(0, `${bytes.length} bytes are too few for a header`);
  if (!bytes.subarray(0, 8).equals(HEADER_MAGIC)) {
    throw damagedDelta(0, 'it does not start with the signature of a delta');
  }
  // Check the format version before the checksum, because a later version may store its checksum at a different position.
  const version = bytes.readUInt16LE(8);
  if (version !== DELTA_VERSION) throw unknownVersion(version);
  if (bytes.readUInt16LE(10) !== DELTA_HEADER_BYTES) {
    throw damagedDelta(10, 'the header length must be 128 in version 1');
  }
  if (bytes.readUInt32LE(CRC_OFFSET) !== crc32c(bytes.subarray(0, CRC_OFFSET))) {
    throw damagedDelta(CRC_OFFSET, 'the header fails its CRC');
  }
  const codec = codecOfId(bytes[12]!);
  if (codec === undefined) throw damagedDelta(12, `codec ${bytes[12]} is unknown`);
  // These bytes are reserved.
  assertZero(bytes, 13, 16, 0);
  assertZero(bytes, 28, 32, 0);
  assertNoKey(bytes);
  assertZero(bytes, 72, CRC_OFFSET, 0);
  const timeline = bytes.readUInt32LE(24);
  const firstRevision = readSafeUint64(bytes, 64, 0);
  if (timeline === 0) throw damagedDelta(24, 'the timeline is 0, but timelines are counted from 1');
  if (firstRevision === 0) throw damagedDelta(64, 'the first revision is 0, but revisions are counted from 1');
  return { codec, clusterId: bytes.readBigUInt64LE(16), timeline, epoch: bytes.toString('hex', 32, 48), firstRevision };
}

/** Checks that the header field for an encryption key id is zero. It is unused, because a delta is always encrypted as a whole file. */
function assertNoKey(bytes: Buffer): void {
  const keyId = bytes.subarray(KEY_ID_OFFSET, KEY_ID_OFFSET + 16);
  if (keyId.every((byte) => byte === 0)) return;
  throw new EtcdOpsError('DELTA_DAMAGED', {
    message: `Delta, byte ${KEY_ID_OFFSET}: it contains the key id ${keyId.toString('hex')}, but no version of etcd-ops writes a key id there`,
    remedy: {
      en: 'If the object is not damaged, another program wrote it. Read the object with that program.',
      zh: '若该对象完好，则它是由其他程序写入的：请使用那个程序。',
    },
  });
}

export function unknownVersion(version: number): EtcdOpsError {
  return new EtcdOpsError('DELTA_DAMAGED', {
    message: `Delta, byte 8: it has version ${version}, and this etcd-ops reads version ${DELTA_VERSION}`,
    remedy: {
      en: 'If the object is not damaged, a newer etcd-ops wrote it. Use that version or a later one.',
      zh: '若该对象完好，则它是由更新版本的 etcd-ops 写入的：请使用该版本或更新的版本。',
    },
  });
}
