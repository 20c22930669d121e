import { createHash } from 'node:crypto';
import { open } from 'node:fs/promises';
import { PassThrough, type Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { cancelled } from '../base/clock.ts';
import { isEtcdOpsError } from '../base/errors.ts';
import { crc32 } from '../base/crc32.ts';
import { readFileAhead } from '../file-io/copy-with-hash.ts';
import { SyncBehind } from '../file-io/sync-behind.ts';
import { crc32Hex, RunChecker, type RunChecksums } from '../base/run-checksums.ts';
import { compressStream } from '../formats/codec/codec-stream.ts';
import type { Codec } from '../formats/codec/codec.ts';
import { encryptStage } from '../formats/encryption/age-stream.ts';
import type { Recipients } from '../formats/encryption/recipients.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import type { FullManifest } from './full-manifest.ts';
import type { Encryption } from './keys/object-key.ts';
import { asSpoolDamage } from './read-back.ts';
import { SpaceGuard } from '../disk/space-guard.ts';

/** Compression and encryption of stored snapshots. */
export interface Packing {
  codec: Codec;
  /** The compression level. The default is 1. */
  compressionLevel?: number | undefined;
  /** The recipients to encrypt for. Without them, the object is stored unencrypted. */
  recipients?: Recipients | undefined;
}

export const STORED_PLAIN: Packing = { codec: 'none' };

/** A snapshot file before compression and encryption. */
export interface PlainFile {
  path: string;
  bytes: number;
  /** Lower-case hex. */
  sha256: string;
  /** The checksums that were computed when the file was written. `packFile` verifies the file against them. */
  runs?: RunChecksums | undefined;
  /** True if the checksums were computed from the file on disk, or have been verified against that file. */
  isReadBack?: boolean | undefined;
}

export interface PackedFile {
  path: string;
  bytes: number;
  /** SHA-256 of the bytes to be stored, lower-case hex. */
  sha256: string;
  /** The CRC-32 of the bytes to be stored. It is set if they are compressed and the source file has block checksums. */
  crc32?: string;
}

export type StoredBytes = Omit<PackedFile, 'path'>;

export interface PackOptions {
  /** The file to create. */
  target: string;
  packing: Packing;
  signal: AbortSignal;
}

const CHUNK_BYTES = 1024 * 1024;
/**
 * The size of the compressor's output chunks. They are large because the compressor waits for the main thread after each chunk, and that
 * thread may be busy receiving the snapshot.
 */
const PACKED_CHUNK_BYTES = 512 * 1024;
/** An upper bound of the growth of incompressible data. Each codec and age add less than 0.1%. */
const PACKED_GROWTH_MAX = 1.01;

/** Returns an upper bound of the size after compression and encryption. A store chooses the parts of an upload by it. */
export function packedBytesMax(plainBytes: number): number {
  return Math.ceil(plainBytes * PACKED_GROWTH_MAX) + CHUNK_BYTES;
}

export function isStoredAsIs({ codec, recipients }: Packing): boolean {
  return codec === 'none' && recipients === undefined;
}

/** Returns the name of the encryption format, as object keys and manifests record it. */
export function encryptionOfPacking({ recipients }: Packing): { encryption?: Encryption } {
  return recipients === undefined ? {} : { encryption: 'age' };
}

/** Returns the manifest fields that hold the checksums of a full snapshot. */
export function checksumFields(
  plain: PlainFile,
  stored: StoredBytes,
  { recipients }: Packing,
): Pick<
  FullManifest,
  'plainBytes' | 'plainSha256' | 'storedBytes' | 'storedSha256' | 'plainCrc32' | 'storedCrc32' | 'readBack'
> {
  const { runs } = plain;
  const sizes = { plainBytes: plain.bytes, plainSha256: plain.sha256 };
  const fields = { ...sizes, storedBytes: stored.bytes, storedSha256: stored.sha256 };
  if (runs === undefined) return fields;
  // The manifest of an encrypted snapshot gets no CRCs. It records only that the file was verified against them.
  if (recipients !== undefined) return { ...fields, readBack: true };
  return { ...fields, plainCrc32: runs, ...(stored.crc32 === undefined ? {} : { storedCrc32: stored.crc32 }) };
}

/**
 * Compresses and then encrypts a file, writes the result to `target`, and syncs it. If neither compression nor encryption is enabled, the
 * original file is returned instead. This needs a few MiB of memory.
 * @throws EtcdOpsError SPOOL_DAMAGED when the file has changed since it was written.
 */
export async function packFile(file: PlainFile, options: PackOptions): Promise<PackedFile> {
  const check = new PlainCheck(file);
  if (!isStoredAsIs(options.packing)) {
    return await packChunks(check.while(recycledChunks(file.path)), { ...options, hasRuns: file.runs !== undefined });
  }
  // Nothing has to be packed, but the file must still be read back once to verify it.
  if (file.isReadBack !== true) await check.readAll(options.signal);
  return file;
}

/**
 * Compresses and encrypts chunks, and writes them to `target`. Each chunk is valid only until the next one is requested.
 * @param options.hasRuns Set if the source file has block checksums. The stored file then gets a checksum too.
 */
export async function packChunks(
  plain: AsyncIterable<Buffer>,
  options: PackOptions & { hasRuns: boolean; onPacked?: (bytes: number) => void },
): Promise<PackedFile> {
  const { target, onPacked } = options;
  const spaceGuard = SpaceGuard.around(target);
  const file = await open(target, 'wx', 0o600);
  // The file is synced in steps, because one sync of the whole file would delay the syncs of an etcd on the same disk.
  await using syncing = new SyncBehind(file);
  // This stage sees each packed chunk before it is written. It paces the syncs, and checks the free disk space.
  async function* throttle(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    let bytes = 0;
    for await (const chunk of chunks) {
      await syncing.reached(bytes);
      spaceGuard?.take(chunk.length);
      bytes += chunk.length;
      onPacked?.(bytes);
      yield chunk;
    }
  }
  // Use a large write buffer to batch small chunks, because encryption emits each authentication tag as a separate chunk.
  const sink = file.createWriteStream({ flush: true, highWaterMark: CHUNK_BYTES });
  const packed = await packInto(sink, plain, options, throttle);
  await syncing.finish();
  return { path: target, ...packed };
}

/**
 * Compresses and encrypts a file during its upload, so that no disk space is needed for a second file. `packing` must enable compression,
 * encryption or both.
 * @throws EtcdOpsError SPOOL_DAMAGED when the file has changed since it was written, and the errors of the store.
 */
export async function putPacked(
  store: ObjectStore,
  key: string,
  file: PlainFile,
  options: Pick<PackOptions, 'packing' | 'signal'> & { onPlainBytes: (bytes: number) => void },
): Promise<StoredBytes> {
  async function* plain(): AsyncGenerator<Buffer> {
    let bytes = 0;
    for await (const chunk of new PlainCheck(file).while(recycledChunks(file.path))) {
      yield chunk;
      options.onPlainBytes((bytes += chunk.length));
    }
  }
  const body = new PassThrough({ highWaterMark: CHUNK_BYTES });
  const bytesMax = packedBytesMax(file.bytes);
  const [packed, put] = await Promise.allSettled([
    packInto(body, plain(), { ...options, hasRuns: file.runs !== undefined }),
    store.putStream(key, body, { bytesMax, signal: options.signal }).finally(() => body.destroy()),
  ]);
  // If compression or encryption fails, the upload fails too, and vice versa. Prefer the compression or encryption error, because the store
  // may have wrapped it in a store error.
  if (packed.status === 'rejected' && isEtcdOpsError(packed.reason)) throw packed.reason;
  if (put.status === 'rejected') throw options.signal.aborted ? cancelled(put.reason) : put.reason;
  if (packed.status === 'rejected') throw packed.reason;
  return packed.value;
}

/** Runs the pipeline: compress, encrypt, measure, write to `sink`. `throttle` is an optional stage before the measuring. */
async function packInto(
  sink: Writable,
  plain: AsyncIterable<Buffer>,
  { packing, signal, hasRuns }: Pick<PackOptions, 'packing' | 'signal'> & { hasRuns: boolean },
  throttle = (chunks: AsyncIterable<Buffer>) => chunks,
): Promise<StoredBytes> {
  const { codec, compressionLevel, recipients } = packing;
  const hash = createHash('sha256');
  const hasCrc = hasRuns && recipients === undefined;
  const compress = compressStream(codec, compressionLevel, PACKED_CHUNK_BYTES);
  let crc = 0;
  let bytes = 0;
  async function* measure(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of throttle(chunks)) {
      hash.update(chunk);
      if (hasCrc) crc = crc32(chunk, crc);
      bytes += chunk.length;
      yield chunk;
    }
  }
  if (recipients === undefined) {
    await pipeline(plain, compress, measure, sink, { signal });
  } else if (codec === 'none') {
    await pipeline(copiesOf(plain), encryptStage(recipients), measure, sink, { signal });
  } else {
    await pipeline(plain, compress, encryptStage(recipients), measure, sink, { signal });
  }
  return { bytes, sha256: hash.digest('hex'), ...(hasCrc ? { crc32: crc32Hex(crc) } : {}) };
}

