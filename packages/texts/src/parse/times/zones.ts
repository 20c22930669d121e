import type { Phrase } from './phrase.ts';
import { TimeError } from './time-error.ts';

export const MINUTE_MS = 60_000;
export const HOUR_MS = 60 * MINUTE_MS;
export const DAY_MS = 24 * HOUR_MS;

export interface Zone {
  /** The IANA name; absent for a fixed offset. */
  name(): string | undefined;
  offsetMs(atMs: number): number;
}

/**
 * The offsets in hours of unambiguous zone abbreviations. The North American ones are from RFC 5322, section 4.3, and the others from
 * tzdata.
 */
const ABBREVIATIONS: Readonly<Record<string, number>> = {
  z: 0,
  ut: 0,
  utc: 0,
  gmt: 0,
  wet: 0,
  west: 1,
  wat: 1,
  cet: 1,
  cest: 2,
  eet: 2,
  sast: 2,
  eest: 3,
  eat: 3,
  msk: 3,
  pkt: 5,
  wib: 7,
  hkt: 8,
  sgt: 8,
  awst: 8,
  jst: 9,
  kst: 9,
  acst: 9.5,
  aest: 10,
  acdt: 10.5,
  aedt: 11,
  nzst: 12,
  nzdt: 13,
  edt: -4,
  est: -5,
  cdt: -5,
  mdt: -6,
  mst: -7,
  pdt: -7,
  pst: -8,
  akdt: -8,
  akst: -9,
  hst: -10,
};
/** Abbreviations that several zones use. */
const AMBIGUOUS: Readonly<Record<string, readonly string[]>> = {
  cst: ['Asia/Shanghai', 'America/Chicago', 'America/Havana'],
  ist: ['Asia/Kolkata', 'Europe/Dublin', 'Asia/Jerusalem'],
  bst: ['Europe/London', 'Asia/Dhaka'],
  ast: ['America/Halifax', 'Asia/Riyadh'],
  sst: ['Pacific/Pago_Pago', 'Asia/Singapore'],
  gst: ['Asia/Dubai', 'Atlantic/South_Georgia'],
};
/**
 * Abbreviations that usually mean a North American time zone, but that the Unix command `date` also prints for a zone outside North
 * America. Each list begins with the zone outside North America. The abbreviation is treated as ambiguous only for users in that zone.
 */
const AMBIGUOUS_LOCALLY: Readonly<Record<string, readonly string[]>> = {
  pst: ['Asia/Manila', 'America/Los_Angeles'],
  cdt: ['America/Havana', 'America/Chicago'],
};

const AREAS =
  'africa|america|antarctica|arctic|asia|atlantic|australia|brazil|canada|chile|etc|europe|indian|mexico|pacific|us';
/** Matches a zone name such as `asia/shanghai`, also in brackets or after `tz=`. The text is already in lower case. */
const IANA_NAME = new RegExp(
  String.raw`(?:\btz=)?[[(]?\b((?:${AREAS})(?:/[a-z][\w+-]*)+|prc|japan|singapore|hongkong|israel)\b[\])]?`,
);
const ABBREVIATION = new RegExp(
  String.raw`\(?(?<![a-z])(${[...Object.keys(ABBREVIATIONS), ...Object.keys(AMBIGUOUS)].join('|')})(?![a-z])\)?`,
);
/** Matches an offset such as `+08:00`, `-0500` or `utc+8`. The groups are the sign, the hours and the minutes. */
const OFFSET = /\(?(?:utc|gmt)? ?([+-])(\d\d?)(?::?(\d\d))?(?![\d:])\)?/;
const OFFSET_HOURS_MAX = 14;

/** The time zone of this host or browser. It calls `Intl` only when its name is requested, because the first use of `Intl` is slow. */
export const LOCAL_ZONE: Zone = {
  name: () => new Intl.DateTimeFormat().resolvedOptions().timeZone,
  offsetMs: (atMs) => -new Date(atMs).getTimezoneOffset() * MINUTE_MS,
};

function fixedZone(offsetMs: number): Zone {
  return { name: () => undefined, offsetMs: () => offsetMs };
}

/** @throws TimeError when there is no such zone. */
export function namedZone(name: string): Zone {
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat('en-US', { timeZone: name, timeZoneName: 'longOffset' });
  } catch {
    throw new TimeError({
      en: `There is no time zone ${name}; write one like Asia/Shanghai, or an offset like +08:00.`,
      zh: `没有时区 ${name}；请写 Asia/Shanghai 这样的名称，或 +08:00 这样的偏移。`,
    });
  }
  return {
    name: () => format.resolvedOptions().timeZone,
    offsetMs: (atMs) => {
      const [, sign, hours = '0', minutes = '0'] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(atMs)) ?? [];
      return offsetOf(sign, hours, minutes);
    },
  };
}

