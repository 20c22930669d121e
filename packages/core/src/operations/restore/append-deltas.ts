import { EtcdOpsError } from '../../base/errors.ts';
import { Yielder } from '../../base/yielding.ts';
import type { RightEdge } from '../../formats/bolt/right-edge.ts';
import { REVISION_KEY_BYTES, type Revision } from '../../formats/rows/revision.ts';
import type { RowBlock } from '../../formats/rows/row-block.ts';
import { asDamageOf, DamagedObjectError } from '../../base/damaged-object.ts';
import type { ChainLeases } from './chain-leases.ts';
import type { FetchedDelta } from './fetch-deltas.ts';
import { leaseOfRow } from './row-lease.ts';

export interface AppendDeltasOptions {
  deltas: AsyncIterable<FetchedDelta>;
  /** Appends to the end of the database's bucket `key`. */
  edge: RightEdge;
  /** Receives the lease records of the deltas. */
  leases?: ChainLeases;
  /** Awaited after each block of changes has been appended. It limits how much data is waiting to be written to disk. */
  settle?: () => Promise<void>;
  /** The last revision that the database file already has. The deltas' changes up to this revision are skipped. */
  after: Revision;
  /** The last revision to append. */
  upTo: Revision;
  clusterId: bigint;
  timeline: number;
  signal?: AbortSignal | undefined;
}

export interface AppendedDeltas {
  /** The last revision in the file after appending. */
  lastRevision: Revision;
  rows: number;
  rowBytes: number;
  /** The leases that the appended rows refer to, each with the last revision that refers to it. */
  referencedLeases: Map<bigint, Revision>;
}

/**
 * Appends the rows in deltas to a database file. Rows that the file already has are skipped, and a gap in the revisions is an error.
 * @throws DamagedObjectError naming the delta.
 */
export async function appendDeltas(options: AppendDeltasOptions): Promise<AppendedDeltas> {
  const { edge, upTo, signal } = options;
  const yielder = new Yielder({ signal });
  const appended: AppendedDeltas = {
    lastRevision: options.after,
    rows: 0,
    rowBytes: 0,
    referencedLeases: new Map(),
  };
  for await (const { entry, reader } of options.deltas) {
    requireOfChain({ entry, reader }, options);
    // Skip the revisions that were already appended from earlier deltas. `appendedUpTo` changes once per delta, not after each block. One
    // revision may span several blocks of a delta, and its remaining blocks must not be skipped. A revision never spans two deltas.
    const appendedUpTo = appended.lastRevision;
    const range = { fromRevision: appendedUpTo + 1, toRevision: upTo, signal };
    try {
      const records = await reader.leases();
      await options.leases?.takeDelta(appendedUpTo, records);
      for await (const block of reader.rowBlocks({ ...range, isTransient: true })) {
        const from = block.firstRowAbove(appendedUpTo);
        const to = block.firstRowAbove(upTo);
        appended.lastRevision = requireContiguous(block, from, to, appended.lastRevision, entry.key);
        countRows(block, from, to, appended);
        edge.appendRows(block, from, to);
        await options.settle?.();
        await yielder.tick(block.bytes.length);
      }
      // Verify the rest of the delta too. A restore reports damage anywhere in a delta, even in the parts that it does not need.
      await reader.checkUnread(range);
    } catch (error) {
      throw asDamageOf(entry.key, error);
    }
  }
  return appended;
}

/** Throws a `DamagedObjectError` unless a delta belongs to the same cluster and timeline as the full snapshot that is being restored. */
export function requireOfChain({ entry, reader }: FetchedDelta, chain: { clusterId: bigint; timeline: number }): void {
  if (reader.facts.clusterId === chain.clusterId && reader.facts.timeline === chain.timeline) return;
  throw new DamagedObjectError('DELTA_DAMAGED', entry.key, { rule: 'it belongs to another cluster or timeline' });
}

/** Checks that the rows [from, to) of a block follow the revision `reached` without a gap, and returns their last revision. */
export function requireContiguous(
  block: RowBlock,
  from: number,
  to: number,
  reached: Revision,
  objectKey: string,
): Revision {
  let revision = reached;
  for (let row = from; row < to; row++) {
    const main = block.main(row);
    if (main !== revision && main !== revision + 1) {
      throw new DamagedObjectError('DELTA_DAMAGED', objectKey, {
        rule: `revision ${main} follows ${revision}, so revisions are missing`,
      });
    }
    revision = main;
  }
  return revision;
}

/** Counts the rows that are appended, and records the leases that they refer to. */
export function countRows(block: RowBlock, from: number, to: number, appended: AppendedDeltas): void {
  if (to <= from) return;
  const { data, offsets } = block;
  for (let row = from; row < to; row++) {
    // Tombstones never have a lease.
    if (block.isTombstone(row)) continue;
    const lease = leaseOfRow(data, offsets[row]! + REVISION_KEY_BYTES, offsets[row + 1]!);
    if (lease !== 0n) appended.referencedLeases.set(lease, block.main(row));
  }
  appended.rows += to - from;
  appended.rowBytes += offsets[to]! - offsets[from]!;
}

export function endsEarly(reached: Revision, wanted: Revision): EtcdOpsError {
  return new EtcdOpsError('REVISION_NOT_RESTORABLE', {
    message: `The selected backups end at revision ${reached}, but the restore needs revision ${wanted}`,
  });
}
