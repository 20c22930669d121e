import { existsSync } from 'node:fs';
import { open, rename, stat, truncate, type FileHandle } from 'node:fs/promises';
import { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { callbackify } from 'node:util';
import { asUnopened, blaming, DamagedObjectError } from '../../base/damaged-object.ts';
import { tryClone } from '../../file-io/clone-file.ts';
import { readAhead, WriteBehind } from '../../file-io/copy-with-hash.ts';
import { isSyncedBehind } from '../../file-io/sync-behind.ts';
import { freeBuffer, freeMemoryOf } from '../../base/free-buffer.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import { PAGE_SIZE_MAX } from '../../formats/bolt/format.ts';
import { decompressStream } from '../../formats/codec/codec-stream.ts';
import { decryptStage } from '../../formats/encryption/age-stream.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { FullEntry } from '../../repository/inventory.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { SingleRuns } from '../../base/run-checksums.ts';
import { writeFully } from '../../file-io/write-fully.ts';
import { copyByRuns, isCopiedByRuns } from './copy-by-runs.ts';
import { createFullCheck, databaseBytesOf, type FullCheck, type FullCheckOptions } from './full-check.ts';
import { SpaceGuard } from '../../disk/space-guard.ts';

/** The maximum number of decompressed bytes that may be waiting to be written to disk. */
const UNWRITTEN_BYTES_MAX = 1024 * 1024;
const BATCH_BYTES = 1024 * 1024;

/** The database file of a full snapshot that has already been fetched and verified. */
export interface UnpackedFull {
  key: string;
  path: string;
  /** True if the file is a temporary copy, which a restore may move and reuse. Otherwise it is the stored object itself. */
  isCopy: boolean;
  /** The time that the fetch took. */
  fetchMs: number;
}

export interface FetchFullOptions extends FullCheckOptions {
  /** A file that was already fetched. It is used instead of the stored full snapshot with the same key. */
  unpacked?: UnpackedFull | undefined;
  store: ObjectStore;
  full: FullEntry;
  /** The database file to create; it must not exist. */
  path: string;
  /** Needed for an encrypted full snapshot. */
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
  /** Start to sync the file while it is written; default: true. */
  isDurable?: boolean | undefined;
  /**
   * Creates the new file as an overlay on the full snapshot, which must be local, uncompressed and unencrypted. The new file gets only the
   * bbolt meta pages. All other pages are read from the snapshot when they are needed, and are verified then if possible. If the file
   * system can clone the snapshot, a clone is made instead of an overlay.
   */
  isLayered?: boolean | undefined;
  /** Called with the number of stored bytes read so far. */
  onBytes?: ((bytes: number) => void) | undefined;
}

export type FetchMethod = 'cloned' | 'copied' | 'layered' | 'streamed';

export interface FetchedFull {
  /**
   * How the file was created:
   * - `cloned`: the file system shares the blocks with the snapshot.
   * - `copied`: it was copied from a local file.
   * - `layered`: it is an overlay, and the pages stay in the snapshot.
   * - `streamed`: it was read through the store, decrypted and decompressed.
   */
  method: FetchMethod;
  databaseBytes: number;
  /** For an overlay, the file that contains the pages which the new file does not have. */
  lower?: LowerFile | undefined;
}

/**
 * Creates the database file of a full snapshot: decrypts, decompresses and checks the stored bytes, and removes etcd's trailing hash. Does
 * not sync.
 * @throws DamagedObjectError naming the full snapshot; EtcdOpsError IDENTITY_MISSING.
 */
export async function fetchFull(options: FetchFullOptions): Promise<FetchedFull> {
  const { store, full, path, skipHashCheck, unpacked, isLayered = false } = options;
  return await blaming(full.key, async () => {
    // Use the file that was fetched earlier only if it still exists. A previous restore attempt may have moved the file before failing
    // because of a damaged delta.
    if (unpacked?.key === full.key && (isLayered || unpacked.isCopy) && existsSync(unpacked.path)) {
      return await useUnpacked(unpacked.path, options);
    }
    const local = isStoredPlain(full) ? store.localPath?.(full.key) : undefined;
    const check = createFullCheck(full, options);
    const { method, bytes, runs } =
      local === undefined ? await streamFull(check, options) : await copyLocalFull(local, check, options);
    const databaseBytes = databaseBytesOf(full, bytes, skipHashCheck);
    // With `runs`, no bytes were checked yet. The overlay's pages are verified as they are read.
    if (runs === undefined) check.finish();
    await truncate(path, databaseBytes);
    return { method, databaseBytes, ...(method === 'layered' ? { lower: { ...asLowerFile(local!), runs } } : {}) };
  });
}

/** Uses a file that was fetched earlier: it becomes the database file, or the lower file of an overlay. */
async function useUnpacked(unpacked: string, { full, path, isLayered }: FetchFullOptions): Promise<FetchedFull> {
  const databaseBytes = databaseBytesOf(full, full.manifest.plainBytes, false);
  if (isLayered !== true) {
    await rename(unpacked, path);
    return { method: 'streamed', databaseBytes };
  }
  await using source = await open(unpacked, 'r');
  await copyMetaPages(source, path);
  await truncate(path, databaseBytes);
  return { method: 'layered', databaseBytes, lower: asLowerFile(unpacked) };
}

/** True when the stored bytes are the snapshot itself, so a local object can be read in place. */
export function isStoredPlain({ manifest }: FullEntry): boolean {
  return manifest.codec === 'none' && manifest.encryption === undefined;
}

/** Returns the checksums that verify the pages of an overlay's lower file as they are read, if that check is sufficient. */
function overlayChecksums({ full, isLayered, verify, sha256 }: FetchFullOptions): SingleRuns | undefined {
  const { plainCrc32 } = full.manifest;
  const isCheckedOnRead = isLayered === true && verify && sha256 !== true && plainCrc32 !== undefined;
  return isCheckedOnRead ? new SingleRuns(plainCrc32) : undefined;
}

interface WrittenFull {
  method: FetchMethod;
  bytes: number;
  /** The block checksums. They are set only for an overlay whose pages are verified when they are read. */
  runs?: SingleRuns;
}

/** Creates the database file from a local, plain snapshot: as a clone if possible, else as an overlay if wanted, else as a copy. */
async function copyLocalFull(local: string, check: FullCheck, options: FetchFullOptions): Promise<WrittenFull> {
  const { full, path, signal, onBytes } = options;
  const size = (await stat(local).catch((error: unknown) => throwUnopened(options, error))).size;
  if (size !== full.manifest.storedBytes) throw wrongSize(options, size);
  const cloned = await tryClone(local, path);
  if (cloned && !check.needsBytes) return { method: 'cloned', bytes: size };
  // A clone is read back for the check. A copy is checked while it is written.
  await using source = cloned
    ? await open(path, 'r')
    : await open(local, 'r').catch((error: unknown) => throwUnopened(options, error));
  const isLayered = !cloned && options.isLayered === true;
  if (isLayered) {
    await copyMetaPages(source, path);
    const runs = overlayChecksums(options);
    if (runs !== undefined) return { method: 'layered', bytes: size, runs };
  }
  let bytes = 0;
  const needsNoCopy = cloned || isLayered;
  if (!needsNoCopy) SpaceGuard.around(path)?.expect(size);
  // A large file that needs only CRCs is copied on worker threads, unless I/O is throttled.
  if (!needsNoCopy && isCopiedByRuns(check, size)) {
    await using target = await open(path, 'wx', 0o600);
    bytes = await copyByRuns(source, target, check.runs, { ...options, bytes: size });
  } else {
    for await (const chunk of needsNoCopy ? readAhead(source, { signal }) : copyInChunks(source, options)) {
      if (check.needsBytes) check.addPlain(chunk);
      bytes += chunk.length;
      onBytes?.(bytes);
    }
  }
  if (bytes !== size) throw wrongSize(options, bytes);
  return { method: cloned ? 'cloned' : isLayered ? 'layered' : 'copied', bytes };
}

/** Creates `path` with the first bytes of the source, which contain both meta pages at any page size. */
async function copyMetaPages(source: FileHandle, path: string): Promise<void> {
  const { buffer, bytesRead } = await source.read(Buffer.alloc(2 * PAGE_SIZE_MAX), 0, 2 * PAGE_SIZE_MAX, 0);
  await using target = await open(path, 'wx', 0o600);
  await writeFully(target, buffer.subarray(0, bytesRead), 0);
}

function asLowerFile(path: string): LowerFile {
  using file = BoltFile.open(path);
  return { path, bytes: file.meta.highWaterMark * file.pageSize };
}

/** Copies a file to `path`, and yields the chunks that are written or being written. */
async function* copyInChunks(
  source: FileHandle,
  { path, signal, isDurable }: FetchFullOptions,
): AsyncGenerator<Buffer, void, undefined> {
  await using target = await WriteBehind.create(path, { syncBehind: isSyncedBehind(path, { isDurable }) });
  for await (const chunk of readAhead(source, { signal })) {
    await target.write(chunk);
    yield chunk;
  }
  await target.finish(target.bytes);
}

/** Downloads a full snapshot into the database file, decrypting and decompressing it on the way. */
async function streamFull(check: FullCheck, options: FetchFullOptions): Promise<WrittenFull> {
  const { store, full, signal, onBytes } = options;
  const { manifest } = full;
  const isPacked = !isStoredPlain(full);
  const signalOption = signal === undefined ? {} : { signal };
  let storedBytes = 0;
  async function* source(): AsyncGenerator<Buffer> {
    for await (const chunk of store.stream(full.key, {
      objectBytes: full.bytes,
      mayReuseChunks: true,
      ...signalOption,
    })) {
      storedBytes += chunk.length;
      if (storedBytes > manifest.storedBytes) throw wrongSize(options, storedBytes);
      if (isPacked) check.addStored(chunk);
      onBytes?.(storedBytes);
      yield chunk;
    }
  }
  SpaceGuard.around(options.path)?.expect(manifest.plainBytes);
  await using target = await WriteBehind.create(options.path, { syncBehind: isSyncedBehind(options.path, options) });
  const isEncrypted = manifest.encryption !== undefined;
  const decrypted = isEncrypted ? decryptStage(full.key, options.identities)(source()) : source();
  const sink = plainSink(target, check);
  const decompressor = decompressStream(manifest.codec, { plainBytesMax: manifest.plainBytes });
  // If the snapshot is not compressed, the batches go directly to the stream that writes the file, and that stream frees them.
  const consumedBytes = (): number => ('bytesWritten' in decompressor ? Number(decompressor.bytesWritten) : 0);
  await pipeline(inBatches(decrypted, { ownsChunks: isEncrypted, consumedBytes }), decompressor, sink, signalOption);
  await target.finish(target.bytes);
  if (storedBytes !== manifest.storedBytes) throw wrongSize(options, storedBytes);
  if (target.bytes !== manifest.plainBytes) {
    const rule = `it unpacks to ${target.bytes} bytes, but its manifest says ${manifest.plainBytes}`;
    throw new DamagedObjectError('OBJECT_DAMAGED', full.key, { rule });
  }
  return { method: 'streamed', bytes: target.bytes };
}

/**
 * Combines small chunks into larger batches. Sockets and decryption deliver 64 KiB at a time, and passing each chunk to the decompression
 * and write threads would cost more than the work itself. A batch is reused once `consumedBytes` shows that it has been consumed.
 */
async function* inBatches(
  chunks: AsyncIterable<Buffer>,
  { ownsChunks, consumedBytes }: { ownsChunks: boolean; consumedBytes: () => number },
): AsyncGenerator<Buffer> {
  let batch = Buffer.allocUnsafeSlow(BATCH_BYTES);
  let [filled, batches] = [0, 0];
  for await (const chunk of chunks) {
    for (let taken = 0; taken < chunk.length;) {
      const bytes = chunk.copy(batch, filled, taken);
      taken += bytes;
      filled += bytes;
      if (filled < BATCH_BYTES) continue;
      yield batch;
      // Allocate a new batch if the consumer may still be reading this one.
      if (consumedBytes() < ++batches * BATCH_BYTES) batch = Buffer.allocUnsafeSlow(BATCH_BYTES);
      filled = 0;
    }
    if (ownsChunks) freeBuffer(chunk);
  }
  if (filled > 0) yield batch.subarray(0, filled);
}

/**
 * Writes and verifies the unpacked bytes. Each buffer from the decompressor is freed as soon as it is written, because V8's garbage
 * collector would spend more time on these buffers than the decompression takes.
 */
function plainSink(target: WriteBehind, check: FullCheck): Writable {
  let previous: Buffer | undefined;
  const write = async (chunk: Buffer): Promise<void> => {
    await target.write(chunk);
    check.addPlain(chunk);
    // `write` has waited for the previous chunk. Chunks can share their memory, which is freed only after the last of them.
    if (previous !== undefined && previous.buffer !== chunk.buffer) freeMemoryOf(previous);
    previous = chunk;
  };
  return new Writable({
    highWaterMark: UNWRITTEN_BYTES_MAX,
    write: (chunk: Buffer, _encoding, done) => callbackify(write)(chunk, done),
  });
}

function throwUnopened({ full }: FetchFullOptions, cause: unknown): never {
  throw asUnopened(full.key, cause);
}

function wrongSize({ full }: FetchFullOptions, bytes: number): DamagedObjectError {
  const rule = `it has ${bytes} bytes, but its manifest says ${full.manifest.storedBytes}`;
  return new DamagedObjectError('OBJECT_DAMAGED', full.key, { rule });
}
