import { compareBytes } from '../../base/compare-bytes.ts';
import type { KeyValue } from '../../formats/mvcc/key-value.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import type { KeyRange, KeyRows, KeyVersion, Moment, MomentFacts, MomentKey, StoredMoment } from './moment.ts';

/** The keys that a reader wants. */
export interface KeySelection {
  /** The key ranges, sorted and without overlaps. */
  ranges: readonly KeyRange[];
  /** Filters the keys in the ranges. It receives each key's bytes as latin1 text. By default, all keys are selected. */
  isSelected?: ((key: string) => boolean) | undefined;
}

/** The range from the first selected key to the last one. */
export function spanOf({ ranges }: KeySelection): KeyRange {
  return { from: ranges[0]?.from, to: ranges.at(-1)?.to };
}

/** Wraps a `Moment` so that its iterators yield only the selected keys. `get` and `versions` are not filtered. */
export function selectedMoment(moment: StoredMoment, selection: KeySelection): StoredMoment;
export function selectedMoment(moment: Moment, selection: KeySelection): Moment;
export function selectedMoment(moment: Moment, selection: KeySelection): Moment {
  // Only a `StoredMoment` has `rows`.
  return 'rows' in moment
    ? new SelectedStoredMoment(moment as StoredMoment, selection)
    : new SelectedMoment(moment, selection);
}

class SelectedMoment<Source extends Moment> implements Moment {
  readonly source: Source;
  readonly selection: KeySelection;

  constructor(source: Source, selection: KeySelection) {
    this.source = source;
    this.selection = selection;
  }

  get facts(): MomentFacts {
    return this.source.facts;
  }

  get(key: Uint8Array): Promise<KeyValue | undefined> {
    return this.source.get(key);
  }

  versions(key: Uint8Array): AsyncIterable<KeyVersion> {
    return this.source.versions(key);
  }

  leaseTtlSeconds(lease: bigint): number | undefined {
    return this.source.leaseTtlSeconds(lease);
  }

  keys(range: KeyRange = {}): AsyncIterable<MomentKey> {
    return this.selected(range, (part) => this.source.keys(part));
  }

  async *range(range: KeyRange = {}): AsyncGenerator<KeyValue, void, undefined> {
    if (this.selection.isSelected === undefined) {
      for (const part of this.parts(range)) yield* this.source.range(part);
      return;
    }
    // Reads only the values of selected keys.
    for await (const { key } of this.keys(range)) {
      const pair = await this.source.get(key);
      if (pair !== undefined) yield pair;
    }
  }

  at(revision: Revision): Moment {
    return selectedMoment(this.source.at(revision), this.selection);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.source[Symbol.asyncDispose]();
  }

  /** Reads each selected part of `range` with `read`, and drops the keys that `isSelected` rejects. */
  protected selected<Item extends { key: Buffer }>(
    range: KeyRange,
    read: (part: KeyRange) => AsyncIterable<Item>,
  ): AsyncIterable<Item> {
    const parts = this.parts(range);
    const { isSelected } = this.selection;
    // A single unfiltered range is read directly, because a wrapping iterator would cost as much as reading the keys.
    return parts.length === 1 && isSelected === undefined ? read(parts[0]!) : filtered(parts, read, isSelected);
  }

  /** Returns the parts of `range` that are selected, in ascending or descending order as `range` specifies. */
  protected parts({ from, to, descending = false }: KeyRange): KeyRange[] {
    const parts = this.selection.ranges
      // Intersect each selected range with `range`, and drop the empty results. An undefined bound means no limit.
      .map((selected) => ({ from: higherKey(selected.from, from), to: lowerKey(selected.to, to), descending }))
      .filter((part) => part.from === undefined || part.to === undefined || compare(part.from, part.to) < 0);
    return descending ? parts.toReversed() : parts;
  }
}

class SelectedStoredMoment extends SelectedMoment<StoredMoment> implements StoredMoment {
  rows(range: KeyRange = {}): AsyncIterable<KeyRows> {
    return this.selected(range, (part) => this.source.rows(part));
  }

  async visitRows(range: KeyRange, visit: (rows: KeyRows) => void): Promise<void> {
    const { isSelected } = this.selection;
    const visitSelected = (rows: KeyRows): void => {
      if (isSelected?.(rows.key.toString('latin1')) !== false) visit(rows);
    };
    for (const part of this.parts(range)) await this.source.visitRows(part, visitSelected);
  }

  override at(revision: Revision): StoredMoment {
    return selectedMoment(this.source.at(revision), this.selection);
  }
}

async function* filtered<Item extends { key: Buffer }>(
  parts: readonly KeyRange[],
  read: (part: KeyRange) => AsyncIterable<Item>,
  isSelected: KeySelection['isSelected'],
): AsyncGenerator<Item, void, undefined> {
  for (const part of parts) {
    for await (const found of read(part)) {
      if (isSelected === undefined || isSelected(found.key.toString('latin1'))) yield found;
    }
  }
}

function compare(left: Uint8Array, right: Uint8Array): number {
  return compareBytes(left, 0, left.length, right, 0, right.length);
}

function higherKey(left: Uint8Array | undefined, right: Uint8Array | undefined): Uint8Array | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  return compare(left, right) >= 0 ? left : right;
}

function lowerKey(left: Uint8Array | undefined, right: Uint8Array | undefined): Uint8Array | undefined {
  if (left === undefined || right === undefined) return left ?? right;
  return compare(left, right) <= 0 ? left : right;
}
