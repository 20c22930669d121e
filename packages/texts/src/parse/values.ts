import { refuseControl } from './paths.ts';
import { ValueError } from '../usage-error.ts';

const DURATION_UNITS_MS: Record<string, number> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };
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

const DURATION_WORDS: readonly (readonly [RegExp, string])[] = [
  [/^(?:ms|msecs?|millis|milliseconds?|毫秒)$/, 'ms'],
  [/^(?:s|secs?|seconds?|秒)$/, 's'],
  [/^(?:m|mins?|minutes?|分钟?)$/, 'm'],
  [/^(?:h|hrs?|hours?|小时|时)$/, 'h'],
  [/^(?:d|days?|天|日)$/, 'd'],
];
const DURATION_PART = /(\d+(?:\.\d+)?)\s*([a-z]+|[毫分小]?[秒钟时天日]|分)/gu;

/** Parses `10s`, `1m30s`, `500ms`, `0`: Go's notation, as in etcd's own tools, also with blanks and whole words. Returns milliseconds. */
export function parseDuration(text: string): number {
  if (text === '0') return 0;
  // Keep an upper-case `M`, which could mean months.
  const plain = /\dM(?![a-z])/.test(text) ? text : text.toLowerCase();
  const parts = [...plain.matchAll(DURATION_PART)].map(([, count, word]) => ({
    count: Number(count),
    unitMs: DURATION_UNITS_MS[DURATION_WORDS.find(([pattern]) => pattern.test(word!))?.[1] ?? ''],
  }));
  const isWhole = plain.replaceAll(DURATION_PART, '').trim() === '' && parts.length > 0;
  if (!isWhole || parts.some(({ unitMs }) => unitMs === undefined)) {
    throw new ValueError({ en: 'A duration looks like 10s, 1m30s or 500ms.', zh: '时长写作 10s、1m30s 或 500ms。' });
  }
  return parts.reduce((sum, { count, unitMs }) => sum + count * unitMs!, 0);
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
  const digits = /^\d{1,3}(?:([,_ ])\d{3})(?:\1\d{3})*$/.test(text) ? text.replaceAll(/[,_ ]/g, '') : text;
  if (!/^\d+$/.test(digits)) throw new ValueError({ en: 'A whole number is needed.', zh: '需要一个非负整数。' });
  if (!Number.isSafeInteger(Number(digits))) {
    const most = Number.MAX_SAFE_INTEGER;
    throw new ValueError({ en: `The largest number possible is ${most}.`, zh: `最大可为 ${most}。` });
  }
  return Number(digits);
}

/** Accepts the notations of Go and YAML. */
export function parseBoolean(text: string): boolean {
  if (/^(true|t|yes|y|on|1)$/i.test(text)) return true;
  if (/^(false|f|no|n|off|0)$/i.test(text)) return false;
  throw new ValueError({ en: 'true or false is needed.', zh: '需要 true 或 false。' });
}

export function parseText(text: string): string {
  if (text === '') throw new ValueError({ en: 'It must not be empty.', zh: '不能为空。' });
  return text;
}

/** Like `parseText`, limited to one line. */
export function parseWord(text: string): string {
  refuseControl(text);
  return parseText(text);
}

/** Parses the name of a cluster. Removes the slash that a shell adds when it completes a folder name. */
export function parseClusterName(text: string): string {
  // macOS stores accents as separate characters: the same name must be the same repository.
  const name = parseWord(text.replace(/(?<=.)\/+$/, '').normalize('NFC'));
  const quote = /["“”„]|^['‘’`]|['‘’`]$/u.exec(name)?.[0];
  if (quote === undefined) return name;
  throw new ValueError({
    en: `The name of a cluster holds no quotation marks, and this one has ${quote}. Backups that have such a name are found by the name of their folder below the bucket.`,
    zh: `集群名称不能包含引号，而此处有 ${quote}。已有此类名称的备份，请用其在 bucket 下的目录名指定。`,
  });
}

/** Parses a comma-separated list. */
export function parseList(text: string): string[] {
  return text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
}
