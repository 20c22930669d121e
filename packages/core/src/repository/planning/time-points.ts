import type { EtcdOpsError } from '../../base/errors.ts';
import type { CapturedTime } from '../../formats/delta/pause-records.ts';
import { findCatchUp, type CatchUpSearch } from './catch-up.ts';
import { holesOf, raisesOf, rangesOf, type Gap, type RestorableRange } from './coverage.ts';
import { isOfCluster } from '../full-of-cluster.ts';
import { reachedMsOf } from '../full-times.ts';
import type { DeltaEntry, TimelineInventory } from '../inventory.ts';
import { missingDeltasWarning, missingInTimeline, type MissingDeltas } from './missing-deltas.ts';
import { describeGap, timeNotRestorable } from './not-restorable.ts';
import { catchUpOf, recordedState } from './recorded-pause.ts';
import { Warning } from '../../base/warnings.ts';

/** A revision, and a time by which the cluster had certainly reached it. */
export interface TimePoint {
  revision: number;
  timeMs: number;
  /**
   * Source of the point:
   * - `seen`: a timestamp inside a delta. The revisions since the previous point were received just before it.
   * - `end`: the last revision and time in a delta's object name. The timestamps inside that delta were not read.
   * - `file`: a full snapshot. Its last revision may have been written long before the snapshot was taken.
   */
  kind: 'seen' | 'end' | 'file';
}

/** The result of resolving a time. */
export interface ResolvedTime {
  timeline: number;
  /** The highest restorable revision that was certainly written no later than the requested time. */
  revision: number;
  /** Time by which that revision had certainly been reached. */
  observedMs: number;
  /**
   * Set if the cluster may already have been at a later revision at the requested time. `revision` is the highest revision for which that
   * is possible. The times of those later revisions were not recorded individually. It is only known that all of them existed by `timeMs`.
   * `isCatchUp` means that the revisions do have timestamps, but seem to have got them after a pause of the capture.
   */
  uncertainTo?: { revision: number; timeMs: number; isCatchUp?: true };
  /** Set if the requested `timeMs` lies in a recorded pause with writes. `after` is the last revision of the catch-up. */
  pause?: { timeMs: number; fromMs: number; toMs: number; after: number };
  /** Set if the deltas of the requested time have expired or cannot be read. */
  missing?: MissingDeltas | undefined;
  /** A newer timeline that was skipped. It had begun by the requested time, but none of its revisions is known to have existed by then. */
  fellBackFrom?: number;
  /** Encrypted deltas that may contain more precise times, but that none of the given identities can decrypt. */
  undecryptedDeltas?: string[];
}

/** The observation times that were read from inside deltas, by the number of their timeline. */
export type SeenTimes = ReadonlyMap<number, readonly CapturedTime[]>;

/**
 * Finds the revision to restore for a wall-clock time. etcd keeps no timestamps, so the result rests on the times that the backup recorded.
 * Object names give one time for each full snapshot and delta; `seen` adds the finer times read from inside deltas.
 * @param timelines Newest first, each with a full snapshot.
 * @throws EtcdOpsError TIME_NOT_RESTORABLE naming the alternatives, and the gap if the time is in one.
 */
export function resolveTimeByPoints(
  timelines: readonly TimelineInventory[],
  timeMs: number,
  seen: SeenTimes = new Map(),
): ResolvedTime {
  // The newest timeline that was tried without a result.
  let skipped: number | undefined;
  for (const timeline of timelinesAt(timelines, timeMs)) {
    const resolved = resolveInTimeline(timeline, timelines, seen.get(timeline.timeline), timeMs);
    if (resolved !== undefined) return skipped === undefined ? resolved : { ...resolved, fellBackFrom: skipped };
    skipped ??= timeline.timeline;
  }
  // No timeline has a revision for that time. If the backups begin later, say so.
  const points = timelines.flatMap((timeline) => timePoints(timeline, seen.get(timeline.timeline) ?? []));
  const earliest = points.reduce((first, point) => Math.min(first, point.timeMs), Infinity);
  const time = iso(timeMs);
  if (earliest <= timeMs || earliest === Infinity) {
    throw timeNotRestorable(`No restorable revision is known to have existed at ${time}`, timelines, time);
  }
  const beginsAt = iso(earliest);
  throw timeNotRestorable(`The backups begin at ${beginsAt}, which is after ${time}`, timelines, time, beginsAt);
}

