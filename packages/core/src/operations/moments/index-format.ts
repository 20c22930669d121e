import { EtcdOpsError } from '../../base/errors.ts';

/**
 * The format of an index file, which maps each user key to its rows in a database file. The index exists only in a local cache. The format
 * therefore need not be portable: numbers use the CPU's byte order, and another version of etcd-ops may rebuild the file. "f64" is an
 * integer that is stored as a double.
 *
 *     header   64 bytes: magic 8 | keys f64 | rows f64 | offset of the key records f64 | offset of the key bytes f64 | file bytes f64
 *     rows     in the order of the bucket `key`, ROW_BYTES each:
 *              main f64 | sub u32 | size u32 | page u32 | number of the row before it of the same key u32
 *     keys     in bytewise order, KEY_BYTES each:
 *              offset of its bytes f64 | bytes of all its rows f64 | main f64 | length u32 | rows u32 | sub u32 | size u32 | page u32 |
 *              number u32: main, sub, size, page and number are those of its newest row
 *     the bytes of the keys, in the same order
 *
 * `size` is the length of the stored value, times 2, plus 1 for a tombstone. Rows are numbered from 1, and 0 means no row.
 */
export const INDEX_MAGIC = Buffer.from('ETCDMOM1', 'latin1');
export const HEADER_BYTES = 64;
export const ROW_BYTES = 24;
export const KEY_BYTES = 48;
export const KEY_WORDS = KEY_BYTES / 4;

/** The offsets of the fields in one key's record. An f64 field's offset is in units of 8 bytes, and all others in units of 4. */
export const KEY_ROW_BYTES = 1;
export const KEY_MAIN = 2;
export const KEY_LENGTH = 6;
export const KEY_ROWS = 7;
export const KEY_SUB = 8;
export const KEY_SIZE = 9;
export const KEY_PAGE = 10;
export const KEY_NEWEST = 11;

export interface IndexedRow {
  /** The position of this row in etcd's `key` bucket, counted from 1. */
  number: number;
  main: number;
  sub: number;
  /** Size of the stored KeyValue. */
  valueBytes: number;
  tombstone: boolean;
  /** The bbolt page that contains the row. */
  page: number;
}

/** Builds the error for a damaged index. Indexes exist only in the cache, so they can be rebuilt at any time. */
export function indexDamaged(path: string, rule: string): EtcdOpsError {
  return new EtcdOpsError('DISK_FAILED', {
    message: { en: `${path} is damaged: ${rule}`, zh: `索引 ${path} 已损坏` },
    remedy: {
      en: 'Delete the directory that contains this index file. The next command rebuilds the index.',
      zh: '请删除该索引文件所在的目录，下一条命令会重建索引。',
    },
  });
}
