import { firstIndex } from '../../base/first-index.ts';
import type { DeltaEntry } from '../../repository/inventory.ts';
import type { RevisionSpan } from './edge-span.ts';

type DeltaRange = Pick<DeltaEntry, 'key' | 'timeline' | 'first' | 'last'>;

/** Two deltas that cover the same revisions, but contain different changes for them. */
export interface Disagreement<Entry> {
  one: Entry;
  other: Entry;
  span: RevisionSpan;
}

/** The revisions of one timeline, split into ranges at the start and the end of every delta. */
interface Cuts {
  /** The revisions at which the timeline is split, in ascending order. */
  revisions: number[];
  /** For each span between two consecutive `revisions`, the number of deltas that contain it. */
  deltaCounts: number[];
}

/**
 * Finds overlapping deltas that disagree, so that the caller can pass them to `findDivergence`. Each delta has to be read only once. This
 * matters because a verification, unlike a restore, also compares a merged delta with all the small deltas that it replaces. Those are too
 * many to compare in pairs.
 *
 * The caller reads the deltas in any order. For each revision range that `spansOf` yields, it passes the delta's digest to `compare`. Only
 * one digest per range is kept.
 */
export class SharedRevisions<Entry extends DeltaRange> {
  readonly #cuts: Map<number, Cuts>;
  readonly #firstDigests = new Map<string, { entry: Entry; digest: string }>();

  constructor(deltas: readonly Entry[]) {
    this.#cuts = new Map(
      [...Map.groupBy(deltas, ({ timeline }) => timeline)].map(([timeline, ofTimeline]) => [
        timeline,
        cutsOf(ofTimeline),
      ]),
    );
  }

  /** Yields, in ascending order, the revision ranges of a delta that other deltas also contain. */
  *spansOf({ timeline, first, last }: Entry): Generator<RevisionSpan> {
    const { revisions, deltaCounts } = this.#cuts.get(timeline)!;
    for (let cut = indexOf(revisions, first); revisions[cut]! <= last; cut++) {
      if (deltaCounts[cut]! > 1) yield { from: revisions[cut]!, to: revisions[cut + 1]! - 1 };
    }
  }

  /** Records a delta's digest for one revision range. Returns a `Disagreement` if another delta has a different digest for that range. */
  compare(entry: Entry, span: RevisionSpan, digest: string): Disagreement<Entry> | undefined {
    const rangeKey = `${entry.timeline}/${span.from}`;
    const known = this.#firstDigests.get(rangeKey);
    if (known === undefined) this.#firstDigests.set(rangeKey, { entry, digest });
    return known === undefined || known.digest === digest ? undefined : { one: known.entry, other: entry, span };
  }
}

function cutsOf(deltas: readonly DeltaRange[]): Cuts {
  // A delta raises the count at its first revision, and lowers it after its last. A running sum then gives the count for each range.
  const countChanges = new Map<number, number>();
  for (const { first, last } of deltas) {
    countChanges.set(first, (countChanges.get(first) ?? 0) + 1);
    countChanges.set(last + 1, (countChanges.get(last + 1) ?? 0) - 1);
  }
  const revisions = [...countChanges.keys()].sort((left, right) => left - right);
  const deltaCounts: number[] = [];
  for (const revision of revisions) deltaCounts.push((deltaCounts.at(-1) ?? 0) + countChanges.get(revision)!);
  return { revisions, deltaCounts };
}

/** Returns the index of `wanted` in the sorted list `revisions`, which must contain it. */
function indexOf(revisions: readonly number[], wanted: number): number {
  return firstIndex(revisions.length - 1, (index) => revisions[index]! >= wanted);
}
