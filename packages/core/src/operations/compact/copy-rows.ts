import { crc32c } from '../../base/crc32c.ts';
import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { LeafView } from '../../formats/bolt/page.ts';
import type { RightEdge } from '../../formats/bolt/right-edge.ts';
import { hashEntries } from '../../formats/mvcc/hash-kv.ts';
import { requireRowsInOrder } from '../../formats/mvcc/row-key.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import type { SupersededRows } from '../../formats/mvcc/superseded-rows.ts';
import type { PhaseProgress } from '../../file-io/phase-progress.ts';

/**
 * Copies the rows that survive a compaction to the new database. Adjacent rows of a bbolt leaf page are copied together, and their order is
 * checked. The returned `hash` is computed like etcd's HashKV: it is the CRC-32C of the bucket's name and the copied rows.
 *
 * `edge` is the writer that appends rows to the bucket `key` in the new database. `dropped` marks which of the source's first `rowCount`
 * rows to leave out. All later rows are kept.
 */
export async function copyRows(
  source: BoltFile,
  edge: RightEdge,
  dropped: SupersededRows | undefined,
  progress: PhaseProgress,
): Promise<{ rowsKept: number; rowsDropped: number; hash: number }> {
  const coveredRows = dropped?.rowCount ?? 0;
  let ordinal = 0;
  let rowsDropped = 0;
  let hash = crc32c(Buffer.from(ROW_BUCKET));
  const copy = (leaf: LeafView, from: number, to: number): void => {
    if (from === to) return;
    edge.appendEntries(leaf, from, to);
    hash = hashEntries(leaf, from, to, hash);
  };
  for (const leaf of source.bucket(ROW_BUCKET)!.leaves()) {
    requireRowsInOrder(leaf);
    const coveredInLeaf = Math.min(leaf.count, Math.max(0, coveredRows - ordinal));
    let runStart = 0;
    for (let entry = 0; entry < coveredInLeaf; entry++) {
      if (!dropped!.has(ordinal + entry)) continue;
      copy(leaf, runStart, entry);
      runStart = entry + 1;
      rowsDropped++;
    }
    copy(leaf, runStart, leaf.count);
    ordinal += leaf.count;
    if (progress.due(leaf.byteLength)) await progress.turn();
  }
  return { rowsKept: ordinal - rowsDropped, rowsDropped, hash };
}