/** Returns the timelines that had begun by a given time. Later timelines cannot contain the state at that time. */
export function timelinesAt(timelines: readonly TimelineInventory[], timeMs: number): TimelineInventory[] {
  return timelines.filter(({ record }) => record === undefined || Date.parse(record.startedAt) <= timeMs);
}

/** Returns the delta that spans `timeMs`. Reading the timestamps inside it may resolve the time more precisely than its name does. */
export function deltaAroundTime(timeline: TimelineInventory, timeMs: number): DeltaEntry | undefined {
  // Search between the last point at or before the time, and the first point after it.
  const points = timePoints(timeline, []);
  const nextIndex = points.findIndex((point) => point.timeMs > timeMs);
  const known = nextIndex === -1 ? points.at(-1) : points[nextIndex - 1];
  const after = known?.revision ?? 0;
  const upTo = nextIndex === -1 ? Infinity : points[nextIndex]!.revision;
  return nextDelta(timeline, after, upTo);
}

/**
 * Returns the next delta whose timestamps are needed to recognise a catch-up after `timeMs`, or to find its end.
 * @param seen The timestamps that were read so far, in order.
 */
export function deltaOfCatchUp(
  timeline: TimelineInventory,
  seen: readonly CapturedTime[],
  timeMs: number,
): DeltaEntry | undefined {
  const points = timePoints(timeline, seen);
  const previous = points.findLast((point) => point.timeMs <= timeMs);
  const readTo = seen.at(-1)?.revision;
  // Without timestamps from the delta at that time, a catch-up cannot be recognised.
  if (previous === undefined || readTo === undefined) return undefined;
  const later = seen.filter(({ revision }) => revision > previous.revision);
  if (later[0]?.capturedBy !== undefined) {
    return catchUpOf(later).length === later.length ? nextDelta(timeline, readTo, readTo + 1) : undefined;
  }
  const { examinedTo } = catchUpAfter(timeline, points, previous, timeMs);
  return examinedTo > readTo ? nextDelta(timeline, readTo, examinedTo) : undefined;
}

/**
 * Returns the delta that ends with the state before a pause, if `seen` lacks it. It shows who captured that state, and when the pause began
 * if its record does not.
 */
export function deltaBeforePause(
  timeline: TimelineInventory,
  seen: readonly CapturedTime[],
  timeMs: number,
): DeltaEntry | undefined {
  const revision = timePoints(timeline, seen).findLast((point) => point.timeMs <= timeMs)?.revision;
  const [first] = seen;
  if (revision === undefined || (first !== undefined && first.revision <= revision)) return undefined;
  const manifest = timeline.fulls.find((full) => full.revision > revision)?.manifest;
  const isNeeded = manifest?.oneOff || manifest?.pause || first?.capturedBy === 'one-off' || first?.pausedMs === 0;
  return isNeeded ? nextDelta(timeline, revision - 1, revision) : undefined;
}

/** Returns the first delta that has revisions in (after, upTo]. */
function nextDelta({ deltas }: TimelineInventory, after: number, upTo: number): DeltaEntry | undefined {
  const overlapping = deltas.filter(({ first, last }) => last > after && first <= upTo);
  // Choose the delta with the lowest revisions, because it directly follows the last revision whose time is known.
  return overlapping.reduce<DeltaEntry | undefined>(
    (best, delta) => (best === undefined || delta.last < best.last ? delta : best),
    undefined,
  );
}

