import { EtcdOpsError, joinTexts, type LocalizedText } from '@etcd-ops/core';
import { createTask, parse, validateDetailed } from 'node-cron';
import type { Schedule } from './schedule.ts';
import { WallClock } from './wall-clock.ts';

const SECOND_MS = 1_000;
const MINUTE_MS = 60_000;
/** Every time zone's offset is a multiple of 15 minutes. The local time can therefore jump only at the start of a quarter of an hour. */
const QUARTER_HOUR_MS = 15 * MINUTE_MS;
const DAY_MS = 86_400_000;
/** How far ahead to search for the next scheduled time. 29 February falls on a given day of the week only every 28 years. */
const SEARCH_HORIZON_MS = 29 * 366 * DAY_MS;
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

interface TimeOfDay {
  seconds: readonly number[];
  minutes: ReadonlySet<number>;
  hours: ReadonlySet<number>;
}

/**
 * Creates a schedule from a cron expression in the given time zone. The expression has five fields, or six with seconds first. node-cron
 * parses it and decides which times match. node-cron's timers are not used, because they identify a tick by the time at which the timer
 * fired, instead of the scheduled time.
 * - If both the day of the month and the day of the week are restricted, either may match, as in crond. (node-cron requires both.)
 * - A local time that daylight saving time skips has no tick, and a repeated local time has two.
 * @throws EtcdOpsError CONFIG_INVALID naming the invalid field.
 */
export function cronSchedule(expression: string, timezone = 'UTC'): Schedule {
  const normalized = expandSteps(expression);
  const matchers = splitByDayField(normalized).map((variant) => createMatcher(variant, timezone, expression));
  const fields = parse(normalized);
  const times: TimeOfDay = {
    seconds: fields.second.toSorted((left, right) => left - right),
    minutes: new Set(fields.minute),
    hours: new Set(fields.hour),
  };
  const wallClock = new WallClock(timezone);
  const matches = (atMs: number): boolean => matchers.some((matcher) => matcher(new Date(atMs)));
  // Walks forwards or backwards in quarters of an hour, and returns the first matching time that `accept` allows.
  const search = (from: number, direction: 1 | -1, accept: (tickMs: number) => boolean): number | undefined => {
    const firstQuarter = Math.floor(from / QUARTER_HOUR_MS) * QUARTER_HOUR_MS;
    // The local day that was checked last. `open` means that its date matches the schedule.
    let day: { startMs: number; open: boolean } | undefined;
    for (
      let quarter = firstQuarter;
      Math.abs(quarter - firstQuarter) <= SEARCH_HORIZON_MS;
      quarter += direction * QUARTER_HOUR_MS
    ) {
      const candidates = candidatesIn(quarter, wallClock, times);
      if (candidates.length === 0) continue;
      // Check the date only once per day, because most days of a sparse schedule do not match.
      const localDay = wallClock.dayStart(quarter);
      if (day?.startMs !== localDay) day = { startMs: localDay, open: matches(candidates[0]!) };
      if (!day.open) continue;
      for (const candidate of direction === 1 ? candidates : candidates.toReversed()) {
        if (accept(candidate) && matches(candidate)) return candidate;
      }
    }
    return undefined;
  };
  return {
    next: (afterMs) => search(afterMs, 1, (tickMs) => tickMs > afterMs),
    last: (atMs) => search(atMs, -1, (tickMs) => tickMs <= atMs),
  };
}

/** Returns the times within a quarter of an hour whose hour, minute and second match. The day is not checked. */
function candidatesIn(quarterMs: number, wallClock: WallClock, times: TimeOfDay): number[] {
  const { hour, minute } = wallClock.timeOfDay(quarterMs);
  if (!times.hours.has(hour)) return [];
  const candidates: number[] = [];
  for (let index = 0; index < QUARTER_HOUR_MS / MINUTE_MS; index++) {
    if (!times.minutes.has(minute + index)) continue;
    for (const second of times.seconds) candidates.push(quarterMs + index * MINUTE_MS + second * SECOND_MS);
  }
  return candidates;
}

function createMatcher(expression: string, timezone: string, asWritten: string): (date: Date) => boolean {
  const checked = validateDetailed(expression);
  if (!checked.valid) {
    const reasons = checked.errors.map(({ field, message }) => ({
      en: `${field}: ${message}`,
      zh: FIELDS_ZH[field] === undefined ? '应为五个或六个 cron 字段' : `“${FIELDS_ZH[field]}”字段无效`,
    }));
    throw invalidSchedule(asWritten, joinTexts(reasons));
  }
  try {
    const task = createTask(expression, () => undefined, { timezone });
    const matcher = (date: Date): boolean => task.match(date);
    // This call throws at once if the time zone is invalid.
    matcher(new Date(0));
    return matcher;
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw invalidSchedule(asWritten, { en: reason, zh: `无法在时区 ${timezone} 中使用` });
  }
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
