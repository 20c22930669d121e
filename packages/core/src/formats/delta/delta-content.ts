import { createHash } from 'node:crypto';
import { encodeLeaseRecords } from '../mvcc/lease-record.ts';
import type { DecodedDelta } from './decode-delta.ts';
import { decompressBlock } from '../codec/compress-block.ts';
import { decodeBlockHeader } from './delta-block.ts';
import {
  BLOCK_HEADER_BYTES,
  BLOCK_TYPES,
  DELTA_HEADER_BYTES,
  paddingAt,
  writeSafeUint64,
  type BlockType,
  type DeltaIdentity,
} from './delta-format.ts';
import { encodeTimes } from './delta-tables.ts';

type Content = Pick<DeltaIdentity, 'clusterId' | 'timeline' | 'epoch'> & { firstRevision: number };
const IDENTITY_BYTES = 40;
const PREFIX_BYTES = 16;

/**
 * The SHA-256 of a delta's content, independent of compression. Two uploaders that build a delta from the same events get the same hash,
 * even with different compression libraries.
 *
 * The hash first covers the cluster id u64, timeline u64, first revision u64 and epoch (16 bytes). It then covers the delta's blocks: the
 * rows, the lease records and the observation times. Each block is hashed as its type u64, its uncompressed length u64 and its uncompressed
 * bytes.
 */
export class DeltaContentHash {
  readonly #hash = createHash('sha256');

  constructor({ clusterId, timeline, epoch, firstRevision }: Content) {
    const identity = Buffer.alloc(IDENTITY_BYTES);
    identity.writeBigUInt64LE(clusterId, 0);
    writeSafeUint64(identity, timeline, 8);
    writeSafeUint64(identity, firstRevision, 16);
    identity.write(epoch, 24, 'hex');
    this.#hash.update(identity);
  }

  add(type: Exclude<BlockType, 'index'>, plain: Buffer): void {
    const prefix = Buffer.alloc(PREFIX_BYTES);
    writeSafeUint64(prefix, BLOCK_TYPES[type], 0);
    writeSafeUint64(prefix, plain.length, 8);
    this.#hash.update(prefix);
    this.#hash.update(plain);
  }

  hex(): string {
    return this.#hash.digest('hex');
  }
}

/** Hashes the content of a delta that was just encoded, without validating it. */
export function contentSha256Of(bytes: Buffer, identity: Content): string {
  const hash = new DeltaContentHash(identity);
  for (let offset = DELTA_HEADER_BYTES; ;) {
    const { type, codec, storedBytes, plainBytes } = decodeBlockHeader(bytes.subarray(offset), offset);
    if (type === 'index') return hash.hex();
    const start = offset + BLOCK_HEADER_BYTES;
    hash.add(type, decompressBlock(codec, bytes.subarray(start, start + storedBytes), plainBytes));
    offset = start + storedBytes + paddingAt(storedBytes);
  }
}

export function deltaContentSha256({ facts, rowBlocks, leases, times }: DecodedDelta): string {
  const hash = new DeltaContentHash(facts);
  for (const block of rowBlocks) hash.add('rows', block.bytes);
  if (leases.length > 0) hash.add('leases', encodeLeaseRecords(leases));
  if (times.length > 0) hash.add('times', encodeTimes(times));
  return hash.hex();
}
