import type { Phrase } from './phrase.ts';
import { notATime, TimeError } from './time-error.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from './zones.ts';

/** Matches hours, minutes, and optionally seconds with a fraction, but not after a plus or minus sign, which begins a UTC offset. */
const WITH_COLONS = /(?<![\d+:.-])(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?(?![\d:])/;
/** Matches `14点`, `2点半` (half past two) or `14点03分20秒`. */
const CHINESE = /(?<!\d)(\d\d?) ?[点时][钟整]?(?: ?(\d\d?|半)(?!\d) ?分?(?: ?(\d\d?) ?秒)?)?/;
/** Matches an hour without minutes, as in `3pm`, `3 o'clock` or `3 in the morning`. */
const HOUR_ALONE = /(?<![\d:.])(\d\d?)(?= ?(?:[ap]\.?m\b|o'clock|in the ))/;

/**
 * Consumes the time of day in a typed phrase, and returns it in milliseconds since midnight.
 * @throws TimeError if the time of day is out of range.
 */
export function takeClock(phrase: Phrase): number | undefined {
  if (phrase.take(/\bnoon\b/) !== undefined) return 12 * HOUR_MS;
  const parts = phrase.take(WITH_COLONS) ?? phrase.take(CHINESE) ?? phrase.take(HOUR_ALONE);
  if (parts === undefined) return undefined;
  const [hour, minute = '0', second = '0', fraction = ''] = parts;
  const [minutes, seconds] = [minute === '半' ? 30 : Number(minute), Number(second)];
  const ms = Number(fraction.padEnd(3, '0').slice(0, 3));
  const clockMs = takeHalfOfDay(phrase, Number(hour)) * HOUR_MS + minutes * MINUTE_MS + seconds * 1_000 + ms;
  // ISO 8601 has 24:00 for the end of a day.
  if (minutes < 60 && seconds < 60 && clockMs <= DAY_MS) return clockMs;
  throw new TimeError({
    en: 'A time of day must be between 00:00:00 and 24:00:00.',
    zh: '时间应在 00:00:00 与 24:00:00 之间。',
  });
}

/** Consumes words such as `pm` or `上午` (morning), and converts the hour to the 24-hour clock. */
function takeHalfOfDay(phrase: Phrase, hour: number): number {
  const isEvening = phrase.take(/晚上|傍晚|\b(?:in the )?evening\b/) !== undefined;
  const isMorning = phrase.take(/凌晨|早上|早晨|上午|\b(?:in the )?morning\b/) !== undefined;
  const isAfternoon = phrase.take(/下午|\b(?:in the )?afternoon\b/) !== undefined;
  const isAm = phrase.take(/\ba\.?m\b\.?/) !== undefined || isMorning;
  const isPm = phrase.take(/\bp\.?m\b\.?/) !== undefined || isAfternoon || isEvening;
  if (isAm && isPm) throw notATime();
  // 中午 means "around noon", so its hours 1 and 2 are in the afternoon.
  if (!isAm && !isPm && phrase.take(/中午/) !== undefined) return hour <= 2 ? hour + 12 : hour;
  if (isAm) {
    if (hour > 12) throw notATime();
    return hour % 12;
  }
  // Reject "one o'clock at night", because it means the next day to some speakers and the same day to others.
  if (isEvening && (hour < 5 || hour === 12)) throw notATime();
  return isPm && hour < 12 ? hour + 12 : hour;
}
