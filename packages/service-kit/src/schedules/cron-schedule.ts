import { EtcdOpsError, joinTexts, type LocalizedText } from '@etcd-ops/core';
import { namedZone, type Zone } from '@etcd-ops/texts/parse';
import { CronExpressionParser } from 'cron-parser';
import { createTask, parse, validateDetailed } from 'node-cron';
import type { Schedule } from './schedule.ts';

/** How far ahead to search for the next scheduled time. 29 February falls on a given day of the week only every 28 years. */
const SEARCH_HORIZON_MS = 29 * 366 * 86_400_000;
/** More than the largest change of a clock, which is two hours in Antarctica/Troll. */
const CLOCK_CHANGE_MS_MAX = 3 * 3_600_000;
/** UTC needs no lookups in the time zone database. */
const UTC: Zone = { name: () => 'UTC', offsetMs: () => 0 };
/** The largest value of each field, from seconds to the day of the week. */
const FIELD_MAXIMA = [59, 59, 23, 31, 12, 6];
const FIELDS_ZH: Readonly<Record<string, string>> = {
  second: '秒',
  minute: '分',
  hour: '时',
  dayOfMonth: '日',
  month: '月',
  dayOfWeek: '星期',
};

/** Forwards or backwards in time. */
type Direction = 1 | -1;

/** Yields the matching wall-clock times after or before one. A wall-clock time is encoded as if it were UTC. */
type WallSearch = (fromWallMs: number, direction: Direction) => Iterable<number>;

/**
 * Creates a schedule from a cron expression in a valid time zone. The expression has five fields, or six with seconds first. node-cron
 * parses it, and cron-parser finds its ticks. node-cron's timers are not used, because they identify a tick by the time at which the timer
 * fired, instead of the scheduled time.
 * - If both the day of the month and the day of the week are restricted, either may match, as in crond. (node-cron requires both.)
 * - A local time that daylight saving time skips is moved by the length of the gap. A repeated local time has one tick, or two if the
 *   schedule covers all 24 hours.
 *
 * cron-parser is not given the time zone. Its backward search misses the ticks that its forward search moves, and in Australia/Lord_Howe it
 * throws at a clock change (version 5.12).
 * @throws EtcdOpsError CONFIG_INVALID naming the invalid field.
 */
export function cronSchedule(expression: string, timezone = 'UTC'): Schedule {
  const normalized = expandSteps(expression);
  const search = createWallSearch(normalized, expression);
  const isHourly = new Set(parse(normalized).hour).size === 24;
  const zone = timezone === 'UTC' ? UTC : namedZone(timezone);
  // Near a clock change, ticks are not in the order of their wall-clock times, so the first match may not be the nearest.
  const nearestTick = (fromMs: number, direction: Direction): number | undefined => {
    if (!Number.isFinite(fromMs)) return undefined;
    const distanceTo = (atMs: number): number => (atMs - fromMs) * direction;
    const startOffsetMs = (direction === 1 ? Math.min : Math.max)(...offsetsAround(fromMs, zone));
    let nearestMs = Infinity;
    for (const wallMs of search(fromMs + startOffsetMs, direction)) {
      const readings = offsetsAround(wallMs - zone.offsetMs(wallMs), zone).map((offsetMs) => wallMs - offsetMs);
      const real = readings.filter((atMs) => atMs + zone.offsetMs(atMs) === wallMs);
      const ticks = real.length === 0 ? readings.slice(0, 1) : real.slice(0, isHourly ? 2 : 1);
      nearestMs = Math.min(nearestMs, ...ticks.map(distanceTo).filter((distanceMs) => distanceMs > 0));
      if (readings.every((atMs) => distanceTo(atMs) >= nearestMs)) break;
    }
    return nearestMs === Infinity ? undefined : fromMs + nearestMs * direction;
  };
  return {
    next: (afterMs) => nearestTick(Math.floor(afterMs), 1),
    last: (atMs) => nearestTick(Math.floor(atMs) + 1, -1),
  };
}

/** Returns the zone's offset at a time. Near a clock change, it returns the offsets before and after the change. */
function offsetsAround(atMs: number, zone: Zone): number[] {
  return [...new Set([zone.offsetMs(atMs - CLOCK_CHANGE_MS_MAX), zone.offsetMs(atMs + CLOCK_CHANGE_MS_MAX)])];
}

