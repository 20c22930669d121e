import { fetchDeltas, type DeltaEntry, type DeltaReader, type Identities, type ObjectStore } from '@etcd-ops/core';
import { RecentlyUsed } from './recently-used.ts';

/** This many cached tallies take about 20 MB. A busy cluster produces at most 50 tallies per second, so the cache covers an hour. */
const TALLIES_MAX = 250_000;

/** The number of changes that were captured at the same time. */
export interface Tally {
  timeMs: number;
  writes: number;
  deletes: number;
}

export interface Source {
  store: ObjectStore;
  identities: Identities | undefined;
}

interface TimeSpan {
  fromMs: number;
  toMs: number;
}

/**
 * The change counts of a delta, and the time span that they cover. The span's start is -Infinity if the delta has no earlier changes, and
 * its end is Infinity if the delta has no later changes.
 */
type Counted = TimeSpan & { tallies: Tally[] };

/**
 * Counts the puts and deletes in a delta by time, for the console's activity chart. Results are cached, because a stored delta never
 * changes and the console repeats its query after each new delta.
 */
export class DeltaCounts {
  readonly #known = new RecentlyUsed<Counted>(TALLIES_MAX);

  /**
   * Yields the change counts of each delta, in no particular order. Only revisions greater than the delta's `after` field are counted. The
   * counts cover at least the given time span.
   */
  async *of(
    parts: readonly { delta: DeltaEntry; after: number }[],
    span: TimeSpan,
    source: Source,
  ): AsyncGenerator<readonly Tally[]> {
    // Yield the cached counts first, and then download the other deltas.
    const unread = new Map<DeltaEntry, { name: string; after: number }>();
    for (const { delta, after } of parts) {
      const name = `${source.store.description} ${delta.key} ${after}`;
      const known = this.#known.get(name);
      if (known !== undefined && known.fromMs <= span.fromMs && span.toMs <= known.toMs) yield known.tallies;
      else unread.set(delta, { name, after });
    }
    for await (const { entry, reader } of fetchDeltas({ ...source, deltas: [...unread.keys()] })) {
      const { name, after } = unread.get(entry)!;
      const counted = await this.#countRows(entry, after, span, reader);
      // The last argument is the entry's weight in the cache. It is at least 1, so that empty entries are evicted too.
      this.#known.set(name, counted, counted.tallies.length + 1);
      yield counted.tallies;
    }
  }

  async #countRows(
    delta: DeltaEntry,
    after: number,
    { fromMs, toMs }: TimeSpan,
    reader: DeltaReader,
  ): Promise<Counted> {
    // Each entry of `times` says that all revisions up to `revision` had been captured by `observedMs`.
    const times = await reader.times();
    const lastBeforeSpan = times.findLast(({ observedMs }) => observedMs < fromMs);
    const firstAfterSpan = times.find(({ observedMs }) => observedMs > toMs);
    const [fromRevision, toRevision] = [
      Math.max(after, lastBeforeSpan?.revision ?? 0) + 1,
      firstAfterSpan?.revision ?? delta.last,
    ];
    const tallies: Tally[] = [];
    const counted = {
      fromMs: lastBeforeSpan === undefined ? -Infinity : fromMs,
      toMs: firstAfterSpan === undefined ? Infinity : toMs,
      tallies,
    };
    if (fromRevision > toRevision) return counted;
    let timeIndex = 0;
    for await (const block of reader.rowBlocks({ fromRevision, toRevision })) {
      for (let row = block.firstRowAbove(fromRevision - 1); row < block.rowCount; row++) {
        // `block.main` returns the row's revision.
        while (timeIndex < times.length - 1 && times[timeIndex]!.revision < block.main(row)) timeIndex++;
        const timeMs = times[timeIndex]?.observedMs ?? delta.lastObservedMs;
        if (tallies.at(-1)?.timeMs !== timeMs) tallies.push({ timeMs, writes: 0, deletes: 0 });
        tallies.at(-1)![block.isTombstone(row) ? 'deletes' : 'writes']++;
      }
    }
    return counted;
  }
}
