import { parseRequestText } from '@etcd-ops/bus';

export type Fields = Record<string, unknown>;

/** Maximum length of a request to parse. Hand-typed requests are shorter, and handling a refused request must stay cheap. */
const TEXT_LENGTH_MAX = 8_192;
/**
 * Matches one `name=value` or `name: value`, and its separator. It captures the name, and the double-quoted, single-quoted or bare value.
 */
const PAIR =
  /["']?([\w-]+)["']?\s*[:=]\s*(?:"([^"\\]*)"|'([^'\\]*)'|([^\s,"'{}[\]=\\][^,"'{}[\]=\\]*))(?:,\s*|\s+|$)/gy;

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * Parses the fields of a refused request leniently. Besides JSON, it accepts `prod`, `cluster=prod` and `{cluster:prod}`. The last form
 * results when a shell strips the double quotes. Returns undefined unless the whole text can be parsed.
 */
export function readLooseFields(text: string): Fields | undefined {
  if (text.length > TEXT_LENGTH_MAX) return undefined;
  // The second attempt replaces typographic quotes.
  const json = parseRequestText(text) ?? parseRequestText(text.replaceAll(/[“”]/g, '"'));
  if (isFields(json)) return json;
  // Strip the braces, and any single quotes around them that a shell has left.
  const content = (typeof json === 'string' ? json : text)
    .trim()
    .replaceAll(/^'?\{|\}'?$/g, '')
    .trim();
  if (/^[\w.-]+$/.test(content)) return { cluster: content };
  const pairs = [...content.matchAll(PAIR)];
  const fields = new Map(pairs.map(([, name, double, single, bare]) => [name!, double ?? single ?? bare!.trim()]));
  // The pairs must cover the whole text, and no name may be repeated.
  const isWhole = pairs.map(([pair]) => pair).join('') === content && fields.size === pairs.length;
  return isWhole ? Object.fromEntries(fields) : undefined;
}