/** Returns the warnings for a restore plan if the requested time could not be matched exactly to a revision. */
export function describeResolved(resolved: ResolvedTime): Warning[] {
  const warnings: Warning[] = [];
  if (resolved.fellBackFrom !== undefined) {
    warnings.push(new Warning('newerTimelineTooYoung', { newer: resolved.fellBackFrom, timeline: resolved.timeline }));
  }
  for (const key of resolved.undecryptedDeltas ?? []) {
    warnings.push(new Warning('timesEncrypted', { key }));
  }
  if (resolved.pause !== undefined) {
    const { timeMs, fromMs, toMs, after } = resolved.pause;
    const times = { time: iso(timeMs), from: iso(fromMs), to: iso(toMs) };
    warnings.push(
      new Warning('timeInPause', { ...times, timeline: resolved.timeline, before: resolved.revision, after }),
    );
  }
  if (resolved.missing !== undefined) warnings.push(missingDeltasWarning(resolved.missing));
  else if (resolved.uncertainTo !== undefined) {
    const { revision, timeMs, isCatchUp } = resolved.uncertainTo;
    warnings.push(
      new Warning('timeUncertain', {
        first: resolved.revision + 1,
        last: revision,
        from: iso(resolved.observedMs),
        to: iso(timeMs),
        timeline: resolved.timeline,
        ...(isCatchUp && { isCatchUp }),
      }),
    );
  }
  return warnings;
}

/**
 * Returns undefined if no restorable revision of this timeline is known to have existed by `timeMs`. Throws for a time in a gap.
 * @param read The timestamps from the deltas around that time, or undefined if only the names of the objects are used.
 */
function resolveInTimeline(
  timeline: TimelineInventory,
  all: readonly TimelineInventory[],
  read: readonly CapturedTime[] | undefined,
  timeMs: number,
): ResolvedTime | undefined {
  const seen = read ?? [];
  const points = timePoints(timeline, seen);
  const ranges = rangesOf(timeline);
  const next = points.find((point) => point.timeMs > timeMs);
  const found = points.findLast((point) => point.timeMs <= timeMs && isRestorable(ranges, point.revision));
  if (found === undefined) return undefined;
  const gap = holesOf(timeline, ranges).find(
    ({ after }) => after >= found.revision && after < (next?.revision ?? Infinity),
  );
  const resolved = { timeline: timeline.timeline, revision: found.revision, observedMs: found.timeMs };
  // The records say nothing about revisions that were captured by that time, but cannot be restored.
  const isLastKnown = found === points.findLast((point) => point.timeMs <= timeMs);
  const recorded = isLastKnown && next !== undefined ? recordedState(timeline, seen, { timeMs, found }) : undefined;
  if (recorded?.kind === 'known') return resolved;
  if (recorded?.kind === 'between') return { ...resolved, uncertainTo: recorded.end };
  if (gap !== undefined) throw insideGap(gap, found, timeMs, all);
  if (next === undefined) return resolved;
  if (recorded !== undefined) {
    const { fromMs, end } = recorded;
    return { ...resolved, pause: { timeMs, fromMs, toMs: end.timeMs, after: end.revision } };
  }
  // If `next` is a timestamp from inside a delta, the result is exact unless a catch-up follows. Otherwise, the revisions up to `next` have
  // no times of their own, and any of them may have existed at `timeMs`.
  const hasExactNext = next.kind === 'seen';
  const uncertainEnd = catchUpAfter(timeline, points, found, timeMs).end ?? (hasExactNext ? undefined : next);
  const stateAt = (point: TimePoint) => ({
    timeline: timeline.timeline,
    revision: point.revision,
    timeMs: point.timeMs,
  });
  const missing = read && missingInTimeline(timeline, read, { timeMs, before: stateAt(found), after: stateAt(next) });
  const inexact = { ...resolved, ...(missing && { missing }) };
  if (uncertainEnd === undefined) return inexact;
  const uncertainTo = { revision: uncertainEnd.revision, timeMs: uncertainEnd.timeMs };
  return { ...inexact, uncertainTo: hasExactNext ? { ...uncertainTo, isCatchUp: true } : uncertainTo };
}

