import {
  asDamageOf,
  chains,
  chooseDeltas,
  keyMatcher,
  REVISION_KEY_BYTES,
  scanKeyValue,
  TOMBSTONE_KEY_BYTES,
  UserKey,
  Yielder,
  type DeltaEntry,
  type DeltaReader,
  type FullEntry,
  type KeyRange,
  type Revision,
  type RowBlock,
  type TimelineInventory,
} from '@etcd-ops/core';
import type { HistorySegment, VisitRow } from './deletion-types.ts';

/**
 * Says where to read the revisions above `after` and up to `to`. They are in the deltas that follow a full snapshot, or in the snapshot
 * itself if there are no deltas.
 */
export interface SegmentPlan {
  full: FullEntry;
  deltas: readonly DeltaEntry[];
  after: Revision;
  to: Revision;
}

/**
 * Splits the backed-up revisions into segments for a search for deletions, newest first. A deletion can be undone only if the revision just
 * before it can be restored, so all other revisions are left out. Deltas are preferred, because they are smaller than full snapshots.
 */
export function planSegments(timeline: TimelineInventory): SegmentPlan[] {
  const allChains = chains(timeline);
  // `from` and `to` are the range of revisions that each backup chain can restore.
  const newestRestorableBelow = (limit: Revision): Revision =>
    Math.max(0, ...allChains.map(({ to }) => (to < limit ? to : 0)));
  const plans: SegmentPlan[] = [];
  // Plans backwards from the newest revision, and stops at revision 1, the empty database. Each step reads the revisions up to `to` from
  // deltas, or else from the history inside a full snapshot. If neither has them, it skips the gap.
  for (let unplannedEnd = newestRestorableBelow(Infinity); unplannedEnd > 1;) {
    const to = unplannedEnd;
    const chainWithDeltas = allChains.findLast((chain) => chain.full.revision < to && to <= chain.to);
    const [chainWithFull] = allChains
      .filter(({ from, full }) => from < to && to <= full.revision)
      .toSorted((a, b) => a.from - b.from);
    if (chainWithDeltas !== undefined) {
      unplannedEnd = chainWithDeltas.full.revision;
      plans.push({
        full: chainWithDeltas.full,
        deltas: chooseDeltas(timeline.deltas, unplannedEnd, to) ?? [],
        after: unplannedEnd,
        to,
      });
    } else if (chainWithFull !== undefined) {
      unplannedEnd = Math.max(chainWithFull.from, newestRestorableBelow(to));
      plans.push({ full: chainWithFull.full, deltas: [], after: unplannedEnd, to });
    } else unplannedEnd = newestRestorableBelow(to);
  }
  return plans;
}

type Blocks = AsyncIterable<RowBlock> | Iterable<RowBlock>;

export interface SegmentReader {
  fullRows(full: FullEntry, after: Revision): Promise<Blocks>;
  fetchDeltas(deltas: readonly DeltaEntry[]): AsyncIterable<{ entry: DeltaEntry; reader: DeltaReader }>;
  preload(objects: readonly (FullEntry | DeltaEntry)[]): Promise<void>;
  signal: AbortSignal | undefined;
}

/**
 * Returns the segments of a history, each of which reads its changes from a chain. Whenever a search has read n segments, the next n are
 * prefetched. A search therefore downloads at most twice what it needs, and needs only a few round trips for hundreds of short segments.
 */
export function storedSegments(plans: readonly SegmentPlan[], reader: SegmentReader): HistorySegment[] {
  const fetched = new Set<SegmentPlan>();
  const preloadFrom = async (index: number): Promise<void> => {
    if (fetched.has(plans[index]!)) return;
    // The caller is reading towards newer revisions if an older segment has already been fetched. Prefetching follows that direction.
    const isTowardsNewer = plans.slice(index).some((plan) => fetched.has(plan));
    const ahead = (isTowardsNewer ? plans.slice(0, index + 1).toReversed() : plans.slice(index)).slice(
      0,
      fetched.size || 1,
    );
    for (const plan of ahead) fetched.add(plan);
    // A single segment is about to be read anyway.
    if (ahead.length === 1) return;
    await reader.preload(
      ahead.flatMap<FullEntry | DeltaEntry>(({ full, deltas }) => (deltas.length === 0 ? full : deltas)),
    );
  };
  return plans.map((plan, index) => storedSegment(plan, reader, () => preloadFrom(index)));
}

function storedSegment(
  { full, deltas, after, to }: SegmentPlan,
  reader: SegmentReader,
  preload: () => Promise<void>,
): HistorySegment {
  const read = async (from: Revision, range: KeyRange, visit: VisitRow): Promise<void> => {
    await preload();
    let visitedUpTo = from;
    const scan = async (objectKey: string, last: Revision, open: () => Promise<Blocks>): Promise<void> => {
      if (last <= visitedUpTo) return;
      try {
        await visitRows(await open(), { range, after: visitedUpTo, to: last, signal: reader.signal }, visit);
      } catch (error) {
        throw asDamageOf(objectKey, error);
      }
      visitedUpTo = last;
    };
    await scan(full.key, Math.min(full.revision, to), () => reader.fullRows(full, visitedUpTo));
    for await (const { entry, reader: delta } of reader.fetchDeltas(deltas)) {
      const span = { fromRevision: visitedUpTo + 1, toRevision: Math.min(entry.last, to), signal: reader.signal };
      await scan(entry.key, span.toRevision, async () => delta.rowBlocks(span));
    }
  };
  return {
    after,
    to,
    changes: (range, visit) => read(after, range, visit),
    // Reading from revision 0 visits the whole full snapshot, which has the earlier puts of every key.
    lives: (range, _keys, visit) => read(0, range, visit),
  };
}

/** Visiting a row takes about as long as this many bytes. Without it, a search among small keys would block a service for seconds. */
const ROW_WORK_BYTES = 512;

interface RowSpan {
  range: KeyRange;
  after: Revision;
  to: Revision;
  signal: AbortSignal | undefined;
}

/** Calls `visit` for each row in the key range whose revision is above `after` and up to `to`. A row's value is decoded only on demand. */
export async function visitRows(blocks: Blocks, { range, after, to, signal }: RowSpan, visit: VisitRow): Promise<void> {
  const matches = keyMatcher(range);
  const key = new UserKey();
  const yielder = new Yielder({ signal });
  for await (const block of blocks) {
    const { data, offsets } = block;
    const endRow = block.firstRowAbove(to);
    for (let row = block.firstRowAbove(after); row < endRow; row++) {
      const isTombstone = block.isTombstone(row);
      const start = offsets[row]! + (isTombstone ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES);
      const end = offsets[row + 1]!;
      key.find(data, start, end);
      if (!matches(data, key.start, key.end)) continue;
      visit({
        revision: block.main(row),
        key: data.toString('latin1', key.start, key.end),
        isTombstone,
        put: () => scanKeyValue(data.subarray(start, end)),
      });
    }
    // The block contains a row above `to`, so no later block is needed.
    if (endRow < block.rowCount) return;
    await yielder.tick(block.bytes.length + block.rowCount * ROW_WORK_BYTES);
  }
}
