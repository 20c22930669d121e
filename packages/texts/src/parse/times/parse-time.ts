import { takeClock } from './clock.ts';
import { daysOfDate, daysOfWeekday, takeDaysFromToday, takeJoinedDate, takeNamedDate, takeWeekday } from './days.ts';
import { Phrase } from './phrase.ts';
import { plainWords } from './plain-words.ts';
import { parseFromNow, refuseCapitalM } from './spans.ts';
import { notATime, TimeError } from './time-error.ts';
import {
  DAY_MS,
  formatOffset,
  formatWall,
  instantOf,
  LOCAL_ZONE,
  namedZone,
  takeAbbreviation,
  takeOffset,
  takeZoneName,
  type Zone,
} from './zones.ts';

export interface TimeContext {
  nowMs: number;
  /** The IANA time zone for times that have no zone. The default is the zone of this host or browser. */
  zone?: string | undefined;
  /** Whether `10m`, `14:03` and `Friday` mean the past or the future. The default is the past. */
  direction?: 'past' | 'future' | undefined;
}

export interface TypedTime {
  timeMs: number;
  zone: Zone;
  /** Whether the text has a year and a time zone, so that its meaning does not depend on where or when it is parsed. */
  isAbsolute: boolean;
}

const TEXT_LENGTH_MAX = 200;
const YEAR_10000_MS = Date.UTC(10_000, 0, 1);
/** Unix times from 2001 to 2286 have 10 digits in seconds, 13 in milliseconds, 16 in microseconds and 19 in nanoseconds. */
const UNIX = /^@?(\d{10})(?:\.(\d+)|(\d{3}|\d{6}|\d{9}))?$/;
/** Matches the basic format of ISO 8601, as used in file names. */
const COMPACT = /^(20\d\d)(\d\d)(\d\d)(?:[t _-]?(\d\d)(\d\d)(\d\d)?)?(?![\d:])/;

/**
 * Parses a time as people type it and programs print it, in English or Chinese. Every part of the text must be understood.
 * chrono-node is not used, because it reads neither `10分钟前` nor IANA zones, and guesses at `03/04` and at text that it does not understand.
 * @throws TimeError if the text is not a time, or is ambiguous.
 */
export function parseTime(typed: string, context: TimeContext): TypedTime {
  if (typed.length > TEXT_LENGTH_MAX) throw notATime();
  refuseCapitalM(typed);
  const text = plainWords(typed);
  const zone = context.zone === undefined ? LOCAL_ZONE : namedZone(context.zone);
  const timeMs = parseUnix(text) ?? parseRelative(text, context);
  const time = timeMs === undefined ? parseCalendar(text, zone, context) : { timeMs, zone, isAbsolute: false };
  // A time outside the years 1970 to 9999 is accepted only if it was written out in full.
  if (!(time.timeMs >= 0 && time.timeMs < YEAR_10000_MS) && !time.isAbsolute) throw notATime();
  return time;
}

/** Returns whether the meaning of a valid time depends on when it is parsed, as that of `10m` and `14:00` does. */
export function isRelativeTime(typed: string): boolean {
  const timeAt = (nowMs: number): number => parseTime(typed, { nowMs }).timeMs;
  // The two years are leap years, so that 29 February exists in both.
  return timeAt(Date.UTC(2096, 11, 31)) !== timeAt(Date.UTC(2104, 11, 31));
}

/** Formats a time as `2026-11-20 14:00:00 +08:00 (Asia/Shanghai, 2026-11-20T06:00:00Z)`, or `2026-11-20 06:00:00 UTC`. */
export function describeTime({ timeMs, zone }: Pick<TypedTime, 'timeMs' | 'zone'>): string {
  const offsetMs = zone.offsetMs(timeMs);
  if (offsetMs === 0) return `${formatWall(timeMs)} UTC`;
  const also = [zone.name(), `${formatWall(timeMs).replace(' ', 'T')}Z`].filter((part) => part !== undefined);
  return `${formatWall(timeMs + offsetMs)} ${formatOffset(offsetMs)} (${also.join(', ')})`;
}

function parseUnix(text: string): number | undefined {
  const [, seconds, fraction, subsecondDigits] = UNIX.exec(text) ?? [];
  if (seconds === undefined) return undefined;
  // Ten digits such as `2026112014` could also be a date followed by an hour.
  if (/^20[2-9]\d(?:0[1-9]|1[0-2])[0-3]\d[0-2]\d$/.test(text)) {
    throw new TimeError({
      en: `${text} is ambiguous: it can be a date with an hour, or Unix seconds. For a date, use hyphens. For Unix seconds, write @${text}.`,
      zh: `${text} 有歧义：可能是日期加小时，也可能是 Unix 秒数。请用连字符书写日期，或写 @${text}。`,
    });
  }
  return Number(seconds) * 1_000 + Number((fraction ?? subsecondDigits ?? '').padEnd(3, '0').slice(0, 3));
}

