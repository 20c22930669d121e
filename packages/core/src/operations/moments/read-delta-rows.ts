import { asDamageOf } from '../../base/damaged-object.ts';
import { Yielder } from '../../base/yielding.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { DeltaReader } from '../../formats/delta/delta-reader.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import type { RowBlock } from '../../formats/rows/row-block.ts';
import { OBJECT_COST_BYTES } from '../../repository/choose-deltas.ts';
import { openStoredDelta } from '../../repository/delta-source.ts';
import type { DeltaEntry } from '../../repository/inventory.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';

/** A delta up to this size is cheaper to fetch in one request than by ranges. Two such deltas are in memory at a time. */
const WHOLE_BYTES_MAX = 4 * 1024 * 1024;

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
  /** Gets the rows from `first` up to `end` of a block, whose memory is reused. Returns false to end the reading. */
  rows: (block: RowBlock, first: number, end: number) => boolean;
  /** Called after the rows of each delta. */
  rest?: (delta: DeltaReader) => Promise<void>;
}

/**
 * Reads each row after `from` up to `to` once, in order, from the deltas alone. Returns false when the visitor ended it. The next delta is
 * fetched while the rows of one are visited.
 * @throws EtcdOpsError DamagedObjectError, IDENTITY_MISSING, STORE_FAILED, CANCELLED.
 */
export async function readDeltaRows(span: DeltaSpan, { rows, rest }: DeltaVisitor): Promise<boolean> {
  const { store, deltas, from, to, signal, onBytes } = span;
  const yielder = new Yielder({ signal });
  const total = deltas.reduce((sum, { bytes }) => sum + bytes, 0);
  let reached = from;
  let done = 0;
  const open = async (entry: DeltaEntry): Promise<DeltaReader> => {
    const isWhole = entry.bytes <= OBJECT_COST_BYTES || (entry.bytes <= WHOLE_BYTES_MAX && entry.last <= to);
    return await openStoredDelta(store, entry, { ...span, isWhole });
  };
  let next: Promise<DeltaReader> | undefined;
  for (const [index, entry] of deltas.entries()) {
    try {
      const delta = await (next ?? open(entry));
      const following = deltas[index + 1];
      if (following !== undefined) {
        next = open(following);
        // Its failure is thrown when its turn comes, if it does.
        next.catch(() => undefined);
      }
      for await (const block of delta.rowBlocks({ fromRevision: reached + 1, toRevision: to, signal })) {
        if (!rows(block, block.firstRowAbove(reached), block.firstRowAbove(to))) return false;
        await yielder.tick(block.bytes.length);
      }
      await rest?.(delta);
    } catch (error) {
      throw asDamageOf(entry.key, error);
    }
    reached = Math.max(reached, entry.last);
    onBytes?.((done += entry.bytes), total);
  }
  return true;
}
