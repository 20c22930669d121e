import { EtcdOpsError } from '../../base/errors.ts';
import type { BoltFile } from '../bolt/bolt-file.ts';
import { encodeRevisionKey, type Revision } from '../rows/revision.ts';
import { RowBlock, RowBlockBuilder } from '../rows/row-block.ts';
import { rowMain } from './row-key.ts';
import { ROW_BUCKET } from './store-info.ts';

const BLOCK_BYTES_DEFAULT = 256 * 1024;

export interface RowsAboveOptions {
  /** The last revision to return; default: all. */
  upTo?: Revision | undefined;
  /** The target size of a block, by default 256 KiB. A block ends as soon as it has reached this size. */
  blockBytes?: number | undefined;
  /** Selects the rows to return. It receives each stored KeyValue as the range [start, end) of `bytes`. By default, all are returned. */
  isWanted?: ((bytes: Buffer, start: number, end: number) => boolean) | undefined;
}

/**
 * Yields the MVCC rows of a database whose revision is above `after` and at most `upTo`, in order. A revision may span blocks. The caller
 * must ensure that `after` is not below the compact revision, or rows may be missing.
 */
export function* rowsAbove(
  file: BoltFile,
  after: Revision,
  options: RowsAboveOptions = {},
): Generator<RowBlock, void, undefined> {
  const upTo = options.upTo ?? Number.MAX_SAFE_INTEGER;
  const blockBytes = options.blockBytes ?? BLOCK_BYTES_DEFAULT;
  const bucket = file.bucket(ROW_BUCKET);
  if (bucket === undefined) return;
  const builder = new RowBlockBuilder();
  for (const leaf of bucket.leaves({ fromKey: encodeRevisionKey(after + 1) })) {
    let isPastEnd = false;
    // Do not yield in the middle of a leaf page. The consumer may read from the same file, which would invalidate the page's data.
    for (let entry = leaf.first; entry < leaf.count && !isPastEnd; entry++) {
      isPastEnd = rowMain(leaf, entry) > upTo;
      const valueStart = leaf.keyOffset(entry) + leaf.keyLength(entry);
      if (isPastEnd || options.isWanted?.(leaf.buffer, valueStart, valueStart + leaf.valueLength(entry)) === false) {
        continue;
      }
      builder.appendEncoded(leaf.key(entry), leaf.value(entry));
    }
    if (builder.byteLength >= blockBytes) yield takeBlock(file, builder);
    if (isPastEnd) break;
  }
  if (builder.rowCount > 0) yield takeBlock(file, builder);
}

/** Parses the collected rows as a block, which checks their order and format. An error here means that the database file is damaged. */
function takeBlock(file: BoltFile, builder: RowBlockBuilder): RowBlock {
  try {
    return RowBlock.parse(builder.take());
  } catch (error) {
    throw new EtcdOpsError('MVCC_DAMAGED', { message: `${file.path}: its rows are not in order`, cause: error });
  }
}
