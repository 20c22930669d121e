import type { Activity, Timeline } from '@etcd-ops/http-api';
import { DAY_MS } from '../base/times.ts';

/** The time span that the chart of the backups shows. */
export interface View {
  fromMs: number;
  toMs: number;
}

const HOUR_MS = DAY_MS / 24;
export const RANGES = {
  fiveMinutes: HOUR_MS / 12,
  quarter: HOUR_MS / 4,
  hour: HOUR_MS,
  sixHours: 6 * HOUR_MS,
  day: DAY_MS,
  week: 7 * DAY_MS,
  month: 30 * DAY_MS,
} as const;
export type RangeName = keyof typeof RANGES;
export const RANGE_NAMES = Object.keys(RANGES) as RangeName[];

/** Number of bars. */
export const STEPS = 180;
/** The margin after the end of the range, as a fraction, so that the end is not at the edge of the chart. */
const MARGIN = 0.02;
/** The shortest view. Zooming in further is pointless, because times are recorded only about once a second. */
const LENGTH_MS_MIN = 10_000;

/**
 * Returns the time span for the chart to show. It ends now, or earlier if `includedMs` would otherwise be outside it. The span moves only
 * by whole bars, so that each bar keeps covering the same interval.
 */
export function viewOf(range: RangeName, nowMs: number, includedMs: number = nowMs): View {
  const length = RANGES[range];
  const stepMs = length / STEPS;
  const toMs = Math.round(Math.floor((nowMs + length * MARGIN) / stepMs) * stepMs);
  const isInside = includedMs >= toMs - length && includedMs <= toMs;
  const endMs = isInside ? toMs : Math.min(toMs, includedMs + length / 2);
  return { fromMs: endMs - length, toMs: endMs };
}

/**
 * Returns the shortest preset time range that covers the current time, the newest backup, and some time before that backup. A range shorter
 * than an hour must also cover the oldest backup. Returns undefined if no preset fits.
 */
export function rangeWith(stored: View, nowMs: number): RangeName | undefined {
  return RANGE_NAMES.find(
    // The backup must lie in the last three quarters of the range.
    (name) => nowMs - (RANGES[name] < HOUR_MS ? stored.fromMs : stored.toMs) <= RANGES[name] * 0.75,
  );
}

/** Returns the view between two dragged times. */
export function viewBetween(oneMs: number, otherMs: number): View {
  const fromMs = Math.floor(Math.min(oneMs, otherMs));
  return { fromMs, toMs: Math.max(Math.ceil(Math.max(oneMs, otherMs)), fromMs + LENGTH_MS_MIN) };
}

/** The shortest time without backups that is shown as an outage. Shorter times are just the normal wait for the next delta. */
const OUTAGE_MS_MIN = 60_000;

/** Returns the time spans that the backups do not cover: their gaps, and the time since `storedMs`. */
export function outagesOf({ gaps, asOf }: Pick<Timeline, 'gaps' | 'asOf'>, storedMs: number): View[] {
  const gapSpans = gaps.map(({ after, before }) => ({
    fromMs: Date.parse(after.time ?? ''),
    toMs: Date.parse(before?.time ?? ''),
  }));
  const nowMs = Date.parse(asOf);
  return [
    // A gap with an unknown time has NaN, and is dropped here.
    ...gapSpans.filter(({ fromMs, toMs }) => fromMs < toMs),
    ...(nowMs - storedMs > OUTAGE_MS_MIN ? [{ fromMs: storedMs, toMs: nowMs }] : []),
  ];
}

/** Returns whether the time axis has moved only slightly, as after a new backup, so that the bars may stay while new data loads. */
export function isStillInPlace({ from, to }: Pick<Activity, 'from' | 'to'>, { fromMs, toMs }: View): boolean {
  const movedMs = Math.max(Math.abs(Date.parse(from) - fromMs), Math.abs(Date.parse(to) - toMs));
  return movedMs <= (toMs - fromMs) * MARGIN;
}

/** Returns the position of a time in the view, from 0 at its start to 1 at its end. */
export function shareOf({ fromMs, toMs }: View, timeMs: number): number {
  return (timeMs - fromMs) / (toMs - fromMs);
}

/** A position in percent, for the styles `left` and `width`. */
export function percentOf(view: View, timeMs: number): string {
  return `${(Math.min(1, Math.max(0, shareOf(view, timeMs))) * 100).toFixed(3)}%`;
}

export function isInView({ fromMs, toMs }: View, timeMs: number): boolean {
  return timeMs >= fromMs && timeMs <= toMs;
}

