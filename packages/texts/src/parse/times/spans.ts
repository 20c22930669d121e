import { TimeError } from './time-error.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from './zones.ts';

/** A length of time. Months are counted separately, because they differ in length. */
interface Span {
  ms: number;
  months: number;
}

const UNITS: readonly (readonly [RegExp, Span])[] = [
  [/^(?:ms|msecs?|millis|milliseconds?|毫秒)$/, { ms: 1, months: 0 }],
  [/^(?:s|secs?|seconds?|秒钟?)$/, { ms: 1_000, months: 0 }],
  [/^(?:m|mins?|minutes?|分钟?)$/, { ms: MINUTE_MS, months: 0 }],
  [/^刻钟$/, { ms: 15 * MINUTE_MS, months: 0 }],
  [/^(?:h|hrs?|hours?|个?小时|个?钟头)$/, { ms: HOUR_MS, months: 0 }],
  [/^(?:d|days?|天)$/, { ms: DAY_MS, months: 0 }],
  [/^(?:w|wks?|weeks?|周|个?星期|个?礼拜)$/, { ms: 7 * DAY_MS, months: 0 }],
  [/^(?:mo|months?|个月)$/, { ms: 0, months: 1 }],
  [/^(?:y|yrs?|years?|年)$/, { ms: 0, months: 12 }],
];
/**
 * Matches a number and its unit. The lookbehind keeps the search fast: without it, a long number would be scanned again from each of its
 * digits.
 */
const PART = /(?<!\d)(\d+(?:\.\d+)?) ?([a-z]+|\p{sc=Han}+)/gu;
/** Matches an ISO 8601 duration without months. In that format, M means minutes only after the T. */
const ISO_DURATION = /^-?p(?=\d|t\d)(\d+w)?(\d+d)?(?:t(\d+h)?(\d+m)?(\d+s)?)?$/i;
/** These match a span with its direction, such as `now-1h`, `1h ago` or `in 3 days`. The one group that matches is the span. */
const PAST = /^(?:now ?)?- ?(.+)$|^(.+?) ?(?:ago|earlier|[以之]?前)$/;
const FUTURE = /^(?:(?:now ?)?\+ ?|in )(.+)$|^(.+?) ?(?:from now|later|[以之]?后)$/;

/**
 * Parses a time that is relative to now: `10m`, `1h30m`, `-10m`, `now-1h`, `half an hour ago`, `10分钟前`, `in 3 days`.
 * @param defaultDirection Whether a text without a direction, such as `10m`, means the past (-1) or the future (1).
 * @returns undefined for any other text.
 */
export function parseFromNow(text: string, nowMs: number, defaultDirection: 1 | -1): number | undefined {
  const [past, future] = [PAST, FUTURE].map((pattern) => pattern.exec(text)?.slice(1).join(''));
  const span = parseSpan(past ?? future ?? text);
  if (span === undefined) return undefined;
  const direction = past === undefined ? (future === undefined ? defaultDirection : 1) : -1;
  return Math.round(addMonths(nowMs, direction * span.months) + direction * span.ms);
}

/** @throws TimeError for `10M`, which is minutes for some programs and months for others. */
export function refuseCapitalM(typed: string): void {
  if (!/\dM(?![A-Za-z])/.test(typed) || ISO_DURATION.test(typed.trim())) return;
  throw new TimeError({
    en: 'M is ambiguous; write m for minutes, or the word months.',
    zh: 'M 有歧义；分钟请写 m，月请写“个月”。',
  });
}

/** Parses a length of time that `plainWords` has normalised. */
export function parseSpan(written: string): Span | undefined {
  // Rewrites other notations as numbers with units: `PT1H30M`, `half an hour`, `a day`, `1个半` (one and a half) and `半` (half).
  const text = written
    .replace(ISO_DURATION, '$1$2$3$4$5')
    .replace(/\bhalf (?:an? )?(?=[a-z])/, '0.5 ')
    .replaceAll(/\ban? (?=[a-z])/g, '1 ')
    .replace(/(?<!\d)(\d+) ?个半/, '$1.5个')
    .replace(/^半/, '0.5');
  const parts = [...text.matchAll(PART)];
  // Besides numbers with units, the text may contain only spaces, commas and `and`.
  if (parts.length === 0 || text.replaceAll(PART, '').replaceAll(/\band\b|[ ,]/g, '') !== '') return undefined;
  const sum = { ms: 0, months: 0 };
  for (const [, count, word] of parts) {
    const unit = UNITS.find(([pattern]) => pattern.test(word!))?.[1];
    // Reject a four-digit number of years or months, because such a number is the year of a date.
    if (unit === undefined || (unit.months > 0 && count!.length >= 4)) return undefined;
    sum.ms += Number(count) * unit.ms;
    sum.months += Number(count) * unit.months;
  }
  // A fraction of a month has no fixed length.
  return Number.isInteger(sum.months) ? sum : undefined;
}

/** Adds months to a time. The day is clamped, so a month before 31 March is the last day of February. */
function addMonths(timeMs: number, months: number): number {
  const time = new Date(timeMs);
  const day = time.getUTCDate();
  time.setUTCMonth(time.getUTCMonth() + months);
  // If the day has overflowed into the next month, day 0 of that month is the last day of the intended one.
  if (time.getUTCDate() !== day) time.setUTCDate(0);
  return time.getTime();
}
