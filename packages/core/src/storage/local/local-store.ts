import { randomBytes } from 'node:crypto';
import { lstatSync } from 'node:fs';
import { lstat, open, readdir, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { syncDirectory } from '../../base/atomic-file.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { assertKey, assertPrefix } from '../common/key-rules.ts';
import { append, copyIntoFile, syncFile, writeStream } from './local-copy.ts';
import { storeError, isNotThere, throwIfAborted } from '../common/local-errors.ts';
import { explainDeadline } from '../common/store-deadline.ts';
import {
  linkIfAbsent,
  notFound,
  openObject,
  readObject,
  renameOnDevice,
  replaceFile,
  unlinkIfThere,
  type OpenObject,
} from './local-files.ts';
import { listDirectory } from './local-list.ts';
import {
  checkedDirectory,
  checkedDirectorySync,
  DirectoryMaker,
  inheritOwner,
  parentOf,
  TEMPORARY_PREFIX,
} from './local-paths.ts';
import type {
  ListOptions,
  ObjectInfo,
  ObjectStore,
  ReadOptions,
  StreamWriteOptions,
  SweepOptions,
  WriteOptions,
} from '../common/object-store.ts';
import type { Limit } from './mount-limit.ts';
import { requireObjectSpace, withinFreeSpace } from './local-space.ts';

const GET_BYTES_MAX_DEFAULT = 64 * 1024 * 1024;
const STREAM_CHUNK_BYTES = 1024 * 1024;
const FILE_MODE = 0o600;
const UNLIMITED: Limit = (work) => work();

/**
 * Stores objects as files below a directory. Each write goes to a hidden temporary file next to the object. The file is synced and renamed,
 * and then the directory is synced. If the write must not replace an existing object, a hard link is used instead of the rename. An object
 * is therefore either complete and durable, or absent.
 */
export class LocalStore implements ObjectStore {
  readonly capabilities = { conditionalPut: true, multipart: false, objectLock: false };
  /** Absolute path of the bucket directory. The first write creates it. */
  readonly root: string;
  readonly #directories: DirectoryMaker;
  readonly #keepsReserve: boolean;
  /** Limits the concurrent calls to the mount. */
  readonly #limit: Limit;

  /**
   * A relative bucket path is resolved from the working directory. With `keepsReserve`, writes fail before the disk is full, which leaves
   * reserved disk space for an etcd on the same disk. The temporary store of a restore does not set it, because a restore may need all the
   * space.
   */
  constructor(bucket: string, { keepsReserve = false, limit = UNLIMITED } = {}) {
    this.#limit = limit;
    this.#keepsReserve = keepsReserve;
    this.root = resolve(bucket);
    this.#directories = new DirectoryMaker(this.root);
  }

  get description(): string {
    return `Local ${this.root}`;
  }

  async put(
    key: string,
    body: Uint8Array,
    options: WriteOptions & { ifAbsent?: boolean } = {},
  ): Promise<'created' | 'exists'> {
    return await this.#run('Writing', key, options.signal, async () => {
      return await this.#withTemporary(key, async (temporary, target) => {
        await this.#requireSpace(key, temporary, body.length);
        const file = await open(temporary, 'wx', FILE_MODE);
        try {
          await append(file, body);
          await file.sync();
        } finally {
          await file.close();
        }
        throwIfAborted(options.signal, 'Writing', key);
        const outcome =
          options.ifAbsent === true ? await linkIfAbsent(temporary, target) : await replaceFile(temporary, target);
        options.onProgress?.(body.length);
        return outcome;
      });
    });
  }

  async putFile(key: string, path: string, options: WriteOptions & { move?: boolean } = {}): Promise<void> {
    await this.#runLongWrite(key, options.signal, async () => {
      const bytes = await syncFile(path, options.move === true ? FILE_MODE : undefined);
      if (options.move === true && (await this.#move(path, key, bytes))) return options.onProgress?.(bytes);
      await this.#withTemporary(key, async (temporary, target) => {
        await this.#requireSpace(key, temporary, bytes);
        await copyIntoFile(path, temporary, FILE_MODE, options);
        throwIfAborted(options.signal, 'Writing', key);
        return await replaceFile(temporary, target);
      });
      if (options.move === true) await rm(path, { force: true });
    });
  }

  async putStream(key: string, source: AsyncIterable<Uint8Array>, options: StreamWriteOptions = {}): Promise<number> {
    return await this.#runLongWrite(key, options.signal, async () => {
      let bytes = 0;
      await this.#withTemporary(key, async (temporary, target) => {
        const chunks = this.#keepsReserve ? withinFreeSpace(source, { key, folder: dirname(temporary) }) : source;
        bytes = await writeStream(chunks, temporary, FILE_MODE, options);
        throwIfAborted(options.signal, 'Writing', key);
        return await replaceFile(temporary, target);
      });
      return bytes;
    });
  }

  async get(key: string, options: ReadOptions & { bytesMax?: number } = {}): Promise<Buffer> {
    return await this.#run('Reading', key, options.signal, async () => {
      await using object = await this.#open(key);
      const { start, end } = rangeOf(object.bytes, options);
      const bytesMax = options.bytesMax ?? GET_BYTES_MAX_DEFAULT;
      if (end - start > bytesMax) {
        throw new EtcdOpsError('LIMIT_EXCEEDED', {
          message: `${key}: ${end - start} bytes exceed the limit of ${bytesMax} bytes for one read`,
        });
      }
      const bytes = Buffer.allocUnsafe(end - start);
      await readObject(object.file, bytes, start, key);
      return bytes;
    });
  }

  async *stream(key: string, options: ReadOptions = {}): AsyncGenerator<Buffer> {
    await using object = await this.#run('Reading', key, options.signal, async () => await this.#open(key));
    const { start, end } = rangeOf(object.bytes, options);
    for (let offset = start; offset < end;) {
      const chunk = Buffer.allocUnsafe(Math.min(STREAM_CHUNK_BYTES, end - offset));
      await this.#run('Reading', key, options.signal, async () => await readObject(object.file, chunk, offset, key));
      offset += chunk.length;
      yield chunk;
    }
  }

  async stat(key: string): Promise<ObjectInfo | undefined> {
    return await this.#run('Reading', key, undefined, async () => {
      const path = await this.#pathOfKey(key);
      if (path === undefined) return undefined;
      try {
        const found = await lstat(path);
        return found.isFile() ? { key, bytes: found.size, modifiedAtMs: Math.floor(found.mtimeMs) } : undefined;
      } catch (error) {
        if (isNotThere(error)) return undefined;
        throw error;
      }
    });
  }

  async *list(prefix: string, options: ListOptions = {}): AsyncGenerator<ObjectInfo> {
    assertPrefix(prefix);
    try {
      const directory = await this.#limit(() => checkedDirectory(this.root, prefix.slice(0, -1)), options.signal);
      if (directory !== undefined) {
        yield* listDirectory({ ...options, directory, prefix, limit: this.#limit });
      }
    } catch (error) {
      throw explainDeadline(storeError('Listing', `${this.description}/${prefix}`, error), this, options.signal);
    }
  }

  async delete(keys: readonly string[]): Promise<void> {
    // Each directory is synced once, after all deletions. One of its keys is kept for error messages.
    const directories = new Map<string, string>();
    for (const key of keys) {
      await this.#run('Deleting', key, undefined, async () => {
        const path = await this.#pathOfKey(key);
        if (path !== undefined && (await unlinkIfThere(path))) directories.set(dirname(path), key);
      });
    }
    for (const [directory, key] of directories) {
      await this.#run('Deleting', key, undefined, async () => await syncDirectory(directory));
    }
  }

  localPath(key: string): string | undefined {
    assertKey(key);
    const directory = checkedDirectorySync(this.root, parentOf(key));
    if (directory === undefined) return undefined;
    const path = join(directory, basename(key));
    return lstatSync(path, { throwIfNoEntry: false })?.isFile() === true ? path : undefined;
  }

  async sweepAbandoned(prefix: string, options: SweepOptions): Promise<number> {
    assertPrefix(prefix);
    try {
      const directory = await this.#limit(() => checkedDirectory(this.root, prefix.slice(0, -1)), options.signal);
      return directory === undefined
        ? 0
        : await sweepDirectory(directory, options.nowMs - options.olderThanMs, options.signal);
    } catch (error) {
      throw storeError('Sweeping', `${this.description}/${prefix}`, error);
    }
  }

  /** Checks the free disk space. JSON records are exempt: they are small, and retention and restores need them on a full disk too. */
  async #requireSpace(key: string, path: string, bytes: number): Promise<void> {
    if (this.#keepsReserve && !key.endsWith('.json')) await requireObjectSpace({ key, folder: dirname(path) }, bytes);
  }

  /** Moves a file into the store. Returns false if the file is on another device, and must be copied instead. */
  async #move(path: string, key: string, bytes: number): Promise<boolean> {
    const directory = await this.#directories.make(parentOf(key));
    const target = join(directory, basename(key));
    // A move needs no disk space, but check the free space anyway. The move turns a temporary file into a permanent file, and the limit for
    // permanent files is stricter.
    if (this.#keepsReserve) await requireObjectSpace({ key, folder: directory }, 0, bytes);
    const isMoved = await renameOnDevice(path, target);
    if (isMoved) await inheritOwner(target);
    return isMoved;
  }

  async #withTemporary<T>(key: string, write: (temporary: string, target: string) => Promise<T>): Promise<T> {
    const directory = await this.#directories.make(parentOf(key));
    const temporary = join(directory, `${TEMPORARY_PREFIX}${process.pid}-${randomBytes(9).toString('base64url')}`);
    try {
      const target = join(directory, basename(key));
      const result = await write(temporary, target);
      await inheritOwner(target);
      return result;
    } finally {
      // Remove the temporary file, in case the rename did not happen. Ignore errors, so that they do not hide an error of the write.
      await rm(temporary, { force: true }).catch(() => undefined);
    }
  }

  /** Returns the file path of a key, or undefined if its directory does not exist. The file itself may not exist. */
  async #pathOfKey(key: string): Promise<string | undefined> {
    const directory = await checkedDirectory(this.root, parentOf(key));
    return directory === undefined ? undefined : join(directory, basename(key));
  }

  async #open(key: string): Promise<OpenObject> {
    const path = await this.#pathOfKey(key);
    if (path === undefined) throw notFound(key);
    return await openObject(path, key);
  }

  /**
   * Runs a long write. It first waits until the file system responds. The write itself then does not count against the limit on concurrent
   * calls to the mount. If it did, it would delay the upload of deltas. It could also block itself, if the data that it writes is being
   * read from the same mount.
   */
  async #runLongWrite<T>(key: string, signal: AbortSignal | undefined, work: () => Promise<T>): Promise<T> {
    if (this.#limit !== UNLIMITED) await this.#run('Writing', key, signal, () => this.#pathOfKey(key));
    return await this.#run('Writing', key, signal, work, UNLIMITED);
  }

  /** Validates the key, runs `work` within the limit, and converts its failure to an error of the store. */
  async #run<T>(
    action: string,
    key: string,
    signal: AbortSignal | undefined,
    work: () => Promise<T>,
    limit = this.#limit,
  ): Promise<T> {
    assertKey(key);
    throwIfAborted(signal, action, key, this);
    try {
      return await limit(work, signal);
    } catch (error) {
      throw explainDeadline(storeError(action, key, error), this, signal);
    }
  }
}

