import type { Chain } from '../../repository/planning/coverage.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import type { DeltaEntry, FullEntry, Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { RevisionSpans } from './revision-spans.ts';

/** The backups of one timeline that must be kept for the point-in-time recovery window. */
export interface WindowNeed {
  /** Every revision at or above this one that is restorable now must stay restorable. */
  from: number;
  /** The keys of the full snapshots that are kept for the window. */
  fulls: Set<string>;
  /**
   * The ranges of restorable revisions at or above `from`. Every delta that contains one of these revisions is kept, because a restore
   * needs its changes or its recorded times.
   */
  restorable: { first: number; last: number }[];
  /** Revision ranges before the window whose deltas are kept, because they connect an older full snapshot to the start of the window. */
  leads: { first: number; last: number }[];
}

/**
 * The number of equal time spans into which the point-in-time recovery window is divided. The first full snapshot of each span is kept,
 * even if the retention rules would delete it. A restore can then start from a recent snapshot, so deltas can be deleted once they leave
 * the window. If only one snapshot at the start of the window were kept, all deltas after it would be needed forever.
 */
const SPANS = 8;

/** A revision with a known time, and the full snapshot or delta that records it. */
interface Point {
  revision: number;
  timeMs: number;
  full?: FullEntry;
  delta?: DeltaEntry;
}

/**
 * Selects the backups to keep so that every revision and every time in the point-in-time recovery window can be restored. A restore to a
 * time uses the newest revision that certainly existed at that time, so the last known state before the window is needed too.
 * @param chainsOf For each timeline in the inventory, its chains, in order.
 * @param startMs The start of the window. It is compared with each object's own time.
 * @returns the backups to keep, by timeline. A timeline that ended and was replaced before the window has no entry.
 */
export function windowNeeds(
  inventory: Inventory,
  chainsOf: ReadonlyMap<number, readonly Chain[]>,
  { startMs, windowMs, keptFulls }: { startMs: number; windowMs: number; keptFulls: ReadonlySet<string> },
): Map<number, WindowNeed> {
  const needs = new Map<number, WindowNeed>();
  // Go from the newest timeline to the oldest. Once one was in use at the window's start, older ones matter only for points inside it.
  let isReplacedBeforeWindow = false;
  for (const timeline of inventory.timelines.toReversed()) {
    const chains = chainsOf.get(timeline.timeline) ?? [];
    if (chains.length === 0) continue;
    const { entry, before } = bordersOf(timeline, chains, startMs);
    if (entry === undefined && isReplacedBeforeWindow) continue;
    const from = firstRevisionOf(entry, before);
    if (from < Infinity) {
      const fulls = new Set([before?.full, entry?.full].flatMap((full) => (full === undefined ? [] : [full.key])));
      for (const key of firstOfSpans(timeline.fulls, { from, startMs, spanMs: windowMs / SPANS })) fulls.add(key);
      const restorable = chains.map((chain) => ({ first: Math.max(chain.from, from), last: chain.to }));
      const need: WindowNeed = { from, fulls, restorable, leads: [] };
      // This extends `need.fulls` and `need.leads`.
      addBases(chains, need, keptFulls);
      needs.set(timeline.timeline, need);
    }
    const hasBegun = timeline.record === undefined || Date.parse(timeline.record.startedAt) <= startMs;
    if (before !== undefined && hasBegun) isReplacedBeforeWindow = true;
  }
  return needs;
}

/**
 * Returns the restorable points in time on both sides of the window's start. `entry` is the first point inside the window, and `before` is
 * the last point before the window. If a revision has several known times, the earliest time is used, because the revision already existed
 * then.
 */
function bordersOf(
  timeline: TimelineInventory,
  chains: readonly Chain[],
  startMs: number,
): { entry?: Point; before?: Point } {
  const restorableSpans = new RevisionSpans(chains.map(({ from, to }) => ({ first: from, last: to })));
  const earliest = new Map<number, Point>();
  const add = (point: Point): void => {
    const known = earliest.get(point.revision);
    if (known === undefined || point.timeMs < known.timeMs) earliest.set(point.revision, point);
  };
  for (const full of timeline.fulls) add({ revision: full.revision, timeMs: reachedMsOf(full), full });
  for (const delta of timeline.deltas) {
    const isReached = restorableSpans.meets({ first: delta.last, last: delta.last });
    if (delta.lastObservedMs > 0 && isReached) add({ revision: delta.last, timeMs: delta.lastObservedMs, delta });
  }
  let entry: Point | undefined;
  for (const point of earliest.values()) {
    if (point.timeMs > startMs && point.revision < (entry?.revision ?? Infinity)) entry = point;
  }
  let before: Point | undefined;
  for (const point of earliest.values()) {
    if (point.revision < (entry?.revision ?? Infinity) && point.revision > (before?.revision ?? 0)) before = point;
  }
  return { ...(entry === undefined ? {} : { entry }), ...(before === undefined ? {} : { before }) };
}

