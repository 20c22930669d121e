import { asDamageOf } from '../../base/damaged-object.ts';
import { firstIndex } from '../../base/first-index.ts';
import { Yielder } from '../../base/yielding.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { ObservedTime } from '../../formats/delta/delta-format.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import { scanKeyValue, type KeyValue } from '../../formats/mvcc/key-value.ts';
import { rowsAbove } from '../../formats/mvcc/rows-above.ts';
import {
  decodeRevisionKey,
  REVISION_KEY_BYTES,
  TOMBSTONE_KEY_BYTES,
  type Revision,
} from '../../formats/rows/revision.ts';
import type { RowBlock } from '../../formats/rows/row-block.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import type { TimelineInventory } from '../../repository/inventory.ts';
import { stretchesOf, type Lineage } from '../../repository/planning/lineage.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { DeltaMemory, fetchDeltas, type FetchedDelta } from '../restore/fetch-deltas.ts';
import { rowsOfFulls } from '../restore/rows-of-full.ts';
import { UserKey } from '../restore/user-key.ts';
import { planHistory, type HistoryStep } from './history-plan.ts';
import { keyMatcher } from './key-matcher.ts';
import type { KeyRange } from './moment.ts';
import type { KeySelection } from './selected-moment.ts';

/**
 * The memory limit for prefetching deltas. It is higher than in a restore, because listing a key's history reads the deltas of many days,
 * and needs no memory for building a database.
 */
const DELTA_BYTES_MAX = 32 * 1024 * 1024;

/** One revision of a key. */
export interface HistoryEntry {
  revision: Revision;
  /** Undefined for a deletion. */
  put: KeyValue | undefined;
  key: Buffer;
  /** Size of the stored KeyValue. */
  storedBytes: number;
  /** A time at which the revision already existed, or undefined if no time is known. */
  reachedMs?: number | undefined;
  /** True if `reachedMs` is close to the time of the write. If false, the revision may have been written much earlier. */
  isTimeClose: boolean;
  /** The number of the timeline that contains this revision. It is set only for revisions from before the cluster was restored. */
  timeline?: number | undefined;
}

export interface StoredHistoryEntry extends HistoryEntry {
  /** The sub-revision. */
  sub: number;
}

export interface KeyHistoryOptions {
  range: KeyRange;
  /** Filters the keys in the range. It receives each key's bytes as latin1 text. */
  isSelected?: KeySelection['isSelected'];
  /** Limits the history to the revisions above `after`, up to and including `to`. */
  after?: Revision | undefined;
  to?: Revision | undefined;
  scratchDir?: string | undefined;
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
  onBytes?: ((bytesDone: number, bytesTotal: number) => void) | undefined;
}

/**
 * Yields every change to the keys in a range, oldest first, as far back as the backups go. It reads the deltas, and reads full snapshots
 * only for revisions that no delta has. Nothing is restored. The changes come either from one timeline, or from a `Lineage`.
 * @throws EtcdOpsError DamagedObjectError, IDENTITY_MISSING, STORE_FAILED, CANCELLED.
 */
export async function* keyHistory(
  store: ObjectStore,
  source: TimelineInventory | Lineage,
  options: KeyHistoryOptions,
): AsyncGenerator<StoredHistoryEntry, void, undefined> {
  const { after: from = 0, to: until = Infinity } = options;
  const stretches = stretchesOf(source);
  const steps = stretches.flatMap(({ timeline, after, to }) =>
    planHistory(timeline, { after: Math.max(after, from), to: Math.min(to, until) }),
  );
  const currentTimeline = stretches.at(-1)!.timeline.timeline;
  const bytesTotal = steps.reduce((sum, { entry }) => sum + entry.bytes, 0);
  // Both iterators prefetch their objects in the order of `steps`, so each step takes the next value of one of them.
  const deltas = steps.flatMap((step) => (step.kind === 'delta' ? [step.entry] : []));
  const memory = new DeltaMemory(DELTA_BYTES_MAX);
  await using fetchedDeltas = fetchDeltas({
    store,
    deltas,
    memory,
    identities: options.identities,
    signal: options.signal,
  });
  const fulls = steps.flatMap((step) => (step.kind === 'full' ? [step.entry] : []));
  await using unpackedFulls = rowsOfFulls(store, fulls, options);
  let bytesDone = 0;
  for (const step of steps) {
    const { timeline } = step.entry;
    try {
      const entries =
        step.kind === 'full'
          ? historyOfFull((await unpackedFulls.next()).value!, step, options)
          : historyOfDelta((await fetchedDeltas.next()).value!, step, options);
      if (timeline === currentTimeline) yield* entries;
      else for await (const entry of entries) yield { ...entry, timeline };
    } catch (error) {
      throw asDamageOf(step.entry.key, error);
    }
    options.onBytes?.((bytesDone += step.entry.bytes), bytesTotal);
  }
}

