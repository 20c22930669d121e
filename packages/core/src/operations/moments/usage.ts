import { compareBytes } from '../../base/compare-bytes.ts';
import type { KeyRange, KeyRows, Moment, StoredMoment } from './moment.ts';
import { sideBySide } from './side-by-side.ts';

/** Space used by the keys with one prefix. */
export interface PrefixUsage {
  /** The prefix, up to and including a slash. It is empty for keys without a slash. */
  prefix: Buffer;
  /** Number of existing keys, and the stored size of their values. */
  keys: number;
  liveBytes: number;
  /** The number of rows in the database, including old versions and tombstones. */
  revisions: number;
  bytes: number;
  /** The number and size of the keys that existed at the earlier point in time with which the report compares. */
  keysBefore: number;
  liveBytesBefore: number;
}

/** The space that a single key uses, with the same counters as `PrefixUsage`. */
export type UsageItem = Omit<PrefixUsage, 'prefix'> & { key: Buffer };

const SLASH = 0x2f;

/**
 * Sums the usage of keys by their prefix of `depth` path segments. Keys must be added in order, so that only a few sums are in memory at a
 * time: each prefix is returned as soon as its last key has been added.
 */
export class PrefixGroups {
  readonly #depth: number;
  /** The prefixes that can still get more keys, shortest first. Each is a prefix of the next one. */
  readonly #openGroups: { start: Buffer; sum: PrefixUsage }[] = [];

  constructor(depth: number) {
    this.#depth = depth;
  }

  /** Adds a key, and returns the prefixes that are now complete. */
  add(item: UsageItem): readonly PrefixUsage[] {
    const open = this.#openGroups;
    let closed: PrefixUsage[] | undefined;
    // A prefix that this key does not begin with can get no more keys.
    while (open.length > 0 && !beginsWith(item.key, open.at(-1)!.start)) (closed ??= []).push(open.pop()!.sum);
    const length = prefixLength(item.key, this.#depth);
    // Search all unfinished prefix groups, not only the newest group. In sorted order, the keys directly under a prefix are interleaved
    // with the keys under its sub-prefixes.
    let group = open.findLast((one) => one.start.length === length);
    if (group === undefined) {
      const start = item.key.subarray(0, length);
      group = { start, sum: emptyUsage(start) };
      open.push(group);
      open.sort((left, right) => left.start.length - right.start.length);
    }
    addUsage(group.sum, item);
    return closed ?? NO_PREFIXES;
  }

  /** Returns the remaining prefixes after the last key. */
  rest(): PrefixUsage[] {
    return this.#openGroups
      .splice(0)
      .toReversed()
      .map(({ sum }) => sum);
  }
}

const NO_PREFIXES: readonly PrefixUsage[] = [];

/** Returns the length of a key's prefix at this depth. A leading slash does not count, so `/registry/pods/` has the depth 2. */
function prefixLength(key: Buffer, depth: number): number {
  let end = 0;
  for (let at = 1, slashes = 0; at < key.length && slashes < depth; at++) {
    if (key[at] !== SLASH) continue;
    end = at + 1;
    slashes++;
  }
  return end;
}

function beginsWith(key: Buffer, start: Buffer): boolean {
  const { length } = start;
  return key.length >= length && compareBytes(key, 0, length, start, 0, length) === 0;
}

function emptyUsage(start: Buffer): PrefixUsage {
  const zeroCounters = { keys: 0, liveBytes: 0, revisions: 0, bytes: 0, keysBefore: 0, liveBytesBefore: 0 };
  return { prefix: Buffer.from(start), ...zeroCounters };
}

export function addUsage(sum: Omit<PrefixUsage, 'prefix'>, item: UsageItem): void {
  sum.keys += item.keys;
  sum.liveBytes += item.liveBytes;
  sum.revisions += item.revisions;
  sum.bytes += item.bytes;
  sum.keysBefore += item.keysBefore;
  sum.liveBytesBefore += item.liveBytesBefore;
}

/** Returns the space that a key uses, without a comparison to an earlier point in time. */
export function usageOf({ key, storedBytes, rows, rowBytes }: KeyRows): UsageItem {
  return {
    key,
    keys: storedBytes === 0 ? 0 : 1,
    liveBytes: storedBytes,
    revisions: rows,
    bytes: rowBytes,
    keysBefore: 0,
    liveBytesBefore: 0,
  };
}

/** Yields the space that each key uses at one point in time, and the space that it used at an earlier point of the same history. */
export async function* usageItems(
  moment: StoredMoment,
  before: Moment,
  range: KeyRange,
): AsyncGenerator<UsageItem, void, undefined> {
  // `left` is the key at the earlier point, and `right` has its rows now.
  for await (const { key, left, right } of sideBySide(before.keys(range), moment.rows(range))) {
    yield {
      key,
      keys: right === undefined || right.storedBytes === 0 ? 0 : 1,
      liveBytes: right?.storedBytes ?? 0,
      revisions: right?.rows ?? 0,
      bytes: right?.rowBytes ?? 0,
      keysBefore: left === undefined ? 0 : 1,
      liveBytesBefore: left?.storedBytes ?? 0,
    };
  }
}
