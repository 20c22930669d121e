import { firstIndex } from '@etcd-ops/core';
import type { SourceChange, SourceRevision } from './source-revision.ts';

export interface Position {
  /** The target has all changes of the source up to this revision. */
  revision: number;
  /**
   * How much of the next revision is already written, if that revision is split over several transactions. The target has the changes whose
   * sub-revision (`sub`) is below this number. It is 0 if no revision is partly written.
   */
  part: number;
}

export interface TransactionLimits {
  changes: number;
  bytes: number;
}

/**
 * The default limits of a transaction. etcd allows 128 operations by default (`--max-txn-ops`), and one of them is needed to write the
 * mirror's checkpoint. etcd's default `--max-request-bytes` is 1.5 MiB.
 */
export const LIMITS_DEFAULT: TransactionLimits = { changes: 127, bytes: 1024 * 1024 };
/** The bytes that a change needs in a request in addition to its key and value. */
const CHANGE_OVERHEAD_BYTES = 32;

export interface PlannedTransaction {
  changes: SourceChange[];
  /** How far the target has applied the source's changes once this transaction is committed. */
  position: Position;
  observedMs: number;
  /** The number of revisions at the front of the queue that this transaction completes. */
  taken: number;
}

/**
 * Plans the next transaction at the target, with as many whole revisions from the queue as fit. A transaction never writes a key twice,
 * because etcd rejects that and the target's history would miss a version of the key. A revision is split over several transactions only if
 * it exceeds the limits by itself. `position` then says how much of that revision is written.
 * @returns undefined when the queue has nothing new.
 */
export function planTransaction(
  queue: readonly SourceRevision[],
  from: Position,
  limits: TransactionLimits,
): PlannedTransaction | undefined {
  const changes: SourceChange[] = [];
  const keys = new Set<string>();
  let bytes = 0;
  let taken = 0;
  let position = from;
  let observedMs = 0;
  for (const next of queue) {
    // The target already has this revision.
    if (next.revision <= position.revision) {
      taken++;
      continue;
    }
    // Read at most one change beyond the limit, which is enough to show that the revision does not fit. Reading the whole revision for
    // every transaction would take quadratic time.
    const { part } = position;
    const start = firstIndex(next.changes.length, (index) => next.changes[index]!.sub >= part);
    const remaining = next.changes.slice(start, start + limits.changes + 1);
    const size = remaining.reduce((sum, change) => sum + sizeOf(change), 0);
    const fits = changes.length + remaining.length <= limits.changes && bytes + size <= limits.bytes;
    const names = remaining.map(({ key }) => key.toString('latin1'));
    if (!fits || names.some((name) => keys.has(name))) {
      // The revision waits for the next transaction. If it is too large even alone, it is split, unless it has only one change.
      if (changes.length > 0) break;
      if (remaining.length > 1) return { ...planFirstPart(remaining, next, limits), taken };
    }
    changes.push(...remaining);
    for (const name of names) keys.add(name);
    bytes += size;
    taken++;
    position = { revision: next.revision, part: 0 };
    observedMs = next.observedMs;
  }
  return position === from ? undefined : { changes, position, observedMs, taken };
}

function planFirstPart(
  remaining: readonly SourceChange[],
  { revision, observedMs }: SourceRevision,
  limits: TransactionLimits,
): Omit<PlannedTransaction, 'taken'> {
  let bytes = sizeOf(remaining[0]!);
  let count = 1;
  // At least one change is left over, so that a later transaction completes the revision.
  while (count < remaining.length - 1 && count < limits.changes && bytes + sizeOf(remaining[count]!) <= limits.bytes) {
    bytes += sizeOf(remaining[count++]!);
  }
  const changes = remaining.slice(0, count);
  return { changes, position: { revision: revision - 1, part: changes.at(-1)!.sub + 1 }, observedMs };
}

export function sizeOf({ key, value }: Pick<SourceChange, 'key' | 'value'>): number {
  return key.length + (value?.length ?? 0) + CHANGE_OVERHEAD_BYTES;
}
