import { firstIndex } from '../../base/first-index.ts';

/** The keys in [from, to), as latin1 strings, which sort like their bytes. If `to` is undefined, the range has no upper end. */
export interface KeySpan {
  from: string;
  to: string | undefined;
}

/**
 * Converts the key range of an etcd request to a `KeySpan`. An empty range end means a single key. A range end of one zero byte means that
 * there is no upper limit. Source: etcd etcdserver/txn, mkGteRange.
 */
export function spanOf(key: string, rangeEnd: string): KeySpan {
  if (rangeEnd === '') return { from: key, to: `${key}\0` };
  return { from: key, to: rangeEnd === '\0' ? undefined : rangeEnd };
}

/** Sorts and merges spans that touch or overlap; drops empty ones. */
export function mergeSpans(spans: readonly KeySpan[]): KeySpan[] {
  const merged: KeySpan[] = [];
  const nonEmpty = spans.filter(({ from, to }) => to === undefined || from < to);
  for (const span of nonEmpty.toSorted((left, right) =>
    left.from < right.from ? -1 : left.from > right.from ? 1 : 0,
  )) {
    const last = merged.at(-1);
    // Start a new span after a gap, or else extend the last one.
    if (last === undefined || (last.to !== undefined && last.to < span.from)) merged.push({ ...span });
    else if (last.to !== undefined && (span.to === undefined || span.to > last.to)) last.to = span.to;
  }
  return merged;
}

/** Whether one of the merged spans covers all of `span`. */
export function covers(merged: readonly KeySpan[], span: KeySpan): boolean {
  const found = merged[lastAtOrBelow(merged, span.from)];
  if (found === undefined) return false;
  return found.to === undefined || (span.to !== undefined && span.to <= found.to);
}

/** Returns the index of the last span that begins at or below `key`, or -1 if there is none. */
export function lastAtOrBelow(merged: readonly KeySpan[], key: string): number {
  return firstIndex(merged.length, (index) => merged[index]!.from > key) - 1;
}
