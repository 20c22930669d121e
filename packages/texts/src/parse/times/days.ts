import type { Phrase } from './phrase.ts';
import { WEEKDAYS } from './plain-words.ts';
import { TimeError } from './time-error.ts';
import { DAY_MS } from './zones.ts';

export interface CalendarDate {
  year: number | undefined;
  month: number;
  day: number;
}

export interface Weekday {
  /** The day of the week, where 0 is Sunday. */
  index: number;
  /**
   * Which occurrence of the weekday is meant. `last` is the most recent occurrence before today. For `week-before` and `this-week`, weeks
   * begin on Monday, as in China.
   */
  which: 'any' | 'last' | 'week-before' | 'this-week';
}

const MONTHS = 'january february march april may june july august september october november december'.split(' ');
const MONTH = `(${MONTHS.map((name) => `${name}|${name.slice(0, 3)}`).join('|')}|sept)\\b\\.?`;
const DAY = String.raw`(?<!\d)(\d\d?)(?!\d)(?:st|nd|rd|th|\.)?`;
const DAY_MONTH_YEAR = new RegExp(String.raw`${DAY}[-/]${MONTH}[-/](\d{4}):?`);
const DAY_MONTH = new RegExp(`${DAY} *(?:of )?${MONTH}`);
const MONTH_DAY = new RegExp(String.raw`\b${MONTH} *${DAY}`);
/** Matches a weekday. The first group is `last`, 上 (of last week), or 本 or 这 (of this week). */
const WEEKDAY = new RegExp(
  `(last|上个?|本|这个?)? ?\\b(${WEEKDAYS.map((name) => `${name}|${name.slice(0, 3)}`).join('|')}|tues|thurs?)\\b\\.?`,
);
const DAYS_FROM_TODAY: readonly (readonly [RegExp, number])[] = [
  [/大前天/, -3],
  [/\bday before yesterday\b|前天/, -2],
  [/\byesterday\b|昨[天日]/, -1],
  [/\btoday\b|今[天日]/, 0],
  [/\bday after tomorrow\b|后天/, 2],
  [/\btomorrow\b|明[天日]/, 1],
];

/**
 * Consumes a date with separators, such as `2026-11-20`. Call it before `takeClock`, which would match some of its digits.
 * @throws TimeError where day and month could be swapped.
 */
export function takeJoinedDate(phrase: Phrase): CalendarDate | undefined {
  const yearFirst = phrase.take(/(?<!\d)(\d{4})([-/.])(\d\d?)\2(\d\d?)(?!\d)[t_]?/);
  if (yearFirst !== undefined) return dateOf(yearFirst[0], yearFirst[2], yearFirst[3]);
  const chinese = phrase.take(/(?<!\d)(?:(\d{4}) ?年 ?)?(\d\d?) ?月 ?(\d\d?) ?[日号]t?/);
  if (chinese !== undefined) return dateOf(chinese[0], chinese[1], chinese[2]);
  const named = phrase.take(DAY_MONTH_YEAR);
  if (named !== undefined) return dateOf(named[2], monthNumber(named[1]!), named[0]);
  // What remains is a date with the year last, such as `20.11.2026`, or without a year, such as `11/20`.
  // In some countries, two numbers joined by a dot, such as `14.05`, are a time of day. A date with dots must therefore include a year.
  const [first, separator, second, year] =
    phrase.take(/(?<![\d:.])(\d\d?)([-/.])(\d\d?)\2(\d{4})(?!\d)/) ??
    phrase.take(/(?<![\d:./-])(\d\d?)([-/])(\d\d?)(?![\d:./-])/) ??
    [];
  if (first === undefined || second === undefined) return undefined;
  // Day and month can be told apart only if one of the numbers is above 12, or both are equal.
  if (Number(first) > 12) return dateOf(year, second, first);
  if (Number(second) > 12 || Number(first) === Number(second)) return dateOf(year, first, second);
  const written = `${first}${separator}${second}`;
  throw new TimeError({
    en: `${written} is ambiguous: either number can be the month. Write the year first, as in 2026-11-20.`,
    zh: `${written} 有歧义：两个数字都可能是月份。请把年份写在最前，如 2026-11-20。`,
  });
}

