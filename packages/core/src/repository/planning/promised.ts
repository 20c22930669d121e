import { holesOf, raisesOf, rangesOf, restorableRanges, type Gap } from './coverage.ts';
import type { Inventory } from '../inventory.ts';
import { newestFullOf } from '../newest-full.ts';
import type { PromiseRecord } from '../promise-record.ts';
import { subtract, type Span } from './spans.ts';
import { isLivePin } from '../find-pin.ts';
import { unknownSpans } from './unavailable-fulls.ts';

/**
 * The maximum number of revision ranges and full snapshots in a `promise` record, which stores the restorable range. Only the newest
 * entries are kept, so that the record stays below the size limit of stored JSON documents.
 */
const ENTRIES_MAX = 4_000;

/**
 * Returns the gaps. All code uses this definition. Garbage collection and copies record the restorable range in a `promise` record. A
 * revision should be restorable if it is in that range, was captured after the record was written, or is pinned. If there is no record, all
 * revisions since the oldest restorable revision should be restorable.
 */
export function gaps(inventory: Inventory, nowMs = Date.now()): Gap[] {
  const pinned = (inventory.retention?.pins ?? [])
    .filter(({ record }) => isLivePin(record, nowMs))
    .map(({ record: { timeline, revision } }) => ({ timeline, from: revision, to: revision }));
  const holes = inventory.timelines.flatMap((timeline) => holesOf(timeline, rangesOf(timeline)));
  // A lost range that is exactly a hole is reported as that hole, which also says how far changes were captured.
  const holesBySpan = new Map(holes.map((hole) => [JSON.stringify(spanOf(hole)), hole]));
  return lostSpans(inventory, pinned).map(
    (span) =>
      holesBySpan.get(JSON.stringify(span)) ?? { timeline: span.timeline, after: span.from - 1, before: span.to + 1 },
  );
}

/** Returns the gaps as revision ranges. Pinned revisions are not included automatically; the caller must pass them in `further`. */
export function lostSpans(inventory: Inventory, further: readonly Span[] = []): Span[] {
  const { timelines = [], spans = [] } = inventory.promise?.record ?? {};
  // Revisions that are missing after the promise's `through`. If the promise does not know a timeline, all its holes count.
  const lostUnlisted = inventory.timelines.flatMap((found) => {
    const ranges = rangesOf(found);
    const holes = holesOf(found, ranges).map(spanOf);
    const { timeline } = found;
    const through = timelines.find((one) => one.timeline === timeline)?.through;
    if (through === undefined) return holes;
    const beforeFirstRange = { timeline, from: 1, to: (ranges[0]?.from ?? 0) - 1 };
    return subtract([beforeFirstRange, ...holes], [{ timeline, from: 1, to: through }]);
  });
  const restorableOrUnknown = [...restorableRanges(inventory), ...unknownSpans(inventory)];
  // Revisions that the promise lists, but that cannot be restored.
  const lostListed = subtract(spans, restorableOrUnknown).filter((span) => !isSkipped(span, inventory));
  return subtract([...lostListed, ...lostUnlisted, ...further], restorableOrUnknown);
}

/**
 * Returns whether a revision range is exactly what a revision bump skipped during a restore. Versions up to 0.9 recorded some of these
 * ranges as restorable, and so mistook them for gaps.
 */
function isSkipped({ timeline, from, to }: Span, { timelines }: Inventory): boolean {
  const found = timelines.find((one) => one.timeline === timeline);
  return (found === undefined ? [] : raisesOf(found)).some(
    ({ origin, after }) => origin.revision <= after && from === after + 1 && to === origin.startsAt - 1,
  );
}

/**
 * Returns the promise that lists exactly the given revisions, up to the newest full snapshot. Revisions after that snapshot are expected to
 * be restorable without being listed, so the record does not change with each new delta.
 */
export function promiseOf(
  inventory: Inventory,
  promised: readonly Span[],
  fulls: PromiseRecord['fulls'],
): PromiseRecord {
  const newest = newestFullOf(inventory);
  const previouslyRecorded = inventory.promise?.record?.timelines ?? [];
  const timelines = inventory.timelines.flatMap(({ timeline, fulls: timelineFulls, deltas }) => {
    if (timeline > (newest?.timeline ?? 0) || timelineFulls.length + deltas.length === 0) return [];
    // `through` never decreases. For a timeline that has ended, it also covers the deltas.
    const throughMin = Math.max(
      timelineFulls.at(-1)?.revision ?? 0,
      previouslyRecorded.find((one) => one.timeline === timeline)?.through ?? 0,
    );
    const closedDeltas = timeline === newest?.timeline ? [] : deltas;
    return { timeline, through: closedDeltas.reduce((end, { last }) => Math.max(end, last), throughMin) };
  });
  const unlisted = timelines.map(({ timeline, through }) => ({ timeline, from: through + 1, to: Infinity }));
  const spans = subtract(promised, unlisted).slice(-ENTRIES_MAX);
  return { version: 1, kind: 'promise', timelines, spans, fulls: fulls.slice(-ENTRIES_MAX) };
}

/** Converts a gap to a span. A gap without a known end extends to its last captured revision. */
function spanOf({ timeline, after, before, capturedTo = after }: Gap): Span {
  return { timeline, from: after + 1, to: before === undefined ? capturedTo : before - 1 };
}