/** Works like `keyHistory`, but reads the changes from a database file instead of a repository. */
export async function* historyOfFile(
  path: string,
  options: KeyHistoryOptions,
): AsyncGenerator<StoredHistoryEntry, void, undefined> {
  using file = BoltFile.open(path);
  const span = { after: options.after ?? 0, to: options.to ?? Infinity };
  yield* matchingEntries(rowsAbove(file, span.after), span, options, () => ({ isTimeClose: false }));
}

async function* historyOfFull(
  rows: Iterable<RowBlock>,
  step: Extract<HistoryStep, { kind: 'full' }>,
  options: KeyHistoryOptions,
): AsyncGenerator<StoredHistoryEntry, void, undefined> {
  const { entry } = step;
  const reachedMs = reachedMsOf(entry);
  // `reachedMs` is the time of the file's last revision. For all earlier revisions, it is only an upper bound.
  const timeOf = (revision: Revision): TimeOfRevision => ({ reachedMs, isTimeClose: revision === entry.revision });
  yield* matchingEntries(rows, step, options, timeOf);
}

async function* historyOfDelta(
  { reader }: FetchedDelta,
  step: Extract<HistoryStep, { kind: 'delta' }>,
  options: KeyHistoryOptions,
): AsyncGenerator<StoredHistoryEntry, void, undefined> {
  const { signal } = options;
  const times = await reader.times();
  const blocks = reader.rowBlocks({ fromRevision: step.after + 1, toRevision: step.to, signal });
  yield* matchingEntries(blocks, step, options, (revision) => lookUpTime(times, revision));
}

interface TimeOfRevision {
  reachedMs?: number | undefined;
  isTimeClose: boolean;
}

/**
 * Returns the recorded time of a revision. If none was recorded, it returns the next recorded time of a later revision. The result is the
 * earliest time at which the revision is certain to have existed.
 */
function lookUpTime(times: readonly ObservedTime[], wanted: Revision): TimeOfRevision {
  const reachedMs = times[firstIndex(times.length, (index) => times[index]!.revision >= wanted)]?.observedMs;
  return {
    // A time of 0 is unknown.
    reachedMs: reachedMs === 0 ? undefined : reachedMs,
    isTimeClose: reachedMs !== undefined && reachedMs !== 0,
  };
}

async function* matchingEntries(
  blocks: AsyncIterable<RowBlock> | Iterable<RowBlock>,
  { after, to }: { after: Revision; to: Revision },
  { range, isSelected, signal }: KeyHistoryOptions,
  timeOf: (revision: Revision) => TimeOfRevision,
): AsyncGenerator<StoredHistoryEntry, void, undefined> {
  const matches = keyMatcher(range, isSelected);
  const userKey = new UserKey();
  const yielder = new Yielder({ signal });
  for await (const block of blocks) {
    const { data, offsets } = block;
    const end = block.firstRowAbove(to);
    for (let row = block.firstRowAbove(after); row < end; row++) {
      const tombstone = block.isTombstone(row);
      const start = offsets[row]! + (tombstone ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES);
      userKey.find(data, start, offsets[row + 1]!);
      // A restore that bumps the revision writes a placeholder row without a key.
      if (userKey.start === userKey.end || !matches(data, userKey.start, userKey.end)) continue;
      const value = Buffer.from(data.subarray(start, offsets[row + 1]));
      const revision = block.main(row);
      yield {
        revision,
        sub: decodeRevisionKey(block.key(row)).sub,
        key: Buffer.from(data.subarray(userKey.start, userKey.end)),
        put: tombstone ? undefined : scanKeyValue(value),
        storedBytes: value.length,
        ...timeOf(revision),
      };
    }
    await yielder.tick(block.bytes.length);
  }
}
