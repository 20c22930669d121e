import type { Language } from './preferences.ts';
import type { Texts } from './texts-en.ts';

const SECOND_MS = 1_000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

const LOCALES = { en: 'en-GB', zh: 'zh-CN' } as const;
/** The names of the weekdays. They are listed here because the first use of `Intl` would delay the first page by up to 0.1 s. */
const WEEKDAYS = {
  en: ['Sun', 'Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat'],
  zh: ['周日', '周一', '周二', '周三', '周四', '周五', '周六'],
};
const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sept', 'Oct', 'Nov', 'Dec'];

const twoDigits = (value: number): string => String(value).padStart(2, '0');

/** Formats a time as `02:58:40` for today, `Sat 21:14:08` within a week, `14 Dec 09:15` this year, and otherwise `2025-12-14 09:15`. */
export function shortTime(timeMs: number, language: Language, nowMs = Date.now()): string {
  const [time, now] = [new Date(timeMs), new Date(nowMs)];
  const clock = `${clockTime(timeMs)}:${twoDigits(time.getSeconds())}`;
  if (time.toDateString() === now.toDateString()) return clock;
  // The limit is six days, so that today's weekday cannot mean last week.
  const isThisWeek = timeMs < nowMs && nowMs - timeMs < 6 * DAY_MS;
  if (isThisWeek) return `${WEEKDAYS[language][time.getDay()]} ${clock}`;
  if (time.getFullYear() === now.getFullYear()) return `${dayTime(timeMs, language)} ${clockTime(timeMs)}`;
  return `${typedTime(timeMs).slice(0, 10)} ${clockTime(timeMs)}`;
}

/** Formats a short time with the user's time zone, such as `02:58:40 GMT+1`. */
export function zonedTime(timeMs: number, language: Language): string {
  return `${shortTime(timeMs, language)} ${zoneName(timeMs)}`;
}

/** Returns the local time zone, such as `GMT+1` or `UTC`. */
export function zoneName(timeMs: number): string {
  const offsetMinutes = -new Date(timeMs).getTimezoneOffset();
  if (offsetMinutes === 0) return 'UTC';
  const [hours, minutes] = [Math.floor(Math.abs(offsetMinutes) / 60), Math.abs(offsetMinutes) % 60];
  return `GMT${offsetMinutes > 0 ? '+' : '-'}${hours}${minutes === 0 ? '' : `:${twoDigits(minutes)}`}`;
}

/** Formats a time as `Sunday 20 December, 02:12`. */
export function longTime(timeMs: number, language: Language): string {
  const options = { weekday: 'long', day: 'numeric', month: 'long' } as const;
  const day = new Date(timeMs).toLocaleDateString(LOCALES[language], options);
  const clock = clockTime(timeMs);
  return { en: `${day}, ${clock}`, zh: `${day} ${clock}` }[language];
}

/** Formats a time as `02:58`. */
export function clockTime(timeMs: number): string {
  const time = new Date(timeMs);
  return `${twoDigits(time.getHours())}:${twoDigits(time.getMinutes())}`;
}

/** Formats a date as `14 Dec`. */
export function dayTime(timeMs: number, language: Language): string {
  const time = new Date(timeMs);
  const [day, month] = [time.getDate(), time.getMonth()];
  return { en: `${day} ${MONTHS[month]}`, zh: `${month + 1}月${day}日` }[language];
}

/** Formats a local time for an input field, as `2026-12-20 02:58:40`. */
export function typedTime(timeMs: number): string {
  const time = new Date(timeMs);
  const day = [time.getFullYear(), twoDigits(time.getMonth() + 1), twoDigits(time.getDate())].join('-');
  return `${day} ${[time.getHours(), time.getMinutes(), time.getSeconds()].map(twoDigits).join(':')}`;
}

/** Formats a local time as `2026-12-20 02:58:40.125`. Without its milliseconds, the time of a revision would select an earlier one. */
export function exactTime(timeMs: number): string {
  return `${typedTime(timeMs)}.${String(new Date(timeMs).getMilliseconds()).padStart(3, '0')}`;
}

/** Formats the time of a revision like `exactTime`, but without the date if that is today. */
export function momentTime(timeMs: number, nowMs = Date.now()): string {
  const isToday = new Date(timeMs).toDateString() === new Date(nowMs).toDateString();
  return exactTime(timeMs).slice(isToday ? 'yyyy-mm-dd '.length : 0);
}

/** Formats a duration in one rounded unit, such as `45 s` or `3 hours`. The next unit begins at one and a half of it. */
export function age(ms: number, texts: Texts): string {
  if (ms < 90 * SECOND_MS) return texts.seconds(Math.max(0, Math.round(ms / SECOND_MS)));
  if (ms < 90 * MINUTE_MS) return texts.minutes(Math.round(ms / MINUTE_MS));
  if (ms < 36 * HOUR_MS) return texts.hours(Math.round(ms / HOUR_MS));
  return texts.days(Math.round(ms / DAY_MS));
}
