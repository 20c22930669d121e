import type { PageSource } from './block-cache.ts';
import { Cursor } from './cursor.ts';
import { boltDamaged, BUCKET_HEADER_BYTES, PAGE_HEADER_BYTES, readUint64 } from './format.ts';
import { scanLeaves } from './leaf-scan.ts';
import { Page, type LeafView } from './page.ts';

/** The value of a bucket entry, decoded. */
export interface BucketHeader {
  /** The id of the bucket's root page, or 0 for an inline bucket. */
  rootPage: number;
  sequence: bigint;
  /** The embedded leaf page of an inline bucket. */
  inline: Buffer | undefined;
}

/** Decodes the value of a bucket entry. `page` is the page that holds the entry, which is named in a BOLT_DAMAGED error. */
export function decodeBucketHeader(source: PageSource, page: number, value: Buffer): BucketHeader {
  if (value.length < BUCKET_HEADER_BYTES) {
    throw boltDamaged(source.path, page, `a bucket's value of ${value.length} bytes is too short`);
  }
  const view = new DataView(value.buffer, value.byteOffset, value.length);
  const rootPage = readUint64(view, 0);
  const sequence = view.getBigUint64(8, true);
  if (rootPage !== 0) {
    // Pages 0 and 1 are the meta pages.
    if (rootPage < 2 || rootPage >= source.highWaterMark) {
      throw boltDamaged(source.path, page, `a bucket's root page ${rootPage} is outside the file`);
    }
    return { rootPage, sequence, inline: undefined };
  }
  if (value.length < BUCKET_HEADER_BYTES + PAGE_HEADER_BYTES) {
    throw boltDamaged(source.path, page, 'an inline bucket has no page');
  }
  return { rootPage, sequence, inline: Buffer.from(value.subarray(BUCKET_HEADER_BYTES)) };
}

/** A read-only bbolt bucket. It is valid while its file is open. */
export class Bucket {
  readonly name: string;
  /** The id of the bucket's root page, or 0 if the bucket is stored inline. */
  readonly rootPage: number;
  readonly sequence: bigint;
  readonly #source: PageSource;
  readonly #inline: Page | undefined;

  /** `page` is the page that holds the bucket's entry, which is named in error messages. */
  constructor(source: PageSource, name: string, header: BucketHeader, page: number) {
    this.name = name;
    this.rootPage = header.rootPage;
    this.sequence = header.sequence;
    this.#source = source;
    if (header.inline === undefined) return;
    const buffer = header.inline;
    this.#inline = new Page();
    this.#inline.attach(
      source.path,
      page,
      { buffer, view: new DataView(buffer.buffer, buffer.byteOffset, buffer.length) },
      0,
      buffer.length,
    );
    if (!this.#inline.isLeaf) throw boltDamaged(source.path, page, 'an inline bucket is not a leaf');
  }

  cursor(): Cursor {
    return new Cursor(this.#source, this.rootPage, this.#inline);
  }

  /** Yields the leaves with keys >= `fromKey`, in key order. Each is valid only until the next one, or any other read of this file. */
  *leaves(options: { fromKey?: Uint8Array } = {}): Generator<LeafView, void, undefined> {
    if (this.#inline === undefined) {
      yield* scanLeaves(this.#source, this.rootPage, options.fromKey);
      return;
    }
    // An inline bucket is a single leaf. `first` is the index of its first entry that is >= `fromKey`.
    this.#inline.first = options.fromKey === undefined ? 0 : this.#inline.lowerBound(options.fromKey);
    if (this.#inline.first < this.#inline.count) yield this.#inline;
  }

  /** A copy of the value of `key`, or undefined. */
  get(key: Uint8Array | string): Buffer | undefined {
    const wanted = typeof key === 'string' ? Buffer.from(key) : key;
    const cursor = this.cursor();
    if (!cursor.seek(wanted) || cursor.isBucket || cursor.key.compare(wanted) !== 0) return undefined;
    return Buffer.from(cursor.value);
  }

  /** Returns a nested bucket. etcd itself uses only top-level buckets. */
  bucket(name: string): Bucket | undefined {
    const wanted = Buffer.from(name);
    const cursor = this.cursor();
    if (!cursor.seek(wanted) || !cursor.isBucket || cursor.key.compare(wanted) !== 0) return undefined;
    return new Bucket(this.#source, name, decodeBucketHeader(this.#source, this.rootPage, cursor.value), this.rootPage);
  }

  bucketNames(): string[] {
    const names: string[] = [];
    const cursor = this.cursor();
    for (let found = cursor.first(); found; found = cursor.next()) {
      if (cursor.isBucket) names.push(cursor.key.toString());
    }
    return names;
  }
}
