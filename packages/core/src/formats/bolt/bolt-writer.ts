import assert from 'node:assert/strict';
import { closeSync, fstatSync, fsync, fsyncSync, ftruncateSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { promisify } from 'node:util';
import { EtcdOpsError } from '../../base/errors.ts';
import { Bucket, decodeBucketHeader } from './bucket.ts';
import { Cursor } from './cursor.ts';
import {
  boltDamaged,
  BUCKET_ELEMENT,
  BUCKET_HEADER_BYTES,
  ELEMENT_BYTES,
  LEAF_PAGE,
  PAGE_HEADER_BYTES,
  writeUint64,
} from './format.ts';
import { LeafInProgress } from './leaf-in-progress.ts';
import { LowerReader, type LowerFile } from './lower-file.ts';
import { encodeMetaPage, readMetaPages, type BoltMeta } from './meta.ts';
import { PageWriter } from './page-writer.ts';
import { RightEdge, type RightEdgeOptions } from './right-edge.ts';
import { TreeBuilder } from './tree-builder.ts';

const fsyncAsync = promisify(fsync);
const PAGE_SIZE_DEFAULT = 4096;
/** The memory limit for the root bucket. etcd needs far less for its dozen buckets, since an inline one is under a quarter of a page. */
const ROOT_BYTES_MAX = 16 * 1024 * 1024;

export interface BoltWriterOptions {
  /**
   * Whether pages are written in the background. A caller that appends a lot of data must then await `settle(1)` regularly to limit memory
   * use, and must finish with `commitAsync`.
   */
  writeBehind?: boolean;
  /** A read-only base file that supplies the existing pages. This file is then an overlay with only meta pages and appended pages. */
  lower?: LowerFile | undefined;
}

type OpenOptions = Omit<BoltWriterOptions, 'lower'> & { lower: LowerReader | undefined };

/**
 * Edits a private copy of a database file in place. Pages are only appended, and no change takes effect until `commit` has written the meta
 * pages. Unreferenced pages become free automatically, because no free list is stored.
 */
export class BoltWriter implements Disposable {
  readonly path: string;
  readonly #descriptor: number;
  readonly #lower: LowerReader | undefined;
  readonly #pages: PageWriter;
  /** The root leaf's entry for each top-level bucket, by name. Names are decoded as latin1, which preserves every byte. */
  readonly #root = new Map<string, Buffer>();
  /** The names of the buckets whose `RightEdge` is not finished yet. */
  readonly #openEdges = new Set<string>();
  #meta: BoltMeta;
  #isOpen = true;

  private constructor(path: string, descriptor: number, { writeBehind, lower }: OpenOptions) {
    this.path = path;
    this.#descriptor = descriptor;
    this.#lower = lower;
    this.#meta = readMetaPages(descriptor, fstatSync(descriptor).size, path).current;
    this.#pages = new PageWriter(path, descriptor, this.#meta, { writeBehind, lower });
    this.#readRoot();
    // Bytes above the high water mark, such as a snapshot's SHA-256, are not part of the database.
    ftruncateSync(descriptor, this.#meta.highWaterMark * this.#meta.pageSize);
  }

  /** Opens a private copy of a database for editing, and removes any bytes after the last page. */
  static open(path: string, options: BoltWriterOptions = {}): BoltWriter {
    const descriptor = withDiskError(`Cannot open ${path} for writing`, () => openSync(path, 'r+'));
    let lower: LowerReader | undefined;
    try {
      lower = options.lower && new LowerReader(options.lower);
      return new BoltWriter(path, descriptor, { ...options, lower });
    } catch (error) {
      closeSync(descriptor);
      lower?.[Symbol.dispose]();
      throw error;
    }
  }

  /** Makes a new file without buckets and opens it. */
  static create(path: string, options: BoltWriterOptions & { pageSize?: number } = {}): BoltWriter {
    const pageSize = options.pageSize ?? PAGE_SIZE_DEFAULT;
    // Pages 0 and 1 are the meta pages. Page 2 is the root, an empty leaf whose header has only its id and its type.
    const root = Buffer.alloc(pageSize);
    writeUint64(new DataView(root.buffer, root.byteOffset, root.length), 0, 2);
    root.writeUInt16LE(LEAF_PAGE, 8);
    const meta: BoltMeta = {
      pageSize,
      rootPage: 2,
      rootSequence: 0n,
      freelistPage: undefined,
      highWaterMark: 3,
      txid: 0,
    };
    const bytes = Buffer.concat([encodeMetaPage(0, meta), encodeMetaPage(1, { ...meta, txid: 1 }), root]);
    withDiskError(`Cannot create ${path}`, () => writeFileSync(path, bytes, { flag: 'wx', mode: 0o600 }));
    return BoltWriter.open(path, options);
  }

  get pageSize(): number {
    return this.#meta.pageSize;
  }

  /** The size that the file would have if it were committed now. Pages that are still being filled are not counted. */
  get fileBytes(): number {
    return this.#pages.highWaterMark * this.pageSize;
  }

  bucketNames(): string[] {
    return [...this.#root.keys()].map((name) => Buffer.from(name, 'latin1').toString());
  }

  /** A top-level bucket in its current state, including uncommitted changes. */
  bucket(name: string): Bucket | undefined {
    const value = this.#root.get(rootKey(name));
    if (value === undefined) return undefined;
    return new Bucket(
      this.#pages,
      name,
      decodeBucketHeader(this.#pages, this.#meta.rootPage, value),
      this.#meta.rootPage,
    );
  }

  /**
   * Returns an object that appends entries after the last key of a bucket. A missing bucket is created empty. With `dropFrom`, every key >=
   * `dropFrom` is removed first. The changes take effect after `finish` and then `commit`.
   */
  rightEdge(name: string, options: Pick<RightEdgeOptions, 'dropFrom' | 'isDense'> = {}): RightEdge {
    assert(!this.#openEdges.has(name), `bucket ${name} has an unfinished right edge`);
    const bucket = this.bucket(name);
    const edge = new RightEdge({
      pages: this.#pages,
      bucket,
      ...options,
      onFinish: (rootPage) => {
        this.#root.set(rootKey(name), encodeBucketHeader(rootPage, bucket?.sequence ?? 0n));
        this.#openEdges.delete(name);
      },
    });
    this.#openEdges.add(name);
    return edge;
  }

  /** Replaces the content of a small bucket with these entries, which must be in key order. It is stored inline if bbolt would do so. */
  replaceBucket(name: string, entries: readonly { key: Uint8Array; value: Uint8Array }[]): void {
    entries.forEach(({ key }, index) => {
      assert(key.length > 0, 'an entry has an empty key');
      assert(index === 0 || Buffer.compare(entries[index - 1]!.key, key) < 0, `entry ${index} is not in key order`);
    });
    const sequence = this.bucket(name)?.sequence ?? 0n;
    const bytes = entries.reduce(
      (sum, { key, value }) => sum + ELEMENT_BYTES + key.length + value.length,
      PAGE_HEADER_BYTES,
    );
    // bbolt stores a bucket inline if it takes at most a quarter of a page.
    if (bytes <= this.pageSize / 4) {
      this.#root.set(rootKey(name), encodeInlineBucket(entries, bytes, sequence));
      return;
    }
    const builder = new TreeBuilder(this.#pages);
    for (const { key, value } of entries) builder.append(key, value);
    this.#root.set(rootKey(name), encodeBucketHeader(builder.finish(), sequence));
  }

  /**
   * Commits all changes by writing the root leaf, the file length and both meta pages. bbolt normally writes transaction T to meta page T
   * mod 2, but a snapshot does not follow that rule. So if only one meta page were written, bbolt could choose the outdated page. With
   * `sync` (the default), the data is synced to disk before the meta pages.
   */
  commit(options: { sync?: boolean } = {}): void {
    const sync = options.sync ?? true;
    const metas = this.#finishPages();
    // Complete the background writes.
    this.#pages.land();
    withDiskError(`Cannot commit ${this.path}`, () => {
      if (sync) fsyncSync(this.#descriptor);
      this.#writeMetas(metas);
      if (sync) fsyncSync(this.#descriptor);
    });
  }

  /** A `commit` that does not block the event loop. No other call is allowed until it has settled. */
  async commitAsync(options: { sync?: boolean } = {}): Promise<void> {
    const sync = options.sync ?? true;
    const metas = this.#finishPages();
    await this.#pages.settle();
    try {
      if (sync) await fsyncAsync(this.#descriptor);
      this.#writeMetas(metas);
      if (sync) await fsyncAsync(this.#descriptor);
    } catch (error) {
      throw new EtcdOpsError('DISK_FAILED', { message: `Cannot commit ${this.path}`, cause: error });
    }
  }

  /** With `writeBehind`, waits until at most `flightsMax` buffers of 1 MiB are still being written. A failed write throws DISK_FAILED. */
  async settle(flightsMax = 0): Promise<void> {
    await this.#pages.settle(flightsMax);
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#lower?.[Symbol.dispose]();
    // The descriptor is closed only after background writes have ended, because its number could be reused for another file.
    const writesEnded = this.#pages.inUse();
    if (writesEnded === undefined) closeSync(this.#descriptor);
    else void writesEnded.then(() => closeSync(this.#descriptor));
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Writes all pages except the meta pages, and sets the file length. Returns the two meta pages to write, the older one first. */
  #finishPages(): [BoltMeta, BoltMeta] {
    assert(this.#openEdges.size === 0, `unfinished right edges: ${[...this.#openEdges].join(', ')}`);
    const builder = new TreeBuilder(this.#pages);
    for (const name of [...this.#root.keys()].sort(compareLatin1)) {
      builder.append(Buffer.from(name, 'latin1'), this.#root.get(name)!, BUCKET_ELEMENT);
    }
    const rootPage = builder.finish();
    this.#pages.flush();
    const highWaterMark = this.#pages.highWaterMark;
    withDiskError(`Cannot set the length of ${this.path}`, () =>
      ftruncateSync(this.#descriptor, highWaterMark * this.pageSize),
    );
    const older: BoltMeta = { ...this.#meta, rootPage, highWaterMark, freelistPage: undefined };
    return [older, { ...older, txid: older.txid + 1 }];
  }

  #writeMetas([older, newer]: [BoltMeta, BoltMeta]): void {
    this.#writeMeta(older);
    this.#writeMeta(newer);
    this.#meta = newer;
  }

  /** Writes one meta page. Like bbolt, it writes transaction T to page T mod 2. */
  #writeMeta(meta: BoltMeta): void {
    const page = meta.txid % 2 === 0 ? 0 : 1;
    const bytes = encodeMetaPage(page, meta);
    const written = writeSync(this.#descriptor, bytes, 0, bytes.length, page * this.pageSize);
    assert.equal(written, bytes.length);
  }

  #readRoot(): void {
    let bytes = 0;
    const cursor = new Cursor(this.#pages, this.#meta.rootPage);
    for (let found = cursor.first(); found; found = cursor.next()) {
      if (!cursor.isBucket) {
        throw boltDamaged(this.path, this.#meta.rootPage, 'the root holds an entry that is not a bucket');
      }
      bytes += cursor.key.length + cursor.value.length;
      if (bytes > ROOT_BYTES_MAX) {
        throw boltDamaged(
          this.path,
          this.#meta.rootPage,
          `the root holds more than ${ROOT_BYTES_MAX} bytes of buckets`,
        );
      }
      this.#root.set(cursor.key.toString('latin1'), Buffer.from(cursor.value));
    }
  }
}

function rootKey(name: string): string {
  return Buffer.from(name).toString('latin1');
}

function compareLatin1(left: string, right: string): number {
  return Buffer.compare(Buffer.from(left, 'latin1'), Buffer.from(right, 'latin1'));
}

function withDiskError<T>(message: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new EtcdOpsError('DISK_FAILED', { message, cause: error });
  }
}

/** Encodes the value of a bucket that has its own tree. */
function encodeBucketHeader(rootPage: number, sequence: bigint): Buffer {
  const value = Buffer.alloc(BUCKET_HEADER_BYTES);
  const view = new DataView(value.buffer, value.byteOffset, value.length);
  writeUint64(view, 0, rootPage);
  view.setBigUint64(8, sequence, true);
  return value;
}

/** Encodes the value of an inline bucket. `pageBytes` is the size of the embedded page, including its header and elements. */
function encodeInlineBucket(
  entries: readonly { key: Uint8Array; value: Uint8Array }[],
  pageBytes: number,
  sequence: bigint,
): Buffer {
  const leaf = new LeafInProgress(pageBytes);
  for (const { key, value } of entries) {
    leaf.pushSizes(0, key.length, value.length);
    leaf.copyData(key, 0, key.length);
    leaf.copyData(value, 0, value.length);
  }
  // The root page 0 marks an inline bucket.
  const bytes = Buffer.concat([encodeBucketHeader(0, sequence), Buffer.alloc(pageBytes)]);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const pageStart = BUCKET_HEADER_BYTES;
  // The page header has the page type at offset 8, and the number of entries at offset 10.
  view.setUint16(pageStart + 8, LEAF_PAGE, true);
  view.setUint16(pageStart + 10, entries.length, true);
  leaf.writeElements(view, pageStart + PAGE_HEADER_BYTES);
  leaf.data.copy(bytes, pageStart + PAGE_HEADER_BYTES + entries.length * ELEMENT_BYTES, 0, leaf.used);
  return bytes;
}
