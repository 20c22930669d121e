import { EtcdOpsError } from '../../base/errors.ts';

/**
 * The bbolt file format (etcd-io/bbolt: internal/common/{page,meta,bucket}.go). All numbers are little endian.
 *
 * A page is `id u64 | flags u16 | count u16 | overflow u32`, then `count` elements of 16 bytes, then their data. It takes
 * overflow + 1 consecutive pages. A branch element is `pos u32 | key bytes u32 | child page u64`, a leaf element
 * `flags u32 | pos u32 | key bytes u32 | value bytes u32`; `pos` counts from the element itself, the value follows its key.
 */
export const PAGE_HEADER_BYTES = 16;
export const ELEMENT_BYTES = 16;
export const PAGE_SIZE_MIN = 512;
export const PAGE_SIZE_MAX = 65_536;

export const BRANCH_PAGE = 0x01;
export const LEAF_PAGE = 0x02;
export const META_PAGE = 0x04;
export const FREELIST_PAGE = 0x10;

/** Flag of a leaf element whose value is a bucket. */
export const BUCKET_ELEMENT = 0x01;
/** The size of a bucket's header: `root page u64 | sequence u64`. A root page of 0 means that the bucket's leaf page follows inline. */
export const BUCKET_HEADER_BYTES = 16;

export const KEY_BYTES_MAX = 32_768;
export const VALUE_BYTES_MAX = 2 ** 31 - 2;
export const PAGE_COUNT_MAX = 0xffff;
/**
 * The maximum depth of a tree, which limits the work that a damaged file can cause. No valid file is deeper: even with only two children
 * per branch, this depth allows 2^64 leaves.
 */
export const TREE_DEPTH_MAX = 64;

/** etcd appends the SHA-256 of the file to a snapshot. */
export const SNAPSHOT_TRAILER_BYTES = 32;

const TWO_POW_32 = 0x1_0000_0000;

/** Reads a u64 as a double. Values above 2^53 lose precision, so callers must check the range. Page ids and offsets are far smaller. */
export function readUint64(view: DataView, offset: number): number {
  return view.getUint32(offset, true) + view.getUint32(offset + 4, true) * TWO_POW_32;
}

export function writeUint64(view: DataView, offset: number, value: number): void {
  view.setUint32(offset, value >>> 0, true);
  view.setUint32(offset + 4, Math.floor(value / TWO_POW_32), true);
}

/** Returns the error for a violation of the bbolt format. `page` is undefined if the violation concerns the whole file. */
export function boltDamaged(path: string, page: number | undefined, rule: string): EtcdOpsError {
  const location = page === undefined ? path : `${path}, page ${page}`;
  return new EtcdOpsError('BOLT_DAMAGED', { message: `${location}: ${rule}` });
}
