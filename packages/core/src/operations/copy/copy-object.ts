import { createHash } from 'node:crypto';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { DELTA_SHA256_BYTES } from '../../formats/delta/delta-format.ts';
import { DOCUMENT_BYTES_MAX } from '../../base/checked-json.ts';
import { isUnavailable } from '../../base/unavailable-object.ts';
import { bufferDeltaSource } from '../../formats/delta/delta-reader.ts';
import { readFactsOfWhole } from '../../formats/encryption/age-source.ts';
import { readDeltaEnd } from '../../repository/delta-source.ts';
import { decodeFacts } from '../../repository/facts-record.ts';
import { decodeManifest } from '../../repository/full-manifest.ts';
import { parseObjectKey } from '../../repository/keys/object-key.ts';
import { decodeProofRecord } from '../../repository/proofs/proof-record.ts';
import { decodeClusterRecord, decodeTimelineRecord } from '../../repository/repository-records.ts';
import { decodePin } from '../../repository/retention-records.ts';
import { decodeWitness } from '../../repository/proofs/witness-record.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { isRewritable, otherObject, type CopyItem } from './copy-plan.ts';

/** Objects up to this size are buffered in memory, and uploaded with a conditional put that never replaces an existing object. */
export const COPIED_WHOLE_BYTES_MAX = 4 * 1024 * 1024;

export interface CopyObjectOptions {
  source: ObjectStore;
  target: ObjectStore;
  signal: AbortSignal;
  /** Limits the bandwidth: it resolves when the given number of bytes may be read. */
  pace: (bytes: number) => Promise<void>;
  /** Reports that this many more bytes of the object were read. */
  onBytes: (bytes: number) => void;
}

/**
 * A problem that affects only one object. Either the target has different content under the same key (`differs`), or the object is unusable
 * in the source. The other objects are still copied.
 */
export class ObjectProblem extends Error {
  override readonly name = 'ObjectProblem';
  readonly kind: 'damaged' | 'gone' | 'unavailable' | 'differs';

  constructor(kind: ObjectProblem['kind'], cause: EtcdOpsError) {
    super(cause.message, { cause });
    this.kind = kind;
  }
}

/**
 * Copies one object, and verifies its bytes in transit as far as possible. An object that fails a check never becomes visible in the
 * target.
 * @returns false if the target already had the object.
 * @throws ObjectProblem; EtcdOpsError STORE_EXISTS, STORE_..., CANCELLED.
 */
export async function copyObject(item: CopyItem, options: CopyObjectOptions): Promise<boolean> {
  const isSmall = item.bytes <= COPIED_WHOLE_BYTES_MAX && item.kind !== 'full';
  if (item.kind === 'delta' && !isSmall) await assertDeltaEnd(item, options);
  if (item.differs === true) {
    // The object differs between the two stores. If it is small, read and verify the source's copy to find out whether that copy is
    // damaged. A full snapshot is not read here, because its size in the source was already checked against its manifest.
    if (isSmall) await readAndVerify(item, options);
    throw differs(item, options.target);
  }
  // The target has this full snapshot without a manifest. If its bytes are the same, nothing needs to be copied.
  if (item.isInDoubt === true) {
    await assertTargetHasSameFull(item, options);
    options.onBytes(item.bytes);
    return false;
  }
  return isSmall ? await copyWhole(item, options) : await copyStream(item, options);
}

async function readAndVerify(item: CopyItem, options: CopyObjectOptions): Promise<Buffer> {
  const body = Buffer.concat(await Array.fromAsync(checkedBytes(item, options)));
  assertDocument(item, body);
  if (item.kind === 'delta' && item.key.endsWith('.age')) {
    await readFactsOfWhole(bufferDeltaSource(body)).catch(rethrowAsProblem);
  }
  return body;
}

/** Checks that a large delta is not truncated. This takes one small read, and needs no decryption key. */
async function assertDeltaEnd({ key, bytes }: CopyItem, { source, signal }: CopyObjectOptions): Promise<void> {
  const encryption = key.endsWith('.age') ? 'age' : undefined;
  await readDeltaEnd(source, { key, bytes, encryption }, signal).catch(rethrowAsProblem);
}