/** Yields a copy of each chunk. The source reuses its buffers, but encryption keeps the end of a chunk until the next chunk has arrived. */
async function* copiesOf(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) yield Buffer.from(chunk);
}

/** Verifies a file while it is being read, using the checksums that were computed when it was written. */
class PlainCheck {
  readonly #path: string;
  readonly #runs: RunChecker | undefined;

  constructor({ path, runs }: PlainFile) {
    this.#path = path;
    this.#runs = runs === undefined ? undefined : new RunChecker(runs);
  }

  async readAll(signal: AbortSignal): Promise<void> {
    if (this.#runs === undefined) return;
    for await (const _ of this.while(readFileAhead(this.#path, { signal }))) continue;
  }

  /** Passes the chunks through, and verifies them on the way. */
  async *while(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      this.#orThrow(() => this.#runs?.update(chunk));
      yield chunk;
    }
    this.#orThrow(() => this.#runs?.finish());
  }

  #orThrow(check: () => void): void {
    try {
      check();
    } catch (error) {
      throw asSpoolDamage(this.#path, error);
    }
  }
}

/**
 * Reads a file in chunks, and reads ahead by one chunk. The buffers are reused, because allocating new ones would cost as much as the
 * compression. A chunk is therefore valid only until the next one is requested. That is safe for a compression stream: one chunk exceeds
 * the stream's high-water mark, so it is consumed before the next is requested. Other consumers must copy any data that they keep.
 */
export function recycledChunks(path: string, untilWritten?: (bytes: number) => Promise<void>): AsyncGenerator<Buffer> {
  return readFileAhead(path, { readBytes: CHUNK_BYTES, bufferCount: 2, untilWritten });
}
