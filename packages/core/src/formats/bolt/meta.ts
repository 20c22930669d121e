import { readSync } from 'node:fs';
import {
  boltDamaged,
  META_PAGE,
  PAGE_HEADER_BYTES,
  PAGE_SIZE_MAX,
  PAGE_SIZE_MIN,
  readUint64,
  writeUint64,
} from './format.ts';

const MAGIC = 0xed0cdaed;
const VERSION = 2;
const META_BODY_BYTES = 64;
const CHECKSUM_OFFSET = 56;
/** The offsets at which a meta page can begin: 0 for the first, and one page size for the second. */
const META_OFFSETS = [0, 4096, 8192, 16_384, 32_768, 65_536];
const NO_FREELIST = 0xffff_ffff_ffff_ffffn;

/** A meta page, which is the entry point to the database. Source: bbolt internal/common/meta.go. */
export interface BoltMeta {
  pageSize: number;
  /** The root page of the root bucket, which holds the top-level buckets. */
  rootPage: number;
  rootSequence: bigint;
  /** The page of the free list, or undefined if the list is not stored, as with etcd on Linux. bbolt then finds the free pages itself. */
  freelistPage: number | undefined;
  /** Pages with this id or a higher one are not part of the database, even if the file is longer. */
  highWaterMark: number;
  txid: number;
}

export interface MetaPages {
  /** The valid meta page with the higher txid, which is the one that bbolt uses. */
  current: BoltMeta;
  /** Both meta pages by page id, with undefined for an invalid one. */
  pages: [BoltMeta | undefined, BoltMeta | undefined];
}

/**
 * Reads both meta pages. A snapshot always has transaction T in page 0 and T - 1 in page 1, unlike a live database, which has T in page T
 * mod 2.
 * @throws EtcdOpsError BOLT_DAMAGED when neither is valid or the file is shorter than the meta says.
 */
export function readMetaPages(descriptor: number, fileBytes: number, path: string): MetaPages {
  const first = readMetaAt(descriptor, 0);
  let second: BoltMeta | undefined;
  // If the first meta page is invalid, the page size is unknown. In that case, look for the second meta page at every possible page size.
  for (let size = first?.pageSize ?? PAGE_SIZE_MIN; size <= PAGE_SIZE_MAX && second === undefined; size *= 2) {
    const candidate = readMetaAt(descriptor, size);
    if (candidate?.pageSize === size) second = candidate;
    if (first !== undefined) break;
  }
  const current = newer(first, second);
  if (current === undefined) throw boltDamaged(path, 0, 'neither meta page is valid (magic, version or checksum)');
  requirePlausible(current, fileBytes, path, current === first ? 0 : 1);
  return { current, pages: [first, second] };
}

/** The number of bytes at the start of a file that is enough to read both meta pages, whatever the page size. */
export const DATABASE_HEAD_BYTES = PAGE_SIZE_MAX + PAGE_HEADER_BYTES + META_BODY_BYTES;

/** Returns whether a file is a bbolt database, judging by its first bytes. One intact meta page is enough to recognise it. */
export function beginsDatabase(head: Buffer): boolean {
  return META_OFFSETS.some(
    (page) => head.length >= page + PAGE_HEADER_BYTES + 4 && head.readUInt32LE(page + PAGE_HEADER_BYTES) === MAGIC,
  );
}

/** Returns the size of a database's pages according to its first bytes, or undefined if they hold no valid meta page. */
export function declaredBytes(head: Buffer): number | undefined {
  const offsets = META_OFFSETS.filter((offset) => offset + PAGE_HEADER_BYTES + META_BODY_BYTES <= head.length);
  const metas = offsets.flatMap((offset) => decodeMeta(head.subarray(offset)) ?? []);
  return metas.length === 0 ? undefined : Math.max(...metas.map((meta) => meta.highWaterMark * meta.pageSize));
}

