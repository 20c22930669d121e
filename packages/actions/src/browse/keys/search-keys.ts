import { keyAfter, keyBytes, keyText, monotonicMs, type KeyValue, type Moment } from '@etcd-ops/core';
import { withoutCompression } from '@etcd-ops/kubernetes/objects';
import type { SearchPage, SearchQuery, ValueSearchQuery } from '../schemas/moments.ts';
import { isSecretKey, isSecretValue } from './secret-keys.ts';
import { decodeValue } from './show-value.ts';

/** The time limit for one page of search results. When it expires, the matches found so far are returned. */
const PAGE_MS_MAX = 500;

/** Number of characters to show on each side of a match in a value. */
const CONTEXT_CHARS = 40;
/** Matches the escapes with which the console shows unprintable characters: `\xff`, `\n`, `\t`, `⟨U+202E⟩`. */
const ESCAPE = /(\\x[0-9a-f]{2}|\\[nt]|⟨U\+[0-9a-f]{4,5}⟩)/i;

/** Finds keys that contain a text, ignoring case. Invisible characters and bytes may be typed as the console shows them. */
export async function searchKeys(moment: Pick<Moment, 'keys'>, query: SearchQuery): Promise<SearchPage> {
  const wanted = query.text.toLowerCase();
  const bytes = ESCAPE.test(query.text) ? unescaped(query.text) : undefined;
  return await searchIn(
    (from) => moment.keys({ from }),
    query,
    ({ key }) => key.toString().toLowerCase().includes(wanted) || (bytes !== undefined && key.includes(bytes)),
  );
}

function unescaped(text: string): Buffer {
  const parts = text.split(ESCAPE).map((part, index) => {
    // `ESCAPE` has a capture group, so `split` puts the plain text at even indexes and the escapes at odd ones.
    if (index % 2 === 0) return Buffer.from(part);
    if (part.startsWith('⟨')) return Buffer.from(String.fromCodePoint(parseInt(part.slice(3), 16)));
    const isNewlineOrTab = part.length === 2;
    return isNewlineOrTab ? Buffer.from(/n/i.test(part) ? '\n' : '\t') : Buffer.from(part.slice(2), 'hex');
  });
  return Buffer.concat(parts);
}

/** Finds keys whose value contains a text, ignoring case. Protobuf stores strings unencoded, so they are found too. */
export async function searchValues(moment: Pick<Moment, 'range'>, query: ValueSearchQuery): Promise<SearchPage> {
  // A regular expression is used because `toLowerCase` can change a text's length, which would shift the excerpt's offsets.
  // The replacement escapes the special characters of the search text.
  const wanted = new RegExp(query.text.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`), 'i');
  const excerpts: NonNullable<SearchPage['excerpts']> = [];
  // Tests one value, and also adds the excerpt of a match to `excerpts`.
  const matches = (pair: KeyValue): boolean => {
    if (!query.secrets && isSecretKey(pair.key)) return false;
    const text = withoutCompression(pair.value).toString();
    const found = wanted.exec(text);
    if (found === null) return false;
    // Secrets get no excerpt. The value is checked as well as the key, because a copy of a Secret may be stored under any key.
    if (isSecretKey(pair.key) || decodeValue(pair.value).kind === 'Secret') return query.secrets;
    // Any object may name the kind Secret, for example as its owner. Such a value is found by all users, but also gets no excerpt.
    if (isSecretValue(pair.value)) return true;
    const [start, end] = [found.index, found.index + found[0].length];
    excerpts.push({
      key: keyText(pair.key),
      before:
        `${start > CONTEXT_CHARS ? '…' : ''}${text.slice(Math.max(0, start - CONTEXT_CHARS), start)}`.toWellFormed(),
      match: found[0],
      after: `${text.slice(end, end + CONTEXT_CHARS)}${text.length > end + CONTEXT_CHARS ? '…' : ''}`.toWellFormed(),
    });
    return true;
  };
  const modRevisions: number[] = [];
  const collect = (pair: KeyValue): boolean => matches(pair) && modRevisions.push(pair.modRevision) > 0;
  return { ...(await searchIn((from) => moment.range({ from }), query, collect)), modRevisions, excerpts };
}

/** Scans the keys after `after` until the page is full or its time is up. `next` is the last key scanned, whether or not it matched. */
async function searchIn<Found extends { key: Uint8Array }>(
  read: (from: Uint8Array | undefined) => AsyncIterable<Found>,
  { after, limit }: SearchQuery,
  matches: (found: Found) => boolean,
): Promise<SearchPage> {
  const endsMs = monotonicMs() + PAGE_MS_MAX;
  const keys: string[] = [];
  for await (const found of read(after === undefined ? undefined : keyAfter(keyBytes(after)))) {
    if (matches(found)) keys.push(keyText(Buffer.from(found.key)));
    if (keys.length === limit || monotonicMs() > endsMs) return { keys, next: keyText(Buffer.from(found.key)) };
  }
  return { keys };
}
