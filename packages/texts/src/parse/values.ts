import { refuseControl } from './paths.ts';
import { ValueError } from '../usage-error.ts';
import { plainWords } from './times/plain-words.ts';
import { parseSpan, refuseCapitalM } from './times/spans.ts';
import { DAY_MS } from './times/zones.ts';

const BYTE_UNITS: Record<string, number> = {
  '': 1,
  k: 1e3,
  m: 1e6,
  g: 1e9,
  ki: 1024,
  mi: 1024 ** 2,
  gi: 1024 ** 3,
  t: 1e12,
  ti: 1024 ** 4,
};

/**
 * Parses a duration such as `10s`, `1m30s`, `0` or `2 weeks` into milliseconds. It accepts Go's notation, like etcd's own tools, and every
 * spelling that relative times accept. A month has 30 days and a year 365, because a duration has no start date.
 */
export function parseDuration(text: string): number {
  if (text === '0') return 0;
  refuseCapitalM(text);
  // Take a fast path for simple durations, because the defaults of flags are parsed at every start.
  const plain = /^\d+[a-z]+$/.test(text) ? text : plainDuration(text);
  // `parseSpan` would accept a negative ISO duration such as `-PT1H`.
  const span = plain.startsWith('-') ? undefined : parseSpan(plain);
  if (span === undefined) {
    throw new ValueError({
      en: 'A duration looks like 10s, 1m30s, 12h, 7d, 2w or 1mo.',
      zh: '时长写作 10s、1m30s、12h、7d、2w 或 1mo。',
    });
  }
  return span.ms + (Math.floor(span.months / 12) * 365 + (span.months % 12) * 30) * DAY_MS;
}

/**
 * Normalises a duration. Only durations accept 日 and 时 as units, because in a point in time these characters mean the day of the month and
 * the hour.
 */
function plainDuration(text: string): string {
  return plainWords(text)
    .replaceAll(/(?<=\d ?)日/g, '天')
    .replaceAll(/(?<=\d ?)时/g, '小时');
}

/** Parses `10485760`, `10MB`, `10 Mi`. Returns bytes. */
export function parseBytes(text: string): number {
  const match = /^(\d+(?:\.\d+)?|\d{1,3}(?:,\d{3})+)\s*([kmgt]i?)?(?:b|bytes?)?$/i.exec(text);
  const unit = BYTE_UNITS[(match?.[2] ?? '').toLowerCase()];
  if (match === null || unit === undefined) {
    throw new ValueError({ en: 'A size looks like 10485760, 10MB or 10Mi.', zh: '大小写作 10485760、10MB 或 10Mi。' });
  }
  return Math.round(Number(match[1]!.replaceAll(',', '')) * unit);
}

/** Parses `184467`, or `184,467` as in our tables. */
export function parseCount(text: string): number {
  // Thousands separators are removed if they are all the same, and each is followed by three digits.
  const digits = /^\d{1,3}(?:([,_ ])\d{3})(?:\1\d{3})*$/.test(text) ? text.replaceAll(/[,_ ]/g, '') : text;
  if (!/^\d+$/.test(digits)) throw new ValueError({ en: 'A whole number is needed.', zh: '需要一个非负整数。' });
  if (!Number.isSafeInteger(Number(digits))) {
    const most = Number.MAX_SAFE_INTEGER;
    throw new ValueError({ en: `The largest number possible is ${most}.`, zh: `最大可为 ${most}。` });
  }
  return Number(digits);
}

/** Parses a boolean in the notation of Go or YAML. */
export function parseBoolean(text: string): boolean {
  if (/^(true|t|yes|y|on|1)$/i.test(text)) return true;
  if (/^(false|f|no|n|off|0)$/i.test(text)) return false;
  throw new ValueError({ en: 'The value must be true or false.', zh: '需要 true 或 false。' });
}

export function parseText(text: string): string {
  if (text === '') throw new ValueError({ en: 'The value must not be empty.', zh: '不能为空。' });
  return text;
}

/** Like `parseText`, limited to one line. */
export function parseWord(text: string): string {
  refuseControl(text);
  return parseText(text);
}

/** Parses the name of a cluster. Removes the slash that a shell adds when it completes a folder name. */
export function parseClusterName(text: string): string {
  // Normalise Unicode, because macOS stores accents as separate characters, and the same name must mean the same repository.
  const name = parseWord(text.replace(/(?<=^\/|[^/])\/+$/, '').normalize('NFC'));
  const quote = /["“”„]|^['‘’`]|['‘’`]$/u.exec(name)?.[0];
  if (quote === undefined) return name;
  throw new ValueError({
    en: `A cluster name must not contain quotation marks, but this name contains ${quote}. If backups already exist under a name with quotation marks, give the name of their folder in the bucket instead.`,
    zh: `集群名称不能包含引号，而此处有 ${quote}。已有此类名称的备份，请用其在 bucket 下的目录名指定。`,
  });
}

/** Parses a comma-separated list. Chinese commas are separators too, unless they may be part of a Chinese name. */
export function parseList(text: string): string[] {
  const isAsciiExceptCommas = /^[ -~\s，、]*$/.test(text);
  return text
    .split(isAsciiExceptCommas ? /[,，、]/ : ',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
}
