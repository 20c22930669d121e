import { createHash, type Hash } from 'node:crypto';
import { open, type FileHandle } from 'node:fs/promises';
import { EtcdOpsError } from '../base/errors.ts';
import { readFully } from './read-fully.ts';
import { writePartsFully } from './write-fully.ts';
import { SyncBehind } from './sync-behind.ts';
import { SpaceGuard } from '../disk/space-guard.ts';

const READ_BYTES_DEFAULT = 512 * 1024;
/** Four buffers are needed: one being read, one being hashed and written, one waiting for its write, and one spare. */
const READ_BUFFERS = 4;
/** Length of the SHA-256 that etcd appends to a snapshot. */
export const TRAILER_BYTES = 32;

export interface SnapshotHashes {
  bytes: number;
  /** SHA-256 of all bytes, hex. */
  sha256: string;
  /** The last 32 bytes, hex; '' when the file is shorter. */
  trailer: string;
  /** SHA-256 of the bytes before the last 32, hex. */
  bodySha256: string;
}

/** Hashes a snapshot of known size twice in one pass: the whole file, and the file without the SHA-256 that etcd appends. */
export class SnapshotHasher {
  readonly #bodyBytes: number;
  readonly #hash: Hash = createHash('sha256');
  #bodyHash: Hash | undefined;
  #trailerHex = '';
  #bytes = 0;

  constructor(totalBytes: number) {
    this.#bodyBytes = totalBytes - TRAILER_BYTES;
  }

  update(chunk: Buffer): void {
    const bodyLeft = this.#bodyBytes - this.#bytes;
    if (bodyLeft >= 0 && chunk.length >= bodyLeft && this.#bodyHash === undefined) {
      // The body ends in this chunk. A copy of the hash at that point is the hash of the body.
      this.#hash.update(chunk.subarray(0, bodyLeft));
      this.#bodyHash = this.#hash.copy();
      const rest = chunk.subarray(bodyLeft);
      this.#hash.update(rest);
      this.#trailerHex += rest.toString('hex');
    } else {
      this.#hash.update(chunk);
      if (this.#bodyHash !== undefined) this.#trailerHex += chunk.toString('hex');
    }
    this.#bytes += chunk.length;
    if (this.#trailerHex.length > 2 * TRAILER_BYTES) {
      throw new EtcdOpsError('OBJECT_DAMAGED', { message: 'it has more bytes than its manifest records' });
    }
  }

  finish(): SnapshotHashes {
    return {
      bytes: this.#bytes,
      sha256: this.#hash.digest('hex'),
      trailer: this.#trailerHex,
      bodySha256: this.#bodyHash?.digest('hex') ?? '',
    };
  }
}

export interface ReadAheadOptions {
  signal?: AbortSignal | undefined;
  readBytes?: number;
  /** The number of read buffers. With only two, a chunk is valid only until the next chunk is requested. */
  bufferCount?: number;
  /** For a file that is still growing, resolves when the file has this many bytes or is complete. */
  untilWritten?: ((bytes: number) => Promise<void>) | undefined;
}

/**
 * Reads a file in chunks, and starts each read before the caller asks for it. Buffers are reused, so by default a chunk stays valid only
 * until three more chunks have been requested.
 */
export async function* readAhead(
  file: FileHandle,
  options: ReadAheadOptions = {},
): AsyncGenerator<Buffer, void, undefined> {
  const { signal, readBytes = READ_BYTES_DEFAULT, bufferCount = READ_BUFFERS, untilWritten } = options;
  const buffers = Array.from({ length: bufferCount }, () => Buffer.allocUnsafeSlow(readBytes));
  let position = 0;
  const read = async (buffer: Buffer): Promise<Buffer> => {
    if (untilWritten !== undefined) await untilWritten(position + readBytes);
    return buffer.subarray(0, await readFully(file, buffer, position));
  };
  const startRead = (turn: number): Promise<Buffer> => {
    const reading = read(buffers[turn % bufferCount]!);
    // Avoid an unhandled rejection if the read fails before it is awaited. The later await still throws the error.
    reading.catch(() => undefined);
    return reading;
  };
  let next = startRead(0);
  try {
    for (let turn = 1; ; turn++) {
      signal?.throwIfAborted();
      const chunk = await next;
      if (chunk.length === 0) return;
      position += chunk.length;
      next = startRead(turn);
      yield chunk;
    }
  } finally {
    await next.catch(() => undefined);
  }
}

/** Like `readAhead`, for a file that is open only while it is read. */
export async function* readFileAhead(
  path: string,
  options?: ReadAheadOptions,
): AsyncGenerator<Buffer, void, undefined> {
  await using file = await open(path, 'r');
  yield* readAhead(file, options);
}

/**
 * Appends chunks to a file in the background, so that the caller can hash the next chunk while the previous one is written. With
 * `syncBehind`, the file is also synced in the background, so the final sync is short.
 */
export class WriteBehind implements AsyncDisposable {
  readonly #spaceGuard: SpaceGuard | undefined;
  readonly #file: FileHandle;
  readonly #syncing: SyncBehind | undefined;
  #pending: Promise<unknown> = Promise.resolve();
  #position = 0;

  private constructor(path: string, file: FileHandle, syncBehind: boolean) {
    this.#spaceGuard = SpaceGuard.around(path);
    this.#file = file;
    this.#syncing = syncBehind ? new SyncBehind(file) : undefined;
  }

  static async create(path: string, options: { syncBehind?: boolean } = {}): Promise<WriteBehind> {
    return new WriteBehind(path, await open(path, 'wx', 0o600), options.syncBehind ?? false);
  }

  get bytes(): number {
    return this.#position;
  }

  /**
   * Queues chunks for writing, and resolves when the chunks of the previous call are written. The caller must not modify these chunks until
   * it has called `write` twice more.
   */
  async write(...chunks: Buffer[]): Promise<void> {
    await this.#pending;
    await this.#syncing?.reached(this.#position);
    for (const chunk of chunks) this.#spaceGuard?.take(chunk.length);
    this.#pending = writePartsFully(this.#file, chunks, this.#position);
    // Avoid an unhandled rejection. The next `write` or `finish` throws the error.
    this.#pending.catch(() => undefined);
    for (const chunk of chunks) this.#position += chunk.length;
  }

  /** Waits for all writes and syncs, and truncates the file at `bytes`. */
  async finish(bytes: number): Promise<void> {
    await this.#pending;
    await this.#syncing?.finish();
    if (bytes !== this.#position) await this.#file.truncate(bytes);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#pending.catch(() => undefined);
    await this.#syncing?.[Symbol.asyncDispose]();
    await this.#file.close();
  }
}
