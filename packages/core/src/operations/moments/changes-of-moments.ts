import type { KeyValue } from '../../formats/mvcc/key-value.ts';
import type { KeyChange } from './changes.ts';
import type { KeyRange, Moment, MomentKey } from './moment.ts';
import { sideBySide } from './side-by-side.ts';

export interface ChangesOfMomentsOptions {
  range?: KeyRange | undefined;
  /**
   * True if both states belong to the same history, so that equal mod revisions mean equal values. If false, the values themselves are
   * compared, and writing the same value again does not count as a change.
   */
  isOneHistory: boolean;
}

/** Yields the keys that differ between two points in time, in key order. Both states are read in parallel. */
export async function* changesOfMoments(
  before: Moment,
  after: Moment,
  { range = {}, isOneHistory }: ChangesOfMomentsOptions,
): AsyncGenerator<KeyChange, void, undefined> {
  if (isOneHistory) {
    for await (const { key, left, right } of sideBySide(before.keys(range), after.keys(range))) {
      const isEqual = left?.modRevision === right?.modRevision;
      if (!isEqual) yield toKeyChange(key, left !== undefined, right);
    }
    return;
  }
  for await (const { key, left, right } of sideBySide(keyValues(before, range), keyValues(after, range))) {
    const isEqual = left !== undefined && right !== undefined && Buffer.compare(left.value, right.value) === 0;
    // A `KeyValue` has no stored size, so the size of its value is reported instead.
    if (!isEqual) yield toKeyChange(key, left !== undefined, right && { ...right, storedBytes: right.value.length });
  }
}

async function* keyValues(
  moment: Moment,
  range: KeyRange,
): AsyncGenerator<KeyValue & { key: Buffer }, void, undefined> {
  for await (const pair of moment.range(range)) yield { ...pair, key: Buffer.from(pair.key) };
}

function toKeyChange(key: Buffer, wasThere: boolean, after: Omit<MomentKey, 'key'> | undefined): KeyChange {
  if (after === undefined) return { key, change: 'deleted', revision: undefined, storedBytes: 0 };
  const { modRevision: revision, storedBytes } = after;
  return { key, change: wasThere ? 'changed' : 'created', revision, storedBytes };
}