/** Returns the requested bytes as [start, end), clipped to the object. A negative offset counts from the end. */
function rangeOf(bytes: number, { offset = 0, length = Infinity }: ReadOptions): { start: number; end: number } {
  const start = offset < 0 ? Math.max(0, bytes + offset) : Math.min(offset, bytes);
  return { start, end: Math.min(bytes, start + length) };
}

/** Removes the temporary files below a directory that were last written before `modifiedBeforeMs`; returns their number. */
async function sweepDirectory(
  directory: string,
  modifiedBeforeMs: number,
  signal: AbortSignal | undefined,
): Promise<number> {
  throwIfAborted(signal, 'Sweeping', directory);
  let swept = 0;
  for (const entry of await readdir(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) swept += await sweepDirectory(path, modifiedBeforeMs, signal);
    if (!entry.isFile() || !entry.name.startsWith(TEMPORARY_PREFIX)) continue;
    if (await isUntouchedSince(path, modifiedBeforeMs)) {
      await rm(path, { force: true });
      swept++;
    }
  }
  return swept;
}

/** Returns false for a file that has been renamed or deleted in the meantime. */
async function isUntouchedSince(path: string, modifiedBeforeMs: number): Promise<boolean> {
  try {
    return (await lstat(path)).mtimeMs < modifiedBeforeMs;
  } catch (error) {
    if (isNotThere(error)) return false;
    throw error;
  }
}