/** Returns the revision at which the window begins, or Infinity if it is empty. Revisions of unknown age count as inside it. */
function firstRevisionOf(entry: Point | undefined, before: Point | undefined): number {
  if (before === undefined) return entry === undefined ? Infinity : 0;
  // Begin at the last point before the window, or earlier if the first delta inside the window begins earlier.
  return Math.min(before.revision, (entry?.delta?.first ?? Infinity) - 1);
}

/** Selects the first full snapshot in each span of the window. Spans are aligned to the Unix epoch, so that later runs agree. */
function firstOfSpans(
  fulls: readonly FullEntry[],
  { from, startMs, spanMs }: { from: number; startMs: number; spanMs: number },
): string[] {
  const firstBySpan = new Map<number, FullEntry>();
  for (const full of fulls) {
    const reachedMs = reachedMsOf(full);
    if (full.revision < from || reachedMs <= startMs) continue;
    const span = Math.floor(reachedMs / spanMs);
    const known = firstBySpan.get(span);
    if (known === undefined || reachedMs < reachedMsOf(known)) firstBySpan.set(span, full);
  }
  return [...firstBySpan.values()].map(({ key }) => key);
}

/** Adds full snapshots until every restorable revision from `need.from` on has a snapshot from which it can be restored. */
function addBases(chains: readonly Chain[], need: WindowNeed, keptFulls: ReadonlySet<string>): void {
  const isKept = ({ full }: Chain): boolean => keptFulls.has(full.key) || need.fulls.has(full.key);
  // A kept snapshot from before the window does not count, because its deltas up to the window may be deleted.
  const endOfCoveredRange = coveredEndFinder(
    chains.filter((chain) => isKept(chain) && chain.full.revision >= need.from),
  );
  const byFrom = chains.toSorted((left, right) => left.from - right.from);
  const cursor = { below: 0, from: 0, cut: undefined as Chain | undefined };
  // Walk through the restorable revisions. Skip each range that is covered, and otherwise keep the best chain and skip what it covers.
  for (let revision = need.from; ;) {
    const next = nextRestorable(byFrom, revision, cursor, chains);
    if (next === undefined) return;
    const end = endOfCoveredRange(next.revision);
    if (end !== undefined) {
      revision = end + 1;
      continue;
    }
    const { full, to } = next.chain;
    need.fulls.add(full.key);
    if (full.revision < next.revision) need.leads.push({ first: full.revision + 1, last: next.revision });
    revision = to + 1;
  }
}

/** Returns a function that gives the end of the contiguous restorable range around a revision. Call it only with ascending revisions. */
function coveredEndFinder(chains: readonly Chain[]): (revision: number) => number | undefined {
  const ranges: { from: number; to: number }[] = [];
  for (const { from, to } of chains.toSorted((left, right) => left.from - right.from)) {
    const last = ranges.at(-1);
    if (last === undefined || from > last.to + 1) ranges.push({ from, to });
    else last.to = Math.max(last.to, to);
  }
  let index = 0;
  return (revision) => {
    while (index < ranges.length && ranges[index]!.to < revision) index++;
    const range = ranges[index];
    return range !== undefined && range.from <= revision ? range.to : undefined;
  };
}

/**
 * Returns the lowest restorable revision at or above `revision`, and the best chain to restore it from. The nearest full snapshot at or
 * before that revision is preferred, because it also gives the right leases. Otherwise a later full snapshot is used, from which a restore
 * removes the newer revisions (`cut`). `cursor` remembers the search position between calls, so the calls must have ascending revisions.
 */
function nextRestorable(
  /** The chains sorted by their first restorable revision. `chains` has them in the order of their full snapshots. */
  byFrom: readonly Chain[],
  revision: number,
  cursor: { below: number; from: number; cut: Chain | undefined },
  chains: readonly Chain[],
): { revision: number; chain: Chain } | undefined {
  for (let at = revision; ;) {
    // First choice. `cursor.below` counts the chains whose full snapshot is at or before `at`.
    while (cursor.below < chains.length && chains[cursor.below]!.full.revision <= at) cursor.below++;
    const base = chains[cursor.below - 1];
    if (base !== undefined && base.to >= at) return { revision: at, chain: base };
    // Second choice. `cursor.from` counts the chains in `byFrom` that begin by `at`, and `cursor.cut` has the newest snapshot of them.
    for (; cursor.from < byFrom.length && byFrom[cursor.from]!.from <= at; cursor.from++) {
      const chain = byFrom[cursor.from]!;
      if (cursor.cut === undefined || chain.full.revision >= cursor.cut.full.revision) cursor.cut = chain;
    }
    if (cursor.cut !== undefined && cursor.cut.to >= at) return { revision: at, chain: cursor.cut };
    // No chain restores `at`, so continue where the next one begins.
    const next = byFrom[cursor.from];
    if (next === undefined) return undefined;
    at = next.from;
  }
}
