import { createHash } from 'node:crypto';
import { open, rm, type FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { freeBuffer } from '../../base/free-buffer.ts';
import { prefetch } from '../../base/prefetch.ts';
import { Yielder } from '../../base/yielding.ts';
import { bufferDeltaSource, DeltaReader, type DeltaSource } from '../../formats/delta/delta-reader.ts';
import { DELTA_SHA256_BYTES } from '../../formats/delta/delta-format.ts';
import { decryptBuffer } from '../../formats/encryption/age-buffer.ts';
import { decryptStage } from '../../formats/encryption/age-stream.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { plainDeltaSource } from '../../repository/delta-source.ts';
import type { DeltaEntry } from '../../repository/inventory.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { readAhead, WriteBehind } from '../../file-io/copy-with-hash.ts';
import { isSyncedBehind } from '../../file-io/sync-behind.ts';
import { asUnopened, blaming, DamagedObjectError } from '../../base/damaged-object.ts';
import { readFully } from '../../file-io/read-fully.ts';

const MEMORY_BYTES_MAX = 16 * 1024 * 1024;
/** The default number of large deltas, or of byte ranges of a large delta, to prefetch. */
const LARGE_AHEAD = 6;
const HASH_STEP_BYTES = 1024 * 1024;
const HASH_READ_BYTES = 256 * 1024;
/** The number of bytes that are read from a delta file at a time. A read is larger only if a single key change exceeds this size. */
const SCRATCH_BYTES = 2 * 1024 * 1024;
/** The number of bytes in each range request when a delta is read directly from the store. */
const RANGE_BYTES = 3 * 1024 * 1024;
/** Copying a delta up to this size needs no I/O throttling, because the copy is deleted before the kernel writes it to disk. */
const SHORT_LIVED_BYTES_MAX = 8 * 1024 * 1024;

/**
 * Which deltas are verified by SHA-256. `small` means deltas of at most 256 KiB, for which hashing costs less than opening the object. The
 * CRCs in a delta cover everything except the delta's stored SHA-256, so only this check detects damage to that value.
 */
export type Sha256Checks = 'all' | 'small' | 'none';

const SMALL_BYTES_MAX = 256 * 1024;

export interface FetchDeltasOptions {
  store: ObjectStore;
  deltas: readonly DeltaEntry[];
  /** An existing directory for deltas that are too large for memory. Without it, they are read in ranges, and only CRCs are checked. */
  spoolDir?: string | undefined;
  /** How many deltas to fetch in advance while the caller reads the current one. By default, small deltas use the limit of `prefetch`. */
  fetchersMax?: number | undefined;
  /** Buffers to reuse, for callers that fetch their deltas in several separate calls. */
  memory?: DeltaMemory | undefined;
  /** True if the caller keeps no reference to a delta's bytes when it requests the next, so that they can be freed immediately. */
  isTransient?: boolean | undefined;
  /**
   * Reads a large delta with range requests instead of copying it to the spool. Its SHA-256, which needs the whole file, is then not
   * verified.
   */
  isRanged?: boolean | undefined;
  /** Keys to decrypt deltas. */
  identities?: Identities | undefined;
  /** Which deltas are checked by SHA-256 before they are read; default: `all`. The CRC of each block that is read is always checked. */
  sha256?: Sha256Checks | undefined;
  signal?: AbortSignal | undefined;
  onBytes?: ((bytesDone: number, bytesTotal: number) => void) | undefined;
  /** If this is set, a damaged or missing delta is reported here and skipped. */
  onDamaged?: (entry: DeltaEntry) => void;
}

export interface FetchedDelta {
  entry: DeltaEntry;
  /** Reads the decrypted bytes of the delta. It is valid until the next delta is requested. */
  reader: DeltaReader;
}

/** Fetches deltas concurrently and yields them in order. Damage throws a `DamagedObjectError` that names the delta. */
export async function* fetchDeltas(options: FetchDeltasOptions): AsyncGenerator<FetchedDelta, void, undefined> {
  const { deltas, fetchersMax: readsAhead, memory = new DeltaMemory(), onDamaged } = options;
  // The memory limit is shared between the deltas that are read ahead and the one in use.
  const wholeBytesMax = Math.floor(memory.bytesMax / ((readsAhead ?? LARGE_AHEAD) + 1));
  const fetched = prefetch(
    deltas,
    (_entry, signal, position) =>
      openDelta(options, position, { memory, wholeBytesMax, signal }).catch((error: unknown) => {
        if (onDamaged === undefined || !(error instanceof DamagedObjectError)) throw error;
        return undefined;
      }),
    {
      readsAhead,
      bytesOf: ({ bytes }) => Math.min(bytes, wholeBytesMax),
      bytesMax: memory.bytesMax,
      discard: async (delta) => await delta?.[Symbol.asyncDispose](),
      signal: options.signal,
    },
  );
  const bytesTotal = deltas.reduce((sum, { bytes }) => sum + bytes, 0);
  let [position, bytesDone] = [0, 0];
  for await (const prefetched of fetched) {
    await using delta = prefetched;
    const entry = deltas[position++]!;
    if (delta === undefined) onDamaged?.(entry);
    else yield { entry, reader: delta.reader };
    options.onBytes?.((bytesDone += entry.bytes), bytesTotal);
  }
}

interface FetchContext {
  memory: DeltaMemory;
  /** A delta up to this size is fetched with one request, and held in memory. */
  wholeBytesMax: number;
  signal: AbortSignal;
}

interface OpenDelta extends AsyncDisposable {
  reader: DeltaReader;
}

async function openDelta(options: FetchDeltasOptions, position: number, context: FetchContext): Promise<OpenDelta> {
  const { signal, wholeBytesMax } = context;
  const entry = options.deltas[position]!;
  return await blaming(entry.key, async () => {
    if (entry.bytes <= wholeBytesMax) {
      const stored = await options.store.get(entry.key, { signal, bytesMax: entry.bytes, objectBytes: entry.bytes });
      if (stored.length !== entry.bytes) throw wrongSize(entry, stored.length);
      const isPlain = entry.encryption === undefined;
      const bytes = isPlain ? stored : await decryptBuffer(entry.key, stored, options.identities);
      const sha256 = isHashed(options, bytes.length) ? await sha256OfBuffer(bytes, signal) : undefined;
      const reader = await checkedReader(entry, bufferDeltaSource(bytes), sha256);
      // These buffers are freed when the caller is done with the delta.
      const owned = options.isTransient === true ? [stored, bytes] : [];
      return { reader, [Symbol.asyncDispose]: async () => owned.forEach(freeBuffer) };
    }
    return await openLargeDelta(options, position, context);
  });
}

/** Returns whether to verify the SHA-256 of a delta of this size. A caller without a spool directory gets only the CRC checks. */
function isHashed({ sha256 = 'all', spoolDir }: FetchDeltasOptions, bytes: number): boolean {
  return spoolDir !== undefined && (sha256 === 'all' || (sha256 === 'small' && bytes <= SMALL_BYTES_MAX));
}

/** Opens a delta as a file: the store's own file if it is local and unencrypted, otherwise a plain copy in the spool directory. */
async function openLargeDelta(
  options: FetchDeltasOptions,
  position: number,
  { memory, signal }: FetchContext,
): Promise<OpenDelta> {
  const { store, spoolDir, identities } = options;
  const entry = options.deltas[position]!;
  const localPath = entry.encryption === undefined ? store.localPath?.(entry.key) : undefined;
  // Use range requests if there is no spool, or if the caller prefers them and the delta is neither local nor to be hashed.
  if (
    spoolDir === undefined ||
    (localPath === undefined && options.isRanged === true && !isHashed(options, entry.bytes))
  ) {
    const source = await plainDeltaSource(store, entry, { identities, signal });
    const release = options.isTransient === true ? freeBuffer : undefined;
    const readsAhead = options.fetchersMax ?? (store.localPath === undefined ? LARGE_AHEAD : 1);
    const ranged = { ...source, readAheadBytes: RANGE_BYTES, readsAhead, release };
    return { reader: await checkedReader(entry, ranged, undefined), [Symbol.asyncDispose]: async () => undefined };
  }
  const spool = join(spoolDir, `${position}.delta`);
  if (localPath === undefined) await spoolObject(store, entry, spool, { identities, signal });
  const file = await open(localPath ?? spool, 'r').catch((cause: unknown) => {
    throw asUnopened(entry.key, cause);
  });
  const close = async (): Promise<void> => {
    await file.close();
    if (localPath === undefined) await rm(spool, { force: true });
  };
  try {
    const { size } = await file.stat();
    if (entry.encryption === undefined && size !== entry.bytes) throw wrongSize(entry, size);
    const sha256 = isHashed(options, size) ? await sha256OfFile(file, size, signal) : undefined;
    const source = fileDeltaSource(file, size, memory);
    const reader = await checkedReader(entry, source, sha256);
    // From here on, the source may use the shared buffers.
    source.opened();
    return { reader, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}

async function spoolObject(
  store: ObjectStore,
  entry: DeltaEntry,
  path: string,
  { identities, signal }: { identities: Identities | undefined; signal: AbortSignal },
): Promise<void> {
  const syncBehind = entry.bytes > SHORT_LIVED_BYTES_MAX && isSyncedBehind(path, { isDurable: false });
  await using spool = await WriteBehind.create(path, { syncBehind });
  const stored = requireListedSize(store.stream(entry.key, { signal, objectBytes: entry.bytes }), entry);
  const plain = entry.encryption === undefined ? stored : decryptStage(entry.key, identities)(stored);
  for await (const chunk of plain) await spool.write(chunk);
  await spool.finish(spool.bytes);
}

async function* requireListedSize(chunks: AsyncIterable<Buffer>, entry: DeltaEntry): AsyncGenerator<Buffer> {
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    if (bytes > entry.bytes) throw wrongSize(entry, bytes);
    yield chunk;
  }
  if (bytes !== entry.bytes) throw wrongSize(entry, bytes);
}

/** Opens a delta, and checks that its content matches its name, and that its checksum is `sha256` if that was computed. */
async function checkedReader(entry: DeltaEntry, source: DeltaSource, sha256: string | undefined): Promise<DeltaReader> {
  const reader = await DeltaReader.open(source);
  const { facts } = reader;
  if (sha256 !== undefined && facts.sha256 !== sha256) {
    throw damaged(entry, `its SHA-256 is ${sha256}, but the checksum at its end is ${facts.sha256}`);
  }
  if (facts.firstRevision !== entry.first || facts.lastRevision !== entry.last) {
    throw damaged(
      entry,
      `it contains the revisions ${facts.firstRevision} to ${facts.lastRevision}, which does not match its name`,
    );
  }
  return reader;
}

async function sha256OfBuffer(bytes: Buffer, signal: AbortSignal): Promise<string> {
  const hash = createHash('sha256');
  const yielder = new Yielder({ signal });
  const end = Math.max(0, bytes.length - DELTA_SHA256_BYTES);
  for (let offset = 0; offset < end; offset += HASH_STEP_BYTES) {
    hash.update(bytes.subarray(offset, Math.min(end, offset + HASH_STEP_BYTES)));
    await yielder.tick(HASH_STEP_BYTES);
  }
  return hash.digest('hex');
}

async function sha256OfFile(file: FileHandle, size: number, signal: AbortSignal): Promise<string> {
  const hash = createHash('sha256');
  let bodyBytesLeft = size - DELTA_SHA256_BYTES;
  for await (const chunk of readAhead(file, { signal, readBytes: HASH_READ_BYTES })) {
    hash.update(chunk.subarray(0, Math.max(0, bodyBytesLeft)));
    bodyBytesLeft -= chunk.length;
  }
  return hash.digest('hex');
}

/** Buffers shared by deltas that are read one after the other. */
export class DeltaMemory {
  /** Limit for all deltas in memory at one time: those fetched ahead and the one in use. */
  readonly bytesMax: number;
  /** Two buffers that all reads from delta files use alternately: one is consumed while the other is filled. */
  readonly #scratch: Buffer[] = [Buffer.alloc(0), Buffer.alloc(0)];
  #turn = 0;

  constructor(bytesMax: number = MEMORY_BYTES_MAX) {
    this.bytesMax = bytesMax;
  }

  /** Returns a buffer that stays valid during the next call, and is reused by the call after that. */
  scratch(length: number): Buffer {
    const buffers = this.#scratch;
    const turn = (this.#turn = 1 - this.#turn);
    if (buffers[turn]!.length < length) buffers[turn] = Buffer.allocUnsafeSlow(Math.max(length, SCRATCH_BYTES));
    return buffers[turn]!.subarray(0, length);
  }
}

/**
 * Returns a `DeltaSource` that reads a delta from a file. `DeltaReader` keeps the buffers that it receives while it opens the delta, so
 * those are allocated separately. All later reads share two reusable buffers, which is safe because their data is copied out before they
 * are filled again. Restoring many deltas therefore allocates almost nothing.
 */
function fileDeltaSource(file: FileHandle, bytes: number, memory: DeltaMemory): DeltaSource & { opened: () => void } {
  let opened = false;
  return {
    bytes,
    readAheadBytes: SCRATCH_BYTES,
    opened: () => (opened = true),
    async read(offset, length) {
      const buffer = opened ? memory.scratch(length) : Buffer.allocUnsafeSlow(length);
      return buffer.subarray(0, await readFully(file, buffer.subarray(0, length), offset));
    },
  };
}

function wrongSize(entry: DeltaEntry, bytes: number): DamagedObjectError {
  return damaged(entry, `it has ${bytes} bytes, but the store listed it with ${entry.bytes}`);
}

function damaged(entry: DeltaEntry, rule: string): DamagedObjectError {
  return new DamagedObjectError('DELTA_DAMAGED', entry.key, { rule });
}