/** Rethrows a read error. An error that concerns only this object becomes an `ObjectProblem`. */
function rethrowAsProblem(error: unknown): never {
  if (!isEtcdOpsError(error)) throw error;
  if (error.code === 'STORE_NOT_FOUND') throw new ObjectProblem('gone', error);
  if (error.code.endsWith('_DAMAGED')) throw new ObjectProblem('damaged', error);
  throw isUnavailable(error) ? new ObjectProblem('unavailable', error) : error;
}

/**
 * Builds the error for an object whose content differs between the source and the target. Usually the copy skips such an object and
 * continues. The exception is a timeline record. If the target receives a different timeline record while the copy is running, the target
 * may belong to another cluster. The whole copy is then aborted.
 */
function differs({ key }: CopyItem, target: ObjectStore): Error {
  const error = otherObject(key, target.description);
  return parseObjectKey(key)?.kind === 'timeline' ? error : new ObjectProblem('differs', error);
}

async function copyWhole(item: CopyItem, options: CopyObjectOptions): Promise<boolean> {
  const { target, signal } = options;
  const body = await readAndVerify(item, options);
  if ((await target.put(item.key, body, { ifAbsent: true, signal })) === 'created') return true;
  // The key already exists in the target. That is acceptable if the content is the same, or if the record may change.
  if (isRewritable(item.key)) return false;
  const existing = await target.get(item.key, { bytesMax: Math.max(body.length, 1), signal }).catch(ignoreSizeLimit);
  if (existing === undefined || !existing.equals(body)) throw differs(item, target);
  return false;
}

/** Ignores the error that the target's object is larger than the source's, which only means that the two objects differ. */
function ignoreSizeLimit(error: unknown): undefined {
  if (!isEtcdOpsError(error, 'LIMIT_EXCEEDED')) throw error;
}

async function copyStream(item: CopyItem, options: CopyObjectOptions): Promise<boolean> {
  const { target, signal } = options;
  let sourceError: unknown;
  const sourceBytes = async function* (): AsyncGenerator<Buffer> {
    try {
      yield* checkedBytes(item, options);
    } catch (error) {
      // The error is saved here, because the target store may wrap it in its own error.
      sourceError = error;
      throw error;
    }
  };
  try {
    await target.putStream(item.key, sourceBytes(), { bytesMax: Math.max(item.bytes, 1), signal });
  } catch (error) {
    throw sourceError ?? error;
  }
  return true;
}

/** Yields the bytes of a source object. It fails unless the size equals the listed size and the checksum matches. */
async function* checkedBytes(item: CopyItem, options: CopyObjectOptions): AsyncGenerator<Buffer> {
  const { source, signal, pace, onBytes } = options;
  const checksum = new ObjectChecksum(item);
  try {
    for await (const chunk of source.stream(item.key, { signal })) {
      checksum.update(chunk);
      await pace(chunk.length);
      onBytes(chunk.length);
      yield chunk;
    }
    checksum.assert();
  } catch (error) {
    // This error can mean that the bytes were corrupted in transit. It is rethrown as it is, because the stored object may still be intact.
    if (isEtcdOpsError(error, 'OBJECT_DAMAGED')) throw error;
    rethrowAsProblem(error);
  }
}

/**
 * Verifies the bytes of an object while they are copied. A full snapshot is compared with its manifest. An unencrypted delta, lease object
 * or summary is compared with the checksum at its end. The length of every object is checked.
 */
class ObjectChecksum {
  readonly #item: CopyItem;
  readonly #hash = createHash('sha256');
  readonly #endsInHash: boolean;
  #bytes = 0;
  /** The last bytes that were read. If the object ends here, they are its checksum. */
  #tail: Buffer = Buffer.alloc(0);

  constructor(item: CopyItem) {
    this.#item = item;
    this.#endsInHash = ['delta', 'leases', 'summary'].includes(item.kind) && !item.key.endsWith('.age');
  }

