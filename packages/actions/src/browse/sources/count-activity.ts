import { ReadCache, withReadCache, type Inventory } from '@etcd-ops/core';
import type { Activity, ActivityQuery } from '../schemas/timeline.ts';
import { DeltaCounts, type Source, type Tally } from './delta-counts.ts';
import { largeDeletions } from './large-deletions.ts';

type Timeline = Inventory['timelines'][number];
type DeltaEntry = Timeline['deltas'][number];

/**
 * The maximum total size of the deltas that are downloaded for a chart. Above this size, the chart counts revisions from the revision
 * ranges in the deltas' file names. Without the limit, a chart of a long time span could download a whole day of changes.
 */
const READ_BYTES_MAX = 32 * 1024 * 1024;

/** These caches are shared by the whole process, because the restorer recreates its repository objects every minute. */
const DELTA_COUNTS = new DeltaCounts();
const READS = new ReadCache();

/** The number of puts and deletes in each interval of a time span. */
interface Counts {
  fromMs: number;
  toMs: number;
  writes: number[];
  deletes: number[];
}

/** The part of a delta whose revisions are greater than `after`. All of these revisions were captured at or after `beginsMs`. */
interface Span {
  delta: DeltaEntry;
  after: number;
  beginsMs: number;
}

/** Builds the console's activity chart: the puts and deletes in `steps` equal time buckets, and the largest deletions (`bursts`). */
export async function countActivity(
  inventory: Inventory,
  { from, to, steps }: ActivityQuery,
  source: Source,
): Promise<Activity> {
  const [fromMs, toMs] = [Date.parse(from), Date.parse(to)];
  const zeros = (): number[] => Array.from({ length: steps }, () => 0);
  const counts = { fromMs, toMs, writes: zeros(), deletes: zeros() };
  const timelines = inventory.timelines
    .map((timeline) => ({ timeline, spans: spansOf(timeline.deltas, fromMs, toMs) }))
    .filter(({ spans }) => spans.length > 0);
  const allSpans = timelines.flatMap(({ spans }) => spans);
  // The counts are estimated if the parts of the deltas that lie in the time span are too large to download.
  const isEstimated =
    allSpans.reduce((sum, span) => sum + span.delta.bytes * shareIn(span, fromMs, toMs), 0) > READ_BYTES_MAX;
  const cachedSource = { ...source, store: withReadCache(source.store, READS) };
  if (isEstimated) for (const span of allSpans) addEstimate(span, counts);
  else for await (const tallies of DELTA_COUNTS.of(allSpans, counts, cachedSource)) addTallies(tallies, counts);
  // Deletions are read from the stored summaries, or else from the deltas. Skip a timeline if too many deltas would have to be read.
  const affordable = timelines.filter(
    ({ timeline, spans }) => !isEstimated || unsummarizedBytes(inventory, timeline, spans) <= READ_BYTES_MAX,
  );
  const bursts = await largeDeletions(
    inventory,
    affordable.map(({ timeline }) => timeline),
    counts,
    cachedSource,
  );
  return { from, to, isEstimated, writes: counts.writes.map(Math.ceil), deletes: counts.deletes, bursts };
}

/**
 * Returns the revision ranges of the deltas in and around a time span, without overlaps. Deltas can overlap after small deltas have been
 * merged into a larger one, because the small deltas are deleted only later.
 */
function spansOf(deltas: readonly DeltaEntry[], fromMs: number, toMs: number): Span[] {
  const spans: Span[] = [];
  let previousDelta: DeltaEntry | undefined;
  const widestFirst = (left: DeltaEntry, right: DeltaEntry): number =>
    left.first - right.first || right.last - left.last || right.lastObservedMs - left.lastObservedMs;
  for (const delta of deltas.toSorted(widestFirst)) {
    const isCovered = previousDelta !== undefined && delta.last <= previousDelta.last;
    if (isCovered) continue;
    if (previousDelta !== undefined && previousDelta.lastObservedMs > toMs) break;
    // A delta's name has only the time of its last change, so the delta is taken to begin where the previous one ended.
    const beginsMs = Math.min(previousDelta?.lastObservedMs ?? Infinity, delta.lastObservedMs);
    if (delta.lastObservedMs >= fromMs) {
      spans.push({ delta, after: Math.max(delta.first - 1, previousDelta?.last ?? 0), beginsMs });
    }
    previousDelta = delta;
  }
  return spans;
}

/** Returns the fraction of a delta's revisions that lie between two times, assuming that the revisions were written at an even rate. */
function shareIn({ beginsMs, delta: { lastObservedMs: endsMs } }: Span, fromMs: number, toMs: number): number {
  if (endsMs === beginsMs) return fromMs <= endsMs && endsMs < toMs ? 1 : 0;
  return Math.max(0, Math.min(endsMs, toMs) - Math.max(beginsMs, fromMs)) / (endsMs - beginsMs);
}

/** Spreads the revisions of a span evenly over its time buckets, and counts each revision as one write. */
function addEstimate(span: Span, { fromMs, toMs, writes }: Counts): void {
  const stepMs = (toMs - fromMs) / writes.length;
  const startOf = (step: number): number => fromMs + step * stepMs;
  const first = Math.max(0, Math.floor((span.beginsMs - fromMs) / stepMs));
  for (let step = first; step < writes.length && startOf(step) <= span.delta.lastObservedMs; step++) {
    writes[step]! += (span.delta.last - span.after) * shareIn(span, startOf(step), startOf(step + 1));
  }
}

function addTallies(tallies: readonly Tally[], { fromMs, toMs, writes, deletes }: Counts): void {
  for (const tally of tallies) {
    const step = Math.floor(((tally.timeMs - fromMs) / (toMs - fromMs)) * writes.length);
    if (step < 0 || step >= writes.length) continue;
    writes[step]! += tally.writes;
    deletes[step]! += tally.deletes;
  }
}

/** Returns the size of the deltas that no stored deletion summary covers. They must be read to find their deletions. */
function unsummarizedBytes({ summaries = [] }: Inventory, { timeline }: Timeline, spans: readonly Span[]): number {
  const own = summaries.filter((one) => one.timeline === timeline).toSorted((left, right) => left.first - right.first);
  let [next, coveredTo, bytes] = [0, 0, 0];
  for (const { delta, after } of spans) {
    coveredTo = Math.max(coveredTo, after);
    // Advance over the summaries that continue the covered revisions without a gap.
    while (next < own.length && own[next]!.first <= coveredTo + 1) coveredTo = Math.max(coveredTo, own[next++]!.last);
    if (coveredTo < delta.last) bytes += delta.bytes;
  }
  return bytes;
}