/** Looks for a catch-up after `timeMs`. Only a full snapshot from a working cluster shows which revision etcd had at its time. */
function catchUpAfter(
  { fulls }: TimelineInventory,
  points: readonly TimePoint[],
  previous: TimePoint,
  timeMs: number,
): CatchUpSearch {
  const nextFull = fulls.find(
    (full) =>
      full.revision > previous.revision && reachedMsOf(full) > timeMs && isOfCluster(full) && !full.manifest.stale,
  );
  const full = nextFull && { revision: nextFull.revision, timeMs: reachedMsOf(nextFull) };
  return findCatchUp(points, { timeMs, previous, full });
}

/**
 * Returns the error for a time inside a gap, whose state was not captured. Such a time is not silently resolved to the state before the
 * gap, because the operator must decide what to restore instead.
 */
function insideGap(gap: Gap, found: TimePoint, timeMs: number, all: readonly TimelineInventory[]): EtcdOpsError {
  const afterGapAdvice =
    gap.before === undefined ? '' : `. You can also restore revision ${gap.before}, the first after the gap`;
  const message = `The state at ${iso(timeMs)} was not captured: ${describeGap(gap)}`;
  const reached = gap.after === found.revision ? `, which etcd reached at ${iso(found.timeMs)}` : '';
  return timeNotRestorable(
    `${message}. You can restore revision ${gap.after}${reached}${afterGapAdvice}`,
    all,
    iso(timeMs),
  );
}

function isRestorable(ranges: readonly RestorableRange[], revision: number): boolean {
  return ranges.some(({ from, to }) => from <= revision && revision <= to);
}

/**
 * Returns the revisions of one timeline whose times are known, in revision order. The times are adjusted so that they never decrease. The
 * recorded times can decrease, because daemons on different hosts have different clocks. After the adjustment, a revision counts as reached
 * by a time T only if all earlier revisions were reached by T too.
 */
function timePoints(timeline: TimelineInventory, seen: readonly CapturedTime[]): TimePoint[] {
  const points: TimePoint[] = [
    ...seen.map(({ revision, observedMs }) => ({ revision, timeMs: observedMs, kind: 'seen' as const })),
    ...timeline.deltas
      .filter(({ lastObservedMs }) => lastObservedMs > 0)
      .map(({ last, lastObservedMs }) => ({ revision: last, timeMs: lastObservedMs, kind: 'end' as const })),
    ...timeline.fulls.map((full) => ({ revision: full.revision, timeMs: reachedMsOf(full), kind: 'file' as const })),
  ];
  // The sort is stable. If several points have the same revision and time, the most informative point stays first.
  points.sort((left, right) => left.revision - right.revision || left.timeMs - right.timeMs);
  const known: TimePoint[] = [];
  let latest = 0;
  const raises = raisesOf(timeline);
  for (const point of points) {
    if (known.at(-1)?.revision === point.revision) continue;
    // After a restore with a revision bump, the previous host may still capture the discarded etcd. Its times must not delay later ones.
    if (raises.some(({ after, full }) => point.revision <= after && point.timeMs > reachedMsOf(full))) continue;
    latest = Math.max(latest, point.timeMs);
    known.push({ ...point, timeMs: latest });
  }
  return known;
}

function iso(timeMs: number): string {
  // 8.64e15 is the limit of `Date`, beyond which `toISOString` throws.
  return Number.isFinite(timeMs) && Math.abs(timeMs) <= 8.64e15 ? new Date(timeMs).toISOString() : String(timeMs);
}