/** Consumes an IANA zone name. Call it before parsing the date, which may have slashes, too. */
export function takeZoneName(phrase: Phrase): Zone | undefined {
  if (phrase.take(/北京时间|中国标准时间/) !== undefined) return namedZone('Asia/Shanghai');
  const [name] = phrase.take(IANA_NAME) ?? [];
  return name === undefined ? undefined : namedZone(name);
}

/** Consumes a UTC offset. Call it after parsing the date and the time of day, whose hyphens and colons it would match. */
export function takeOffset(phrase: Phrase): Zone | undefined {
  const [sign, hours, minutes = '0'] = phrase.take(OFFSET) ?? [];
  if (hours === undefined) return undefined;
  if (Number(hours) > OFFSET_HOURS_MAX || Number(minutes) >= 60) {
    throw new TimeError({
      en: 'A time zone offset must be between -14:00 and +14:00.',
      zh: '时区偏移应在 -14:00 与 +14:00 之间。',
    });
  }
  // Go and JavaScript print the name of the zone after its offset.
  if (phrase.take(/\([a-z ]+\)/) === undefined) phrase.take(ABBREVIATION);
  return fixedZone(offsetOf(sign, hours, minutes));
}

/**
 * Consumes a zone abbreviation such as `CET`. If the text also names a zone, that zone decides what the abbreviation means.
 * @throws TimeError if several zones use the abbreviation.
 */
export function takeAbbreviation(phrase: Phrase, named: Zone | undefined, local: Zone): Zone | undefined {
  const [word] = phrase.take(ABBREVIATION) ?? [];
  if (word === undefined) return undefined;
  const localCandidates = AMBIGUOUS_LOCALLY[word];
  const ambiguousZones =
    localCandidates !== undefined && localCandidates[0] === (named ?? local).name() ? localCandidates : AMBIGUOUS[word];
  if (ambiguousZones === undefined) return fixedZone(ABBREVIATIONS[word]! * HOUR_MS);
  if (named !== undefined) return undefined;
  const upper = word.toUpperCase();
  throw new TimeError({
    en: `${upper} is ambiguous: it is used in ${ambiguousZones.join(', ')}. Replace the abbreviation with one of these time zones, or with an offset like +08:00.`,
    zh: `${upper} 有歧义：${ambiguousZones.join('、')} 都使用该缩写。请改写为其中之一，或 +08:00 这样的偏移。`,
  });
}

/**
 * Converts a wall-clock time in a zone to an instant. `wallMs` encodes the wall-clock time as if it were UTC.
 * @throws TimeError if a daylight saving change skips or repeats that time.
 */
export function instantOf(wallMs: number, zone: Zone): number {
  // Takes the offsets of a day earlier and a day later, which differ if the clocks change in between, and keeps those that fit this time.
  const offsets = [...new Set([-DAY_MS, DAY_MS].map((shiftMs) => zone.offsetMs(wallMs + shiftMs)))];
  const fitting = offsets.filter((offsetMs) => zone.offsetMs(wallMs - offsetMs) === offsetMs);
  if (fitting.length === 1) return wallMs - fitting[0]!;
  const [wall, name] = [formatWall(wallMs), zone.name()];
  const [before, after] = offsets.map(formatOffset);
  throw new TimeError(
    fitting.length === 0
      ? {
          en: `There is no ${wall} in ${name}: that time was skipped when the clocks went forward.`,
          zh: `${name} 没有 ${wall}：夏令时开始时跳过了该时间。`,
        }
      : {
          en: `${wall} is ambiguous: it occurs twice in ${name}. Add ${before} for the first occurrence, or ${after} for the second.`,
          zh: `${wall} 有歧义：该时间在 ${name} 出现两次。第一次请加 ${before}，第二次请加 ${after}。`,
        },
  );
}

/** Formats a local time as `2026-11-20 14:00:00`, with milliseconds if there are any. */
export function formatWall(wallMs: number): string {
  return new Date(wallMs)
    .toISOString()
    .replace('T', ' ')
    .replace(/(?:\.000)?Z$/, '');
}

/** Formats an offset from UTC as `+08:00`. */
export function formatOffset(offsetMs: number): string {
  return `${offsetMs < 0 ? '-' : '+'}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`;
}

function offsetOf(sign: string | undefined, hours: string, minutes: string): number {
  return (sign === '-' ? -1 : 1) * (Number(hours) * HOUR_MS + Number(minutes) * MINUTE_MS);
}
