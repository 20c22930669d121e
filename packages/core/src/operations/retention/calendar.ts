import { EtcdOpsError } from '../../base/errors.ts';
import type { CalendarPeriod } from './policy.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** Numbers the hours, days, weeks, months and years of one time zone. Later periods get higher numbers. */
export class Calendar {
  readonly #offsetAt: (timeMs: number) => number;

  /** @throws EtcdOpsError CONFIG_INVALID for an unknown time zone. */
  constructor(timeZone: string) {
    this.#offsetAt = timeZone === 'UTC' ? () => 0 : offsetLookup(timeZone);
  }

  /** Returns the sequence number of the calendar period that contains this time. */
  numberOf(timeMs: number, period: CalendarPeriod): number {
    const offsetMs = this.#offsetAt(timeMs);
    // To number the hours, apply only the minutes of the time zone's UTC offset, and ignore its whole hours. The hour that repeats at the
    // end of daylight saving time then counts as two separate hours.
    if (period === 'hour') return Math.floor((timeMs + (offsetMs % HOUR_MS)) / HOUR_MS);
    const localMs = timeMs + offsetMs;
    const day = Math.floor(localMs / DAY_MS);
    if (period === 'day') return day;
    // Adding 3 makes weeks begin on Monday, because 1 January 1970 was a Thursday.
    if (period === 'week') return Math.floor((day + 3) / 7);
    const local = new Date(localMs);
    return period === 'month' ? local.getUTCFullYear() * 12 + local.getUTCMonth() : local.getUTCFullYear();
  }
}

function isTimeZone(timeZone: string): boolean {
  try {
    return new Intl.DateTimeFormat('en-US', { timeZone }).resolvedOptions().timeZone !== '';
  } catch {
    return false;
  }
}

/**
 * Returns a function that gives the time zone's offset from UTC in milliseconds. Looking up an offset is slow, so it is normally done only
 * for the start and the end of each day.
 */
function offsetLookup(timeZone: string): (timeMs: number) => number {
  if (!isTimeZone(timeZone)) {
    throw new EtcdOpsError('CONFIG_INVALID', {
      message: { en: `${timeZone} is not a time zone`, zh: `${timeZone} 不是时区` },
      remedy: {
        en: 'Use an IANA name such as Asia/Shanghai or UTC.',
        zh: '请使用 IANA 名称，如 Asia/Shanghai 或 UTC。',
      },
    });
  }
  const format = new Intl.DateTimeFormat('en-US', {
    timeZone,
    hourCycle: 'h23',
    year: 'numeric',
    month: 'numeric',
    day: 'numeric',
    hour: 'numeric',
    minute: 'numeric',
    second: 'numeric',
  });
  const cachedOffsets = new Map<number, number>();
  const offsetAt = (timeMs: number): number => {
    const found = cachedOffsets.get(timeMs);
    if (found !== undefined) return found;
    // The offset is the local clock reading, taken as if it were UTC, minus the real time. Both are in whole seconds.
    const parts = Object.fromEntries(format.formatToParts(timeMs).map(({ type, value }) => [type, Number(value)]));
    const localMs = Date.UTC(
      parts['year']!,
      parts['month']! - 1,
      parts['day'],
      parts['hour'],
      parts['minute'],
      parts['second'],
    );
    const offsetMs = localMs - Math.floor(timeMs / 1000) * 1000;
    cachedOffsets.set(timeMs, offsetMs);
    return offsetMs;
  };
  return (timeMs) => {
    const dayStartMs = Math.floor(timeMs / DAY_MS) * DAY_MS;
    const startOffset = offsetAt(dayStartMs);
    // On a day with a clock change, look up the exact time.
    return startOffset === offsetAt(dayStartMs + DAY_MS) ? startOffset : offsetAt(timeMs);
  };
}
