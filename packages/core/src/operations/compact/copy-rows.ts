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
 * Copies the rows that survive a compaction to the new database. Adjacent rows of a bbolt leaf are copied together, and the order of the
 * rows in each leaf is checked. The returned `hash` is the CRC-32C over the bucket's name and the copied rows as they were read, as HashKV
 * computes it.
 *
 * `edge` appends to the end of the bucket `key` in the new database. `dropped` marks the rows to leave out by their position in the source.
 * `dropped` covers only the first `rowCount` rows, and all later rows are kept.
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