const TICK_INTERVALS_MS = [
  ...[2, 5, 15, 30].map((seconds) => seconds * 1_000),
  ...[1, 5, 10, 15, 30, 60, 180, 360, 720, 1_440, 2_880, 7_200].map((minutes) => minutes * 60_000),
];
const MARKS_MAX = 7;

/** Returns the tick marks of the axis, at round local times. */
export function marksOf({ fromMs, toMs }: View): number[] {
  const step =
    TICK_INTERVALS_MS.find((intervalMs) => (toMs - fromMs) / intervalMs <= MARKS_MAX) ?? TICK_INTERVALS_MS.at(-1)!;
  const zoneMs = new Date(toMs).getTimezoneOffset() * 60_000;
  const first = Math.ceil((fromMs - zoneMs) / step) * step + zoneMs;
  return Array.from({ length: Math.max(0, Math.floor((toMs - first) / step) + 1) }, (_, index) => first + index * step);
}

export interface TimelineEvent {
  timeMs: number;
  /** The point in time to select. */
  at: string;
}

/** Returns the events that the shortcuts `[` and `]` step through, oldest first: deletions, gaps in the backups, forks and pins. */
export function eventsOf({ gaps, forks, pins }: Timeline, bursts: Activity['bursts']): TimelineEvent[] {
  const points = [
    ...gaps.map(({ after }) => after),
    ...forks,
    ...pins,
    ...bursts.map(({ before, time }) => ({ ...before, time })),
  ];
  return points
    .flatMap(({ time, revision, timeline }) =>
      time === undefined ? [] : [{ timeMs: Date.parse(time), at: `${revision}@${timeline}` }],
    )
    .toSorted((left, right) => left.timeMs - right.timeMs);
}

/** Returns one SVG path with all bars. Each is as wide as its step, and grows up from the bottom edge or down from the top edge. */
export function barsPath(
  counts: readonly number[],
  { most, height, up }: { most: number; height: number; up: boolean },
): string {
  return counts
    .map((count, index) => {
      if (count === 0) return '';
      // Minimum height, so that a single change is visible next to thousands.
      const size = Math.max(1.5, (count / Math.max(1, most)) * height).toFixed(1);
      return up ? `M${index + 0.1} ${height}v-${size}h.8v${size}z` : `M${index + 0.1} 0v${size}h.8v-${size}z`;
    })
    .join('');
}

/** Returns the deletes to highlight in each bar: all of them if a labelled burst began in that bar, and otherwise 0. */
export function barsOfBursts(view: View, deletes: readonly number[], bursts: Activity['bursts']): number[] {
  const steps = new Set(bursts.map(({ time }) => Math.floor(shareOf(view, Date.parse(time)) * deletes.length)));
  return deletes.map((count, step) => (steps.has(step) ? count : 0));
}

/** A mark beyond this fraction of the chart's width has its label on the left. */
export const LATE_SHARE = 0.8;

/**
 * Returns which marks have space for a label that covers no other mark or label. The marks' positions (`shares`) and the label's `width`
 * are fractions of the chart's width.
 */
export function labelledMarks(shares: readonly number[], width: number): boolean[] {
  const taken: (readonly [number, number])[] = [];
  return shares.map((share, index) => {
    const [from, to] = share > LATE_SHARE ? [share - width, share] : [share, share + width];
    const coversMark = shares.some((other, at) => at !== index && other >= from && other <= to);
    if (to > 1 || coversMark || taken.some(([begin, end]) => begin < to && from < end)) return false;
    taken.push([from, to]);
    return true;
  });
}

/** Items that are too close together for a mark each. The mark is at `share`, the position of the newest item. */
export interface MarkGroup<Item> {
  share: number;
  items: Item[];
}

/** Groups the items of a view, oldest first, so that marks of `width` do not overlap. `width` is a fraction of the chart's width. */
export function groupMarks<Item extends { timeMs: number }>(
  view: View,
  items: readonly Item[],
  width: number,
): MarkGroup<Item>[] {
  const groups: MarkGroup<Item>[] = [];
  // Go from the newest item to the oldest, so that each mark is at its newest item.
  for (const item of items.toSorted((left, right) => left.timeMs - right.timeMs).toReversed()) {
    const share = Math.min(1, Math.max(0, shareOf(view, item.timeMs)));
    const later = groups.at(-1);
    if (later !== undefined && later.share - share < width) later.items.push(item);
    else groups.push({ share, items: [item] });
  }
  return groups.map((group) => ({ ...group, items: group.items.toReversed() })).toReversed();
}