/** Encodes a whole meta page of `meta.pageSize` bytes. */
export function encodeMetaPage(page: 0 | 1, meta: BoltMeta): Buffer {
  const bytes = Buffer.alloc(meta.pageSize);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  writeUint64(view, 0, page);
  view.setUint16(8, META_PAGE, true);
  const body = PAGE_HEADER_BYTES;
  view.setUint32(body, MAGIC, true);
  view.setUint32(body + 4, VERSION, true);
  view.setUint32(body + 8, meta.pageSize, true);
  writeUint64(view, body + 16, meta.rootPage);
  view.setBigUint64(body + 24, meta.rootSequence, true);
  view.setBigUint64(body + 32, meta.freelistPage === undefined ? NO_FREELIST : BigInt(meta.freelistPage), true);
  writeUint64(view, body + 40, meta.highWaterMark);
  writeUint64(view, body + 48, meta.txid);
  view.setBigUint64(body + CHECKSUM_OFFSET, fnv1a64(bytes.subarray(body, body + CHECKSUM_OFFSET)), true);
  return bytes;
}

function readMetaAt(descriptor: number, offset: number): BoltMeta | undefined {
  const bytes = Buffer.alloc(PAGE_HEADER_BYTES + META_BODY_BYTES);
  return readSync(descriptor, bytes, 0, bytes.length, offset) === bytes.length ? decodeMeta(bytes) : undefined;
}

function decodeMeta(bytes: Buffer): BoltMeta | undefined {
  const body = bytes.subarray(PAGE_HEADER_BYTES);
  const view = new DataView(body.buffer, body.byteOffset, body.length);
  const pageSize = view.getUint32(8, true);
  const isValid =
    view.getUint32(0, true) === MAGIC &&
    view.getUint32(4, true) === VERSION &&
    view.getBigUint64(CHECKSUM_OFFSET, true) === fnv1a64(body.subarray(0, CHECKSUM_OFFSET)) &&
    pageSize >= PAGE_SIZE_MIN &&
    pageSize <= PAGE_SIZE_MAX &&
    // The page size must be a power of two.
    (pageSize & (pageSize - 1)) === 0;
  if (!isValid) return undefined;
  const freelist = view.getBigUint64(32, true);
  return {
    pageSize,
    rootPage: readUint64(view, 16),
    rootSequence: view.getBigUint64(24, true),
    freelistPage: freelist === NO_FREELIST ? undefined : readUint64(view, 32),
    highWaterMark: readUint64(view, 40),
    txid: readUint64(view, 48),
  };
}

function newer(first: BoltMeta | undefined, second: BoltMeta | undefined): BoltMeta | undefined {
  if (first === undefined || second === undefined) return first ?? second;
  return second.txid > first.txid ? second : first;
}

function requirePlausible(meta: BoltMeta, fileBytes: number, path: string, page: number): void {
  const pages = Math.floor(fileBytes / meta.pageSize);
  if (meta.highWaterMark > pages) {
    const needed = meta.highWaterMark * meta.pageSize;
    throw boltDamaged(
      path,
      page,
      `the file needs ${needed} bytes (${meta.highWaterMark} pages) but has ${fileBytes}: it is truncated`,
    );
  }
  // Pages 0 and 1 are the meta pages.
  if (meta.rootPage < 2 || meta.rootPage >= meta.highWaterMark) {
    throw boltDamaged(path, page, `the root page ${meta.rootPage} is outside the file's ${meta.highWaterMark} pages`);
  }
  if (meta.txid >= Number.MAX_SAFE_INTEGER) {
    throw boltDamaged(path, page, `the transaction id ${meta.txid} is implausibly large`);
  }
  const freelist = meta.freelistPage;
  if (freelist !== undefined && (freelist < 2 || freelist >= meta.highWaterMark)) {
    throw boltDamaged(path, page, `the free list page ${freelist} is outside the file's ${meta.highWaterMark} pages`);
  }
}

function fnv1a64(bytes: Uint8Array): bigint {
  let hash = 0xcbf2_9ce4_8422_2325n;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100_0000_01b3n);
  return hash;
}
