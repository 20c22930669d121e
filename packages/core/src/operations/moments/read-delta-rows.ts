import { asDamageOf } from '../../base/damaged-object.ts';
import { Yielder } from '../../base/yielding.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { DeltaReader } from '../../formats/delta/delta-reader.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import type { RowBlock } from '../../formats/rows/row-block.ts';
import type { DeltaEntry } from '../../repository/inventory.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { fetchDeltas } from '../restore/fetch-deltas.ts';

export interface DeltaSpan {
  store: ObjectStore;
  /** The deltas that lead from `from` to `to`, in order. */
  deltas: readonly DeltaEntry[];
  from: Revision;
  to: Revision;
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
  onBytes?: ((bytesDone: number, bytesTotal: number) => void) | undefined;
}

export interface DeltaVisitor {
  /**
   * Receives the rows with the indexes [first, end) in a block. The block's memory is reused after the call. Return false to stop reading.
   */
  rows: (block: RowBlock, first: number, end: number) => boolean;
  /** Called for each delta after its rows have been passed to `rows`. */
  rest?: (delta: DeltaReader) => Promise<void>;
}

/**
 * Reads the rows in the revisions after `span.from` up to `span.to`, using only deltas. Each row is passed to the visitor once, in order.
 * Returns false if the visitor stopped early.
 * @throws EtcdOpsError DamagedObjectError, IDENTITY_MISSING, STORE_FAILED, CANCELLED.
 */
export async function readDeltaRows(span: DeltaSpan, { rows, rest }: DeltaVisitor): Promise<boolean> {
  const { store, deltas, from, to, identities, signal, onBytes } = span;
  const yielder = new Yielder({ signal });
  let reached = from;
  for await (const { entry, reader: delta } of fetchDeltas({ store, deltas, identities, signal, onBytes })) {
    try {
      for await (const block of delta.rowBlocks({ fromRevision: reached + 1, toRevision: to, signal })) {
        if (!rows(block, block.firstRowAbove(reached), block.firstRowAbove(to))) return false;
        await yielder.tick(block.bytes.length);
      }
      await rest?.(delta);
    } catch (error) {
      throw asDamageOf(entry.key, error);
    }
    reached = Math.max(reached, entry.last);
  }
  return true;
}