  update(chunk: Buffer): void {
    this.#bytes += chunk.length;
    if (!this.#endsInHash) {
      if (this.#item.kind === 'full') this.#hash.update(chunk);
      return;
    }
    // Hash all bytes except the last 32, which are held back in `#tail`. The first branch avoids copying a large chunk.
    const joined = Buffer.concat([this.#tail, chunk.subarray(Math.max(0, chunk.length - DELTA_SHA256_BYTES))]);
    if (chunk.length >= DELTA_SHA256_BYTES) {
      this.#hash.update(this.#tail).update(chunk.subarray(0, chunk.length - DELTA_SHA256_BYTES));
      this.#tail = Buffer.from(joined.subarray(joined.length - DELTA_SHA256_BYTES));
      return;
    }
    const hashableBytes = Math.max(0, joined.length - DELTA_SHA256_BYTES);
    this.#hash.update(joined.subarray(0, hashableBytes));
    this.#tail = Buffer.from(joined.subarray(hashableBytes));
  }

  /** Throws an `ObjectProblem` if the size or the checksum of the whole object is wrong. */
  assert(): void {
    const { key, bytes, kind, sha256 } = this.#item;
    // Skip the size check for a record that can be overwritten, because it may have changed since the store was listed. `assertDocument`
    // verifies the record's embedded checksum instead.
    if (this.#bytes !== bytes && !isRewritable(key)) {
      throw damagedObject(key, `it has ${this.#bytes} bytes, but the store listed it with ${bytes}`);
    }
    const expected = this.#endsInHash ? this.#tail.toString('hex') : kind === 'full' ? sha256 : undefined;
    if (expected !== undefined && this.#hash.digest('hex') !== expected) {
      throw damagedObject(
        key,
        `its SHA-256 does not match the one in ${kind === 'full' ? 'its manifest' : 'its trailer'}`,
      );
    }
  }
}

/** Verifies the checksum that is embedded in a JSON document. */
function assertDocument({ key, kind, sha256 }: CopyItem, body: Buffer): void {
  if (kind === 'delta' || kind === 'leases' || kind === 'host-files' || kind === 'summary') return;
  try {
    if (body.length > DOCUMENT_BYTES_MAX) {
      throw damagedObject(key, `it has ${body.length} bytes, which exceeds the size limit for a metadata object`);
    }
    if (kind !== 'manifest') return decodeDocument(key, body);
    if (decodeManifest(body).storedSha256 !== sha256) {
      throw damagedObject(key, 'it was replaced while it was being copied');
    }
  } catch (error) {
    rethrowAsProblem(error);
  }
}

/** Decodes a document only to verify it. A kind without a decoder is accepted unchecked. */
function decodeDocument(key: string, body: Buffer): void {
  switch (parseObjectKey(key)?.kind) {
    case 'cluster':
      return void decodeClusterRecord(body);
    case 'timeline':
      return void decodeTimelineRecord(body);
    case 'proof':
      return void decodeProofRecord(body);
    case 'witness':
      return void decodeWitness(body);
    case 'facts':
      return void decodeFacts(body);
    case 'pin':
      return void decodePin(body);
    default:
  }
}

/**
 * Checks that a full snapshot in the target has the same bytes as in the source. The check is needed if the target has the snapshot but no
 * manifest for it. An interrupted copy or another daemon can leave a snapshot in that state.
 */
async function assertTargetHasSameFull(item: CopyItem, { target, signal, pace }: CopyObjectOptions): Promise<void> {
  const hash = createHash('sha256');
  for await (const chunk of target.stream(item.key, { signal })) {
    await pace(chunk.length);
    hash.update(chunk);
  }
  if (hash.digest('hex') !== item.sha256) throw differs(item, target);
}

export function damagedObject(key: string, reason: string): ObjectProblem {
  return new ObjectProblem('damaged', new EtcdOpsError('OBJECT_DAMAGED', { message: reason, facts: { key } }));
}
