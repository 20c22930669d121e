import {
  asDamageOf,
  BoltFile,
  chooseDeltas,
  DeltaCoverage,
  fetchDeltas,
  fileOfFull,
  isEtcdOpsError,
  orError,
  outermostSummaries,
  prefetch,
  rowsAbove,
  Yielder,
  type DeltaEntry,
  type DeltaReader,
  type FullEntry,
  type ObjectStore,
  type OpenDeltaOptions,
  type Revision,
  type SummaryEntry,
  type TimelineInventory,
} from '@etcd-ops/core';
import { withinMemory, type PlanShare } from '../undelete/plan-memory.ts';
import { ChangeScanner } from './change-scanner.ts';
import { emptySummary, type ChangeSummary, type KeyEvent } from './change-summary.ts';
import { SAMPLE_KEYS } from './read-removals.ts';
import { readSummary } from './stored-summaries.ts';

/** The memory that listing deletions takes for each tombstone or related write. */
const EVENT_BYTES = 550;

/** The revisions from `first` to `last`. */
export interface Span {
  first: Revision;
  last: Revision;
}

/** Revisions whose deletions are unknown. */
export interface UnreadSpan extends Span {
  /** The delta that cannot be read. It is absent if no delta contains these revisions. */
  damaged?: string;
}

export interface ReadChangesOptions extends OpenDeltaOptions {
  timeline: TimelineInventory;
  memory?: PlanShare | undefined;
  /** A delta is not read if one of these stored summaries covers its revisions. */
  summaries: readonly SummaryEntry[] | undefined;
  /**
   * The full snapshots to read for revisions that are in no delta. A restored cluster may have written some revisions before etcd-ops began
   * to capture its changes.
   */
  fulls: readonly FullEntry[];
  onBytes?: ((done: number, total: number) => void) | undefined;
}

export interface ReadChanges {
  /** The summaries in revision order. They may cover more revisions than were requested, at either end. */
  summaries: ChangeSummary[];
  unread: UnreadSpan[];
  /** Stored size of the deltas that had to be read. */
  deltaBytes: number;
}

/**
 * Collects the deletions and creations in a span of revisions. It prefers summaries. Where a summary is missing or damaged, it scans the
 * deltas. Revisions that no source covers are reported as `unread`.
 * @throws EtcdOpsError IDENTITY_MISSING, STORE_FAILED, CANCELLED; as `withinMemory`.
 */
export async function readChanges(store: ObjectStore, span: Span, options: ReadChangesOptions): Promise<ReadChanges> {
  return await withinMemory(options.memory, (memory) => readSources(store, span, { ...options, memory }), {
    excess: 'deletions',
  });
}

type Reading = ReadChangesOptions & { memory: PlanShare };

function reserve(memory: PlanShare, { key }: KeyEvent): boolean {
  return memory.take(EVENT_BYTES + 2 * key.length);
}

async function readSources(store: ObjectStore, span: Span, options: Reading): Promise<ReadChanges> {
  const { timeline, identities, signal, onBytes, memory } = options;
  const summaries: ChangeSummary[] = [];
  const add = (summary: ChangeSummary): void => {
    const fits = memory.take(summary.creations.length);
    summaries.push(fits || summary.events.length > 0 ? summary : emptySummary(summary.first, summary.last));
  };
  // 1. Read the summaries. `orError` returns a failure as a value, so that a damaged summary can be skipped.
  const entries = outermostSummaries(options.summaries, timeline.timeline).filter((one) => overlaps(one, span));
  const read = (entry: SummaryEntry, prefetchSignal: AbortSignal) =>
    orError(() => readSummary(store, entry, { identities, signal: prefetchSignal }));
  // Leave the empty summaries out of the parallel downloads. They need no download, and would only occupy one of the limited slots.
  const { empty = [], stored = [] } = Object.groupBy(entries, ({ isEmpty }) => (isEmpty ? 'empty' : 'stored'));
  for await (const found of prefetch([...stored, ...empty], read, { bytesOf: ({ bytes }) => bytes, signal })) {
    if (!isEtcdOpsError(found)) add({ ...found, events: found.events.filter((event) => reserve(memory, event)) });
    else if (!isUnusable(found)) throw found;
  }
  // 2. Find the revisions that are in neither a summary nor a delta, and read them from full snapshots where possible.
  const deltaSpans = new DeltaCoverage(timeline.deltas).runs.map(({ from, to }) => ({ first: from, last: to }));
  const unsummarized = without(span, summaries.toSorted(byFirst));
  let unread: UnreadSpan[] = unsummarized.flatMap((one) => without(one, deltaSpans));
  for (const full of options.fulls) {
    // A full snapshot has the changes since the last compaction. Revision 1 is the empty database.
    const covered = { first: Math.max(1, full.manifest.compactRevision) + 1, last: full.revision };
    try {
      for (const one of unread.filter((other) => covered.first <= covered.last && overlaps(other, covered))) {
        const part = { first: Math.max(one.first, covered.first), last: Math.min(one.last, covered.last) };
        add(await scanFull(store, full, part, options));
        unread = unread.flatMap((other) => without(other, [part]));
      }
    } catch (error) {
      if (!isUnusable(asDamageOf(full.key, error))) throw error;
    }
  }
  // 3. Scan the deltas for the other revisions without a summary.
  const parts = unsummarized.flatMap((one) =>
    deltaSpans.flatMap((deltaSpan) => partsOf(timeline.deltas, one, deltaSpan)),
  );
  const deltaBytes = parts.reduce((sum, { delta }) => sum + delta.bytes, 0);
  const scanner = new ChangeScanner({ remembers: true, budget: memory.budget });
  const skip = ({ first, last, delta }: Part): void => {
    // The result is discarded, to clear what the scanner has collected from the damaged delta.
    scanner.take(first, last, []);
    unread.push({ first, last, damaged: delta.key });
  };
  // `fetchDeltas` yields each delta in order, or calls `onDamaged` for it. Either way, the index advances by one.
  let partIndex = 0;
  const [deltas, onDamaged] = [parts.map(({ delta }) => delta), (): void => skip(parts[partIndex++]!)];
  for await (const { entry, reader } of fetchDeltas({ store, deltas, identities, signal, onBytes, onDamaged })) {
    const part = parts[partIndex++]!;
    try {
      add(await scanPart(reader, part, { scanner, signal, memory }));
    } catch (error) {
      if (!isUnusable(asDamageOf(entry.key, error))) throw error;
      skip(part);
    }
  }
  if (memory.isOver) for (const { events } of summaries) events.splice(SAMPLE_KEYS);
  return { summaries: summaries.toSorted(byFirst), unread: unread.toSorted(byFirst), deltaBytes };
}

