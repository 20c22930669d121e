import { closeSync, fstatSync, openSync } from 'node:fs';
import { EtcdOpsError } from '../../base/errors.ts';
import { BlockCache } from './block-cache.ts';
import { Bucket } from './bucket.ts';
import { boltDamaged, SNAPSHOT_TRAILER_BYTES } from './format.ts';
import { LowerReader, type LowerFile } from './lower-file.ts';
import { readMetaPages, type BoltMeta, type MetaPages } from './meta.ts';

const CACHE_BYTES_DEFAULT = 8 * 1024 * 1024;

export interface BoltFileOptions {
  /** The size of the block cache. The default is 8 MiB. */
  cacheBytes?: number;
  /**
   * The number of extra bytes at the end of the file, after the last database page. An etcd snapshot has 32 such bytes, which hold its
   * SHA-256. By default, the number is derived from the file's size.
   */
  trailerBytes?: 0 | 32;
  /** A read-only base file that supplies the first pages, if this file is an overlay that holds only meta pages and appended pages. */
  lower?: LowerFile | undefined;
}

/** A bbolt database file, or an etcd snapshot, opened for reading. Memory is bounded for any file size. */
export class BoltFile implements Disposable {
  readonly path: string;
  readonly pageSize: number;
  readonly meta: BoltMeta;
  /** Both meta pages as stored, with undefined for an invalid one. One valid page is enough to open the file. */
  readonly metaPages: MetaPages['pages'];
  /** The size of the file without the trailing hash. */
  readonly fileBytes: number;
  readonly trailerBytes: number;
  /** The file's pages, for code that walks them directly, such as `checkBoltFile` and `BoltWriter`. */
  readonly pages: BlockCache;
  readonly #root: Bucket;
  readonly #descriptor: number;
  readonly #lower: LowerReader | undefined;
  #open = true;

  private constructor(path: string, descriptor: number, fileBytes: number, options: BoltFileOptions) {
    this.path = path;
    this.#descriptor = descriptor;
    this.trailerBytes =
      options.trailerBytes ?? (fileBytes % 512 === SNAPSHOT_TRAILER_BYTES ? SNAPSHOT_TRAILER_BYTES : 0);
    this.fileBytes = fileBytes - this.trailerBytes;
    const { current, pages } = readMetaPages(descriptor, this.fileBytes, path);
    this.meta = current;
    this.metaPages = pages;
    this.pageSize = current.pageSize;
    this.#lower = options.lower && new LowerReader(options.lower);
    this.pages = new BlockCache({
      descriptor,
      lower: this.#lower,
      path,
      pageSize: current.pageSize,
      highWaterMark: current.highWaterMark,
      cacheBytes: options.cacheBytes ?? CACHE_BYTES_DEFAULT,
    });
    const header = { rootPage: current.rootPage, sequence: current.rootSequence, inline: undefined };
    this.#root = new Bucket(this.pages, '', header, current.rootPage);
  }

  /** @throws EtcdOpsError BOLT_DAMAGED if the file is truncated or is not a bbolt file, DISK_FAILED if it cannot be read. */
  static open(path: string, options: BoltFileOptions = {}): BoltFile {
    const descriptor = openForReading(path);
    try {
      const facts = fstatSync(descriptor);
      if (!facts.isFile()) throw boltDamaged(path, undefined, 'it is not a regular file');
      return new BoltFile(path, descriptor, facts.size, options);
    } catch (error) {
      closeSync(descriptor);
      throw error;
    }
  }

  /** The root bucket, whose entries are the top-level buckets. */
  get root(): Bucket {
    return this.#root;
  }

  bucket(name: string): Bucket | undefined {
    return this.#root.bucket(name);
  }

  bucketNames(): string[] {
    return this.#root.bucketNames();
  }

  close(): void {
    if (!this.#open) return;
    this.#open = false;
    closeSync(this.#descriptor);
    this.#lower?.[Symbol.dispose]();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

function openForReading(path: string): number {
  try {
    return openSync(path, 'r');
  } catch (error) {
    throw new EtcdOpsError('DISK_FAILED', { message: `Cannot open ${path}`, cause: error });
  }
}
