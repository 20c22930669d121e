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
  await blaming(full.key, () => copyFromFull(chain.leaves, kept, { edge: target.edge, upTo: revision, progress }));
  const appended: AppendedDeltas = {
    // The deltas must continue from here. Revisions up to the compact revision are not checked again.
    lastRevision: Math.max(compaction.revision, Math.min(full.revision, revision)),
    rows: 0,
    rowBytes: 0,
    referencedLeases: new Map(),
  };
  const yielder = new Yielder({ signal });
  for await (const rows of chain.deltas.blocks((first, end, last) => kept.hasAny(first, end, last))) {
    copyFromBlock(rows, kept, target.edge, appended);
    await target.settle();
    await yielder.tick(rows.block.bytes.length);
  }
  assert(kept.isExhausted, 'a row that survives the compaction was not copied');
  return appended;
}

/** Decides which rows survive the compaction. They must be passed in revision order. */
class KeptRows {
  readonly compaction: Compaction;
  #nextSurvivor = 0;

  constructor(compaction: Compaction) {
    this.compaction = compaction;
  }

  get isExhausted(): boolean {
    return this.#nextSurvivor === this.compaction.survivors.length;
  }

  /** Returns whether a survivor may be among the rows at the positions [first, end), which end at `lastRevision`. */
  hasAny(first: number, end: number, lastRevision: Revision): boolean {
    const { survivors, revision } = this.compaction;
    if (lastRevision >= revision) return true;
    // Binary search for the first survivor at or after `first`.
    let low = 0;
    for (let high = survivors.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (survivors[middle]! < first) low = middle + 1;
      else high = middle;
    }
    return low < survivors.length && survivors[low]! < end;
  }

  /** Returns whether the row survives, and advances past it in `survivors`. `main` is the row's revision. */
  takes(position: number, main: Revision, isTombstone: boolean): boolean {
    const { survivors, revision, keepsTombstones } = this.compaction;
    if (main > revision) return true;
    if (isTombstone) return keepsTombstones && main === revision;
    if (this.isExhausted || survivors[this.#nextSurvivor] !== position) return false;
    this.#nextSurvivor++;
    return true;
  }
}

/** Copies the kept rows up to revision `upTo`. Consecutive kept rows, from `keptFrom` on, are appended in one call. */
async function copyFromFull(
  leaves: FullLeaves,
  kept: KeptRows,
  { edge, upTo, progress }: { edge: RightEdge; upTo: Revision; progress: PhaseProgress },
): Promise<void> {
  for (const { leaf, firstPosition } of leaves.secondPass(kept.compaction.survivors, kept.compaction.revision)) {
    requireRowsInOrder(leaf);
    let keptFrom = 0;
    for (let entry = 0; entry < leaf.count; entry++) {
      const main = rowMain(leaf, entry);
      if (main > upTo) return edge.appendEntries(leaf, keptFrom, entry);
      if (kept.takes(firstPosition + entry, main, isTombstoneRow(leaf, entry))) continue;
      edge.appendEntries(leaf, keptFrom, entry);
      keptFrom = entry + 1;
    }
    edge.appendEntries(leaf, keptFrom, leaf.count);
    if (progress.due(leaf.byteLength)) await progress.turn();
  }
}

function copyFromBlock(rows: ChainBlock, kept: KeptRows, edge: RightEdge, appended: AppendedDeltas): void {
  const { block, from, to, first, objectKey } = rows;
  const copy = (start: number, end: number): void => {
    countRows(block, start, end, appended);
    edge.appendRows(block, start, end);
  };
  // Only the rows before `compactedEnd` can be dropped. The rows from there on are after the compact revision, and are all kept.
  const compactedEnd = Math.max(from, Math.min(to, block.firstRowAbove(kept.compaction.revision)));
  appended.lastRevision = requireContiguous(block, compactedEnd, to, appended.lastRevision, objectKey);
  let keptFrom = from;
  for (let row = from; row < compactedEnd; row++) {
    if (kept.takes(first + row, block.main(row), block.isTombstone(row))) continue;
    copy(keptFrom, row);
    keptFrom = row + 1;
  }
  copy(keptFrom, to);
}