/** The revisions that are read from one delta. */
interface Part extends Span {
  delta: DeltaEntry;
  /** The time at which the revision before the delta was captured, or 0 if that is unknown. */
  beforeMs: number;
}

/** Chooses the deltas for the revisions that are in both spans, and gives each revision to only one of them. */
function partsOf(deltas: readonly DeltaEntry[], span: Span, deltaSpan: Span): Part[] {
  if (!overlaps(span, deltaSpan)) return [];
  const [first, last] = [Math.max(span.first, deltaSpan.first), Math.min(span.last, deltaSpan.last)];
  const chosen = chooseDeltas(deltas, first - 1, last) ?? [];
  return chosen.map((delta, index) => {
    const before = chosen[index - 1] ?? deltas.findLast((one) => one.last < delta.first);
    return {
      delta,
      first: Math.max(first, (chosen[index - 1]?.last ?? 0) + 1),
      last: Math.min(last, delta.last),
      beforeMs: before?.lastObservedMs ?? 0,
    };
  });
}

async function scanPart(
  reader: DeltaReader,
  { delta, first, last, beforeMs }: Part,
  { scanner, signal, memory }: Pick<Reading, 'signal' | 'memory'> & { scanner: ChangeScanner },
): Promise<ChangeSummary> {
  const yielder = new Yielder({ signal });
  for await (const block of reader.rowBlocks({ fromRevision: first, toRevision: last, signal })) {
    scanner.add(block, block.firstRowAbove(first - 1), block.firstRowAbove(last));
    scanner.keep((event) => reserve(memory, event));
    await yielder.tick(block.bytes.length);
  }
  return scanner.take(first, last, [{ revision: delta.first - 1, observedMs: beforeMs }, ...(await reader.times())]);
}

async function scanFull(
  store: ObjectStore,
  full: FullEntry,
  { first, last }: Span,
  options: Reading,
): Promise<ChangeSummary> {
  const scanner = new ChangeScanner({ remembers: true, budget: options.memory.budget });
  await using fetched = await fileOfFull(store, full, options);
  using file = BoltFile.open(fetched.path);
  const yielder = new Yielder(options);
  for (const block of rowsAbove(file, first - 1, { upTo: last })) {
    scanner.add(block, 0, block.rowCount);
    scanner.keep((event) => reserve(options.memory, event));
    await yielder.tick(block.bytes.length);
  }
  // These revisions have no recorded times, and are only known to be older than the full snapshot.
  const times = [
    { revision: 0, observedMs: 0 },
    { revision: last, observedMs: full.createdAtMs },
  ];
  return scanner.take(first, last, times);
}

/** Returns the ranges of revisions within a span that `others` do not cover. `others` must be sorted by their first revision. */
export function without({ first, last }: Span, others: readonly Span[]): Span[] {
  const rest: Span[] = [];
  let next = first;
  for (const other of others) {
    if (other.first > last) break;
    if (other.first > next) rest.push({ first: next, last: other.first - 1 });
    next = Math.max(next, other.last + 1);
  }
  return next > last ? rest : [...rest, { first: next, last }];
}

function overlaps(left: Span, right: Span): boolean {
  return left.first <= right.last && right.first <= left.last;
}

function byFirst(left: Span, right: Span): number {
  return left.first - right.first;
}

/** Returns whether an error means that an object is damaged or missing. Retention may remove an object between the listing and the read. */
export function isUnusable(error: unknown): boolean {
  return isEtcdOpsError(error) && ['DELTA_DAMAGED', 'OBJECT_DAMAGED', 'STORE_NOT_FOUND'].includes(error.code);
}
