import {
  changesOfMoments,
  keyAfter,
  keyText,
  prefixRange,
  type KeyRange,
  type Moment,
  type KeyValue,
} from '@etcd-ops/core';
import type { TreeItem, TreePage } from '../schemas/moments.ts';

const SLASH = '/';

/** A folder's key counts: `keys` at the shown revision, and how many keys were deleted, changed and added since then. */
export interface Counts {
  keys: number;
  gone: number;
  changed: number;
  added: number;
}

export const NO_COUNTS: Counts = { keys: 0, gone: 0, changed: 0, added: 0 };

export interface TreeOptions {
  prefix: Buffer;
  /** The ASCII character that separates folders. The default is a slash. */
  separator?: string | undefined;
  /** Last item of the previous page. */
  after: Buffer | undefined;
  limit: number;
  /** The later state to compare with, or undefined for no comparison. */
  now: Moment | undefined;
}

export interface Child extends Counts {
  /** A key, or the prefix of a folder including its slash. */
  start: Buffer;
  isFolder: boolean;
}

/**
 * Returns one page of the console's key tree: the folders and keys directly below `prefix`, with their key counts. `then` is the keyspace
 * at the point in time that is shown, and `now` is an optional later state to compare it with.
 */
export async function keyTree(
  then: Moment,
  { prefix, separator = SLASH, after, limit, now }: TreeOptions,
): Promise<TreePage> {
  const folderRange = prefixRange(prefix);
  const from = after === undefined ? folderRange.from : (endOfChild(after, separator) ?? folderRange.to);
  // No key can follow the previous page.
  if (from === undefined) return { items: [] };
  const children = new Map<string, Child>();
  /** The key or folder prefix at which the next page begins. */
  let pageEnd = folderRange.to;
  /** Finds or adds the child that contains a key. Returns undefined if the page would then have more than `max` children. */
  const findOrAddChild = (key: Buffer, max: number): Child | undefined => {
    const name = childStart(key, prefix.length, separator).start.toString('latin1');
    const known = children.get(name);
    if (known !== undefined || children.size === max) return known;
    const child = childOf(key, prefix.length, separator);
    children.set(name, child);
    return child;
  };
  // Count the keys of the shown state. The first child that does not fit ends the page.
  for await (const { key } of then.keys({ from, to: folderRange.to })) {
    const child = findOrAddChild(key, limit);
    if (child === undefined) {
      pageEnd = Buffer.from(childStart(key, prefix.length, separator).start);
      break;
    }
    child.keys++;
  }
  if (now !== undefined) {
    // Keys that exist only in the later state can add any number of folders and keys to this page. At most `limit` of those are added.
    const max = children.size + limit;
    for await (const [key, change] of countedChanges(then, now, { from, to: pageEnd })) {
      const child = findOrAddChild(key, max);
      if (child === undefined) {
        pageEnd = Buffer.from(childStart(key, prefix.length, separator).start);
        break;
      }
      child[change]++;
    }
  }
  // The changes may have moved `pageEnd` back, before children that were already counted.
  const sorted = [...children.values()]
    .filter(({ start }) => pageEnd === undefined || Buffer.compare(start, pageEnd) < 0)
    .toSorted((left, right) => Buffer.compare(left.start, right.start));
  const isLastPage = pageEnd === folderRange.to;
  const nextPageAfter = isLastPage ? undefined : sorted.at(-1);
  return {
    items: sorted.map((child) => itemOf(child, prefix.length)),
    ...(nextPageAfter === undefined ? {} : { next: nextPageAfter.start.toString('base64url') }),
  };
}

/** Yields each key that differs between the two states, with the name of the field in `Counts` that the key is counted in. */
export async function* countedChanges(
  then: Moment,
  now: Moment,
  range: KeyRange,
): AsyncGenerator<[Buffer, 'gone' | 'changed' | 'added'], void, undefined> {
  const isOneHistory = then.facts.timeline === now.facts.timeline;
  for await (const { key, change } of changesOfMoments(then, now, { range, isOneHistory })) {
    // A key that was deleted and restored has a new revision but the same value, so it is not counted as changed.
    if (isOneHistory && change === 'changed' && hasSameValue(await then.get(key), await now.get(key))) continue;
    yield [key, change === 'deleted' ? 'gone' : change === 'created' ? 'added' : 'changed'];
  }
}

export function hasSameValue(one: KeyValue | undefined, other: KeyValue | undefined): boolean {
  return one !== undefined && other !== undefined && Buffer.compare(one.value, other.value) === 0;
}

/** Returns the direct child of a prefix that contains the given key. The child is a folder, or the key itself. */
export function childOf(key: Buffer, prefixLength: number, separator = SLASH): Child {
  const { start, isFolder } = childStart(key, prefixLength, separator);
  return { start: Buffer.from(start), isFolder, ...NO_COUNTS };
}

/** Cuts a key after the first separator that follows the prefix. A leading separator does not count, so `/registry/` is one folder. */
function childStart(key: Buffer, prefixLength: number, separator: string): { start: Buffer; isFolder: boolean } {
  const end = key.indexOf(separator.charCodeAt(0), Math.max(prefixLength, 1));
  return end === -1 ? { start: key, isFolder: false } : { start: key.subarray(0, end + 1), isFolder: true };
}

/** Returns the end of the key range of the prefix's subfolder that contains the key. Undefined if the key is in no subfolder. */
export function endOfFolder(key: Buffer, prefixLength: number, separator = SLASH): Uint8Array | undefined {
  const { start, isFolder } = childStart(key, prefixLength, separator);
  return isFolder ? prefixRange(start).to : undefined;
}

/** Returns the first key after a folder or key; undefined when there can be none. */
export function endOfChild(start: Buffer, separator = SLASH): Uint8Array | undefined {
  return start.at(-1) === separator.charCodeAt(0) ? prefixRange(start).to : keyAfter(start);
}

export function itemOf({ start, isFolder, ...counts }: Child, prefixLength: number): TreeItem {
  const name = keyText(start.subarray(prefixLength));
  if (!isFolder) return { name, key: keyText(start), ...counts, select: { key: keyText(start) } };
  return { name, node: start.toString('base64url'), ...counts, select: { prefix: keyText(start) } };
}
