import type { ObjectInfo } from './object-store.ts';
import { rootElement } from './wrong-answer.ts';

/** How object names are encoded in a listing response: with URL encoding (which is requested from OSS), or with XML entities. */
export type ListedNames = 'url' | 'xml';

export interface ListPage {
  objects: ObjectInfo[];
  /** Token for the next page. */
  next?: string | undefined;
}

const ENTITIES: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', apos: "'" };

/** Matches an XML entity. It also matches a stray ampersand, in which case no group is set. */
const ENTITY = /&(?:#(\d{1,7});|#x([0-9A-Fa-f]{1,6});|(\w{2,4});)?/g;

/**
 * Parses a page of a list (S3's ListObjectsV2 and its OSS counterpart) directly from its XML. General parsers take several times as long,
 * and repositories are listed often.
 * @throws Error when it is not a list as these services write it.
 */
export function parseListPage(body: Buffer, names: ListedNames): ListPage {
  if (rootElement(body) !== 'ListBucketResult') throw new Error('this is not a list of objects');
  // URL-encoded names are pure ASCII, so the cheaper decoding is enough.
  const text = body.toString(names === 'url' ? 'latin1' : 'utf8');
  const objects: ObjectInfo[] = [];
  let start = text.indexOf('<Contents>');
  // `pageElements` is the XML around the objects: what precedes the first, and what follows the last.
  const head = start < 0 ? text : text.slice(0, start);
  let pageElements = head;
  while (start >= 0) {
    const end = text.indexOf('</Contents>', start);
    if (end < 0) throw new Error('an entry in the list of objects has no closing tag');
    objects.push(parseObject(text.slice(start, end), names));
    start = text.indexOf('<Contents>', end);
    if (start < 0) pageElements = head + text.slice(end);
  }
  // The XML elements that describe the whole page, such as `IsTruncated`, may come before or after the objects.
  if (element(pageElements, 'IsTruncated') !== 'true') return { objects };
  const next = element(pageElements, 'NextContinuationToken');
  if (next === undefined || next === '') throw new Error('a truncated list has no continuation token');
  return { objects, next: names === 'xml' ? decodeEntities(next) : next };
}

function parseObject(text: string, names: ListedNames): ObjectInfo {
  const [name, size, modified] = [element(text, 'Key'), element(text, 'Size'), element(text, 'LastModified')];
  const bytes = Number(size);
  const modifiedAtMs = Date.parse(modified ?? '');
  if (name === undefined || size === undefined || !Number.isSafeInteger(bytes) || Number.isNaN(modifiedAtMs)) {
    throw new Error('an object in the list has no name, size or time');
  }
  const key = names === 'url' ? decodeUrlName(name) : decodeEntities(name);
  return { key, bytes, modifiedAtMs: wholeSeconds(modifiedAtMs) };
}

/** Rounds a time to whole seconds, so that a listing gives the same time as an object's Last-Modified header. */
export function wholeSeconds(timeMs: number): number {
  return Math.floor(timeMs / 1000) * 1000;
}

/** Returns the text of the first element with this name. */
export function element(text: string, name: string): string | undefined {
  const begin = text.indexOf(`<${name}>`);
  if (begin < 0) return undefined;
  const from = begin + name.length + 2;
  const end = text.indexOf(`</${name}>`, from);
  return end < 0 ? undefined : text.slice(from, end);
}

/** Decodes a name that was encoded with `encoding-type=url`. */
export function decodeUrlName(name: string): string {
  return /[%+]/.test(name) ? decodeURIComponent(name.replaceAll('+', '%20')) : name;
}

/** Decodes XML entities. An unknown entity or a stray ampersand gives NaN below, and throws. */
export function decodeEntities(text: string): string {
  if (!text.includes('&')) return text;
  return text.replaceAll(ENTITY, (_, decimal?: string, hex?: string, word?: string) => {
    const known = word === undefined ? undefined : ENTITIES[word];
    if (known !== undefined) return known;
    const code = decimal === undefined ? Number.parseInt(hex ?? '', 16) : Number(decimal);
    if (Number.isNaN(code) || code > 0x10_ff_ff) throw new Error(`the list is not valid XML: ${text}`);
    return String.fromCodePoint(code);
  });
}
