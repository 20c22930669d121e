import { formatDuration } from './table.ts';
import type { Language } from './language.ts';
import { withShownTimes } from './shown-zone.ts';

/**
 * Formats `2026-11-20T09:03:11.500Z` as `2026-11-20 09:03:11Z`, or as `2026-11-20 17:03:11+08:00` after `showTimesIn`. Other text is
 * returned unchanged.
 */
export function formatTime(iso: string): string {
  return withShownTimes(iso.replace(/^(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(\.\d+)?Z$/, '$1 $2Z'));
}

/**
 * Formats a time by which etcd had certainly reached some revision, as a value for `--time`. It rounds up to the next whole second, because
 * rounding down could select a time before the revision existed.
 */
export function formatReached(timeMs: number): string {
  return formatTime(new Date(Math.ceil(timeMs / 1_000) * 1_000).toISOString());
}

/** The tolerated clock difference between hosts. `check` also fails on a larger difference. */
const SKEW_MS_MAX = 60_000;

/** Whether a recorded time is so far ahead that a clock is or was wrong. Its age is then unknown. */
export function isInFuture(timeMs: number, nowMs: number): boolean {
  return timeMs - nowMs > SKEW_MS_MAX;
}

/** Formats an age as `5 min ago`, or as `2 days IN THE FUTURE`. */
export function formatAgo(iso: string, nowMs: number, language: Language = 'en'): string {
  if (isInFuture(Date.parse(iso), nowMs)) {
    const ahead = formatSpan(Date.parse(iso) - nowMs, language);
    return { en: `${ahead} IN THE FUTURE`, zh: `在未来 ${ahead}，时钟有误` }[language];
  }
  const span = formatSpan(nowMs - Date.parse(iso), language);
  return { en: `${span} ago`, zh: `${span}前` }[language];
}

/** Formats a future time as `in 34 s`. */
export function formatAhead(iso: string, nowMs: number, language: Language = 'en'): string {
  const span = formatSpan(Date.parse(iso) - nowMs, language);
  return { en: `in ${span}`, zh: `${span}后` }[language];
}

const UNITS: Readonly<Record<Language, readonly [string, string, string, string]>> = {
  en: ['s', 'min', 'h', 'days'],
  zh: ['秒', '分钟', '小时', '天'],
};

/** Formats a rounded time span. Small negative values, which clock differences cause, count as 0. */
export function formatSpan(ms: number, language: Language): string {
  const seconds = Math.max(0, ms) / 1_000;
  const [second, minute, hour, day] = UNITS[language];
  if (seconds < 120) return `${Math.round(seconds)} ${second}`;
  if (seconds < 7_200) return `${Math.round(seconds / 60)} ${minute}`;
  if (seconds < 172_800) return `${Math.round(seconds / 3_600)} ${hour}`;
  return `${Math.round(seconds / 86_400)} ${day}`;
}

/** Formats the lag of a mirror, which ranges from milliseconds for a live mirror to hours for a delayed one. */
export function formatLag(ms: number, language: Language): string {
  return ms < 10_000 ? formatDuration(ms) : formatSpan(ms, language);
}