function parseRelative(text: string, { nowMs, direction }: TimeContext): number | undefined {
  return /^(?:now|现在)$/.test(text) ? nowMs : parseFromNow(text, nowMs, direction === 'future' ? 1 : -1);
}

function parseCalendar(text: string, local: Zone, { nowMs, direction }: TimeContext): TypedTime {
  // Each step removes its words from the phrase, so the order matters. `end` throws if any word is left.
  const phrase = new Phrase(expandShorthands(text));
  const ianaZone = takeZoneName(phrase);
  const joinedDate = takeJoinedDate(phrase);
  const daysFromToday = joinedDate === undefined ? takeDaysFromToday(phrase) : undefined;
  const clockMs = takeClock(phrase);
  const offset = (clockMs === undefined ? undefined : takeOffset(phrase)) ?? takeAbbreviation(phrase, ianaZone, local);
  const date = joinedDate ?? (daysFromToday === undefined ? takeNamedDate(phrase) : undefined);
  const weekday = takeWeekday(phrase);
  phrase.end();
  if ((date ?? daysFromToday ?? weekday ?? clockMs) === undefined) throw notATime();

  const zone = offset ?? ianaZone ?? local;
  const wallNowMs = nowMs + zone.offsetMs(nowMs);
  const todayMs = Math.floor(wallNowMs / DAY_MS) * DAY_MS;
  // Lists the days that the text can mean, and picks the nearest one. A time alone can mean yesterday, today or tomorrow.
  let days = [todayMs - DAY_MS, todayMs, todayMs + DAY_MS];
  if (date !== undefined) days = daysOfDate(date, todayMs);
  else if (daysFromToday !== undefined) days = [todayMs + daysFromToday * DAY_MS];
  else if (weekday !== undefined) days = daysOfWeekday(weekday, todayMs);
  const dayMs = nearestDay(days, wallNowMs - (clockMs ?? 0), direction);
  if (weekday !== undefined && new Date(dayMs).getUTCDay() !== weekday.index) throw weekdayMismatch(dayMs);

  const timeMs = instantOf(dayMs + (clockMs ?? 0), zone);
  // If the text has both a zone name and an offset, they must agree.
  if (ianaZone !== undefined && ianaZone.offsetMs(timeMs) !== zone.offsetMs(timeMs)) {
    throw offsetMismatch(ianaZone, timeMs);
  }
  return { timeMs, zone: ianaZone ?? zone, isAbsolute: date?.year !== undefined && zone !== local };
}

/** Expands compact dates such as `20261120T1403`, and words that combine two parts of a time, such as `昨晚` (yesterday evening). */
function expandShorthands(text: string): string {
  return text
    .replace(COMPACT, (...[, year, month, day, hour, minute, second = '00']: (string | undefined)[]) =>
      hour === undefined ? `${year}-${month}-${day}` : `${year}-${month}-${day} ${hour}:${minute}:${second}`,
    )
    .replace(/\blast night\b/, 'yesterday evening')
    .replace(/\btonight\b/, 'today evening')
    .replace(/\bthis (?=morning|afternoon|evening)/, 'today ')
    .replace(/(?<=(?:morning|afternoon|evening) at )(\d\d?)$/, '$1:00')
    .replace(/([昨今])晚上?/, '$1天 晚上')
    .replace(/([昨今])[早晨]上?/, '$1天 早上');
}

/**
 * Picks one day from a list in ascending order. For the direction `past`, it picks the last day up to `limitMs`. For `future`, it picks the
 * first day after `limitMs`.
 */
function nearestDay(days: readonly number[], limitMs: number, direction: TimeContext['direction']): number {
  if (direction === 'future') return days.find((dayMs) => dayMs > limitMs) ?? days.at(-1)!;
  return days.findLast((dayMs) => dayMs <= limitMs) ?? days[0]!;
}

function weekdayMismatch(dayMs: number): TimeError {
  const day = formatWall(dayMs).slice(0, 10);
  return new TimeError({
    en: `${day} falls on another day of the week than the one that you wrote; correct the date, or leave the weekday out.`,
    zh: `${day} 与所写的星期不符；请更正日期，或去掉星期。`,
  });
}

function offsetMismatch(zone: Zone, timeMs: number): TimeError {
  const offset = formatOffset(zone.offsetMs(timeMs));
  return new TimeError({
    en: `${zone.name()} has the offset ${offset} at that time, which differs from the offset that you wrote. Give either the time zone or the offset.`,
    zh: `${zone.name()} 当时的偏移是 ${offset}；请只写一个时区。`,
  });
}
