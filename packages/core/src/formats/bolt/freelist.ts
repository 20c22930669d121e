import type { BlockCache } from './block-cache.ts';
import { boltDamaged, FREELIST_PAGE, PAGE_HEADER_BYTES, readUint64 } from './format.ts';

/**
 * A special value of the count in a free list's header. It means that the real count does not fit into a u16, and is stored in the list's
 * first u64. Source: bbolt internal/freelist.
 */
const COUNT_IN_FIRST_ENTRY = 0xffff;
const ENTRY_BYTES = 8;
const ENTRIES_PER_READ = 8192;

export interface StoredFreelist {
  page: number;
  /** The number of pages that the free list itself occupies. */
  pageCount: number;
  entryCount: number;
}

/**
 * Reads a stored free list entry by entry, so that memory stays bounded whatever its header claims.
 * @throws EtcdOpsError BOLT_DAMAGED
 */
export function readFreelist(pages: BlockCache, id: number, onFreePage: (page: number) => void): StoredFreelist {
  const start = id * pages.pageSize;
  const header = Buffer.alloc(PAGE_HEADER_BYTES + ENTRY_BYTES);
  pages.read(header, header.length, start);
  const view = new DataView(header.buffer, header.byteOffset, header.length);
  if (readUint64(view, 0) !== id) {
    throw boltDamaged(pages.path, id, `its header says that it is page ${readUint64(view, 0)}`);
  }
  if (view.getUint16(8, true) !== FREELIST_PAGE) {
    throw boltDamaged(pages.path, id, 'the meta page refers to it as the free list, but it is not a free list page');
  }
  const pageCount = view.getUint32(12, true) + 1;
  if (id + pageCount > pages.highWaterMark) throw boltDamaged(pages.path, id, 'the free list reaches outside the file');
  const headerCount = view.getUint16(10, true);
  const isCountInFirstEntry = headerCount === COUNT_IN_FIRST_ENTRY;
  const entryCount = isCountInFirstEntry ? readUint64(view, PAGE_HEADER_BYTES) : headerCount;
  const entriesOffset = PAGE_HEADER_BYTES + (isCountInFirstEntry ? ENTRY_BYTES : 0);
  if (entriesOffset + entryCount * ENTRY_BYTES > pageCount * pages.pageSize) {
    throw boltDamaged(pages.path, id, `${entryCount} free pages do not fit into the list`);
  }
  const chunk = Buffer.alloc(ENTRIES_PER_READ * ENTRY_BYTES);
  const chunkView = new DataView(chunk.buffer, chunk.byteOffset, chunk.length);
  for (let entry = 0; entry < entryCount; entry += ENTRIES_PER_READ) {
    const count = Math.min(ENTRIES_PER_READ, entryCount - entry);
    pages.read(chunk, count * ENTRY_BYTES, start + entriesOffset + entry * ENTRY_BYTES);
    for (let index = 0; index < count; index++) onFreePage(readUint64(chunkView, index * ENTRY_BYTES));
  }
  return { page: id, pageCount, entryCount };
}