function createWallSearch(expression: string, asWritten: string): WallSearch {
  const dayMatchers = splitByDayField(expression).map((variant) => createDayMatcher(variant, asWritten));
  const candidates = CronExpressionParser.parse(candidateExpression(expression), { tz: 'UTC' });
  return function* (fromWallMs, direction) {
    for (let wallMs = fromWallMs; Math.abs(wallMs - fromWallMs) <= SEARCH_HORIZON_MS;) {
      candidates.reset(new Date(wallMs));
      const found = direction === 1 ? candidates.next() : candidates.prev();
      if (dayMatchers.some((matches) => matches(found.toDate()))) yield found.getTime();
      else if (direction === 1) found.setEndOfDay();
      else found.setStartOfDay();
      wallMs = found.getTime();
    }
  };
}

/**
 * Returns an expression for cron-parser with the same times of day, and at least the same days. It consists of node-cron's values, because
 * cron-parser refuses forms such as `22-2`, `monday`, `15W` and `L-3`. node-cron then decides which of the days match.
 */
function candidateExpression(expression: string): string {
  const { second, minute, hour, dayOfMonth, month, dayOfWeek } = parse(expression);
  const written = expression.split(' ');
  const hasPlainDays = [...dayOfMonth, ...dayOfWeek].every((day) => typeof day === 'number');
  const daysOf = (field: number, days: unknown[]): unknown[] =>
    hasPlainDays && !/^[*?]$/.test(written.at(field)!) ? days : ['*'];
  const fields = [second, minute, hour, daysOf(-3, dayOfMonth), month, daysOf(-1, dayOfWeek)];
  return fields.map((values) => [...new Set(values)].join(',')).join(' ');
}

/** Validates an expression, and returns a function that tests whether it has ticks on the day of a date. */
function createDayMatcher(expression: string, asWritten: string): (date: Date) => boolean {
  const checked = validateDetailed(expression);
  if (!checked.valid) {
    const reasons = checked.errors.map(({ field, message }) => ({
      en: `${field}: ${message}`,
      zh: FIELDS_ZH[field] === undefined ? '应为五个或六个 cron 字段' : `“${FIELDS_ZH[field]}”字段无效`,
    }));
    throw invalidSchedule(asWritten, joinTexts(reasons));
  }
  const allDay = ['*', '*', '*', ...expression.split(' ').slice(-3)].join(' ');
  const task = createTask(allDay, () => undefined, { timezone: 'UTC' });
  return (date) => task.match(date);
}

/**
 * Rewrites a step such as `7/20` as the range `7-59/20`. Go tools accept the short form (github.com/robfig/cron, doc.go, "Slash"), but
 * node-cron accepts only the range.
 */
function expandSteps(expression: string): string {
  const fields = expression.trim().split(/\s+/);
  // The fields are counted from the end, because the seconds are optional.
  const maxima = FIELD_MAXIMA.slice(-fields.length);
  // If the number before the slash is too large for its field, leave the step unchanged, so that node-cron rejects it. If the step were
  // rewritten as a range, node-cron would accept the range and let it wrap around.
  const rangeOf = (first: string, last = 0): string => (Number(first) > last ? first : `${first}-${last}`);
  return (
    fields
      // The pattern matches the value before a slash, such as the `7` of `7/20`, unless it is the end of a range.
      .map((field, index) => field.replaceAll(/(?<=^|,)\w+(?=\/)/g, (first) => rangeOf(first, maxima[index])))
      .join(' ')
  );
}

/** If both "day of month" and "day of week" are restricted, returns a separate expression for each of the two fields. */
function splitByDayField(expression: string): string[] {
  const fields = expression.trim().split(/\s+/);
  const dayOfMonth = fields.length - 3;
  const dayOfWeek = fields.length - 1;
  const isRestricted = (index: number): boolean => !/^[*?]/.test(fields[index] ?? '*');
  if (fields.length < 5 || !isRestricted(dayOfMonth) || !isRestricted(dayOfWeek)) return [expression.trim()];
  return [fields.with(dayOfWeek, '*').join(' '), fields.with(dayOfMonth, '*').join(' ')];
}

export function invalidSchedule(expression: string, reason: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `${JSON.stringify(expression)} is not a schedule: ${reason.en}`,
      zh: `${JSON.stringify(expression)} 不是有效的计划：${reason.zh}`,
    },
  });
}