/**
 * Consumes a date that contains the name of its month. The year may be at the end, because the Unix command `date` prints it after the time
 * of day and the zone.
 */
export function takeNamedDate(phrase: Phrase): CalendarDate | undefined {
  const [month, day] = phrase.take(MONTH_DAY) ?? phrase.take(DAY_MONTH)?.toReversed() ?? [];
  if (month === undefined) return undefined;
  return dateOf(phrase.take(/(?<!\d)(\d{4})(?!\d)/)?.[0], monthNumber(month), day);
}

/** Consumes `yesterday`, `2 days ago` and the like. */
export function takeDaysFromToday(phrase: Phrase): number | undefined {
  const [count] = phrase.take(/(?<![\d:.])(\d{1,4}) ?(?:d(?:ays?)? ago\b|天[以之]?前)/) ?? [];
  if (count !== undefined) return -Number(count);
  return DAYS_FROM_TODAY.find(([pattern]) => phrase.take(pattern) !== undefined)?.[1];
}

export function takeWeekday(phrase: Phrase): Weekday | undefined {
  const [qualifier, name] = phrase.take(WEEKDAY) ?? [];
  if (name === undefined) return undefined;
  const index = WEEKDAYS.findIndex((weekday) => weekday.startsWith(name));
  if (qualifier === undefined || qualifier === 'last') return { index, which: qualifier ?? 'any' };
  return { index, which: qualifier.startsWith('上') ? 'week-before' : 'this-week' };
}

/** Returns the days that a weekday can mean, as midnights of UTC, earliest first. */
export function daysOfWeekday({ index, which }: Weekday, todayMs: number): number[] {
  const today = new Date(todayMs).getUTCDay();
  const latestMs = todayMs - ((today - index + 7) % 7) * DAY_MS;
  if (which === 'any') return [latestMs - 7 * DAY_MS, latestMs, latestMs + 7 * DAY_MS];
  if (which === 'last') return [latestMs === todayMs ? latestMs - 7 * DAY_MS : latestMs];
  // `(day + 6) % 7` counts the days since Monday.
  const inThisWeekMs = todayMs + (((index + 6) % 7) - ((today + 6) % 7)) * DAY_MS;
  return [which === 'this-week' ? inThisWeekMs : inThisWeekMs - 7 * DAY_MS];
}

/**
 * Returns the days that a date can mean, as midnights of UTC, earliest first. A date without a year can mean that day in any of the years
 * around today.
 * @throws TimeError when there is no such day.
 */
export function daysOfDate({ year, month, day }: CalendarDate, todayMs: number): number[] {
  const thisYear = new Date(todayMs).getUTCFullYear();
  const days = (year === undefined ? [thisYear - 1, thisYear, thisYear + 1] : [year])
    .map((one) => new Date(0).setUTCFullYear(one, month - 1, day))
    // Drop days that do not exist, because `Date` would turn 31 November into 1 December.
    .filter((dayMs) => new Date(dayMs).getUTCMonth() === month - 1);
  if (days.length > 0) return days;
  const written = [year ?? thisYear, month, day].map((part) => String(part).padStart(2, '0')).join('-');
  throw new TimeError({ en: `There is no day ${written}.`, zh: `不存在 ${written} 这一天。` });
}

function monthNumber(name: string): string {
  return String(MONTHS.findIndex((month) => month.startsWith(name)) + 1);
}

function dateOf(year: string | undefined, month: string | undefined, day: string | undefined): CalendarDate {
  return { year: year === undefined ? undefined : Number(year), month: Number(month), day: Number(day) };
}
