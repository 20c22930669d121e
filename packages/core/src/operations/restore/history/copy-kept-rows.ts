import assert from 'node:assert/strict';
import { blaming } from '../../../base/damaged-object.ts';
import { PhaseProgress } from '../../../file-io/phase-progress.ts';
import { Yielder } from '../../../base/yielding.ts';
import type { RightEdge } from '../../../formats/bolt/right-edge.ts';
import { isTombstoneRow, requireRowsInOrder, rowMain } from '../../../formats/mvcc/row-key.ts';
import type { Revision } from '../../../formats/rows/revision.ts';
import { countRows, requireContiguous, type AppendedDeltas } from '../append-deltas.ts';
import type { ChainBlock } from './chain-deltas.ts';
import type { Compaction } from './choose-compaction.ts';
import type { FullLeaves } from './full-leaves.ts';
import type { HistoryOptions } from './history-limits.ts';
import type { Chain } from './scan-chain.ts';

export interface RowTarget {
  edge: RightEdge;
  /** Awaited periodically, to limit how much data is waiting to be written to disk. */
  settle: () => Promise<void>;
}

/**
 * Reads a chain, and copies each row that a compaction would keep into the empty `key` bucket of a new database. This is the second pass of
 * a restore that drops history. The first pass (`scanChain`) has listed the surviving rows by their position. Leaf pages, deltas and blocks
 * without a surviving row are skipped.
 * @throws DamagedObjectError naming the full snapshot or the delta.
 */
export async function copyKeptRows(
  chain: Chain,
  compaction: Compaction,
  target: RowTarget,
  { plan, signal }: HistoryOptions,
): Promise<AppendedDeltas> {
  const kept = new KeptRows(compaction);
  const { full, revision } = plan;
  const progress = new PhaseProgress({ signal, settle: target.settle });
  await blaming(full.key, () => copyOfFull(chain.leaves, kept, { edge: target.edge, upTo: revision, progress }));
  const appended: AppendedDeltas = {
    lastRevision: Math.max(compaction.revision, Math.min(full.revision, revision)),
    rows: 0,
    rowBytes: 0,
    referencedLeases: new Map(),
  };
  const yielder = new Yielder({ signal });
  for await (const rows of chain.deltas.blocks((first, end, last) => kept.hasAny(first, end, last))) {
    copyOfBlock(rows, kept, target.edge, appended);
    await target.settle();
    await yielder.tick(rows.block.bytes.length);
  }
  assert(kept.isExhausted, 'a row that survives the compaction was not copied');
  return appended;
}

/** Decides which rows survive the compaction. They must be passed in revision order. */
class KeptRows {
  readonly compaction: Compaction;
  #next = 0;

  constructor(compaction: Compaction) {
    this.compaction = compaction;
  }

  get isExhausted(): boolean {
    return this.#next === this.compaction.survivors.length;
  }

  /**
   * Returns whether a range of rows may include one that survives the compaction. The range has the positions [first, end), and ends at
   * `lastRevision`.
   */
  hasAny(first: number, end: number, lastRevision: Revision): boolean {
    const { survivors, revision } = this.compaction;
    if (lastRevision >= revision) return true;
    let low = 0;
    for (let high = survivors.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (survivors[middle]! < first) low = middle + 1;
      else high = middle;
    }
    return low < survivors.length && survivors[low]! < end;
  }

  takes(position: number, main: Revision, isTombstone: boolean): boolean {
    const { survivors, revision, keepsTombstones } = this.compaction;
    if (main > revision) return true;
    if (isTombstone) return keepsTombstones && main === revision;
    if (this.isExhausted || survivors[this.#next] !== position) return false;
    this.#next++;
    return true;
  }
}

async function copyOfFull(
  leaves: FullLeaves,
  kept: KeptRows,
  { edge, upTo, progress }: { edge: RightEdge; upTo: Revision; progress: PhaseProgress },
): Promise<void> {
  for (const { leaf, firstPosition } of leaves.secondPass(kept.compaction.survivors, kept.compaction.revision)) {
    requireRowsInOrder(leaf);
    let runStart = 0;
    for (let entry = 0; entry < leaf.count; entry++) {
      const main = rowMain(leaf, entry);
      if (main > upTo) return edge.appendEntries(leaf, runStart, entry);
      if (kept.takes(firstPosition + entry, main, isTombstoneRow(leaf, entry))) continue;
      edge.appendEntries(leaf, runStart, entry);
      runStart = entry + 1;
    }
    edge.appendEntries(leaf, runStart, leaf.count);
    if (progress.due(leaf.byteLength)) await progress.turn();
  }
}

function copyOfBlock(rows: ChainBlock, kept: KeptRows, edge: RightEdge, appended: AppendedDeltas): void {
  const { block, from, to, first, objectKey } = rows;
  const copy = (start: number, end: number): void => {
    countRows(block, start, end, appended);
    edge.appendRows(block, start, end);
  };
  const compactedEnd = Math.max(from, Math.min(to, block.firstRowAbove(kept.compaction.revision)));
  appended.lastRevision = requireContiguous(block, compactedEnd, to, appended.lastRevision, objectKey);
  let runStart = from;
  for (let row = from; row < compactedEnd; row++) {
    if (kept.takes(first + row, block.main(row), block.isTombstone(row))) continue;
    copy(runStart, row);
    runStart = row + 1;
  }
  copy(runStart, to);
}
