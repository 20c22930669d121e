import { createHash, hash } from 'node:crypto';

/** The fields by which a mirror compares a key between source and target. */
export interface KeyDigest {
  /** The name of the key at the target. */
  key: Buffer;
  value: string;
  /** The id of the key's lease at the target, or 0n if the key has no lease. */
  lease: bigint;
}

/** The hash of a range of keys, which begins where the previous range ends. */
export interface RangeHash {
  /** The exclusive end of the range, or undefined for the last range. */
  end: Buffer | undefined;
  hash: string;
}

/** A key range whose contents differ between the two clusters, with the keys that `unequalRanges` found in it. */
export interface UnequalRange {
  /** The start of the range, or undefined if the range begins at the first key. */
  from: Buffer | undefined;
  end: Buffer | undefined;
  found: KeyDigest[];
}

const KEYS_PER_RANGE = 1_000;

export function digestOf(key: Buffer, value: Uint8Array, lease: bigint): KeyDigest {
  // The key is copied, because it may be a slice of a large etcd response, which would otherwise stay in memory.
  return { key: Buffer.from(key), value: hash('sha256', value, 'base64'), lease };
}

/** Divides a cluster's keys into ranges, and hashes each. The last range is open-ended, and is returned even if it has no keys. */
export async function hashRanges(
  digests: AsyncIterable<KeyDigest>,
  keysPerRange = KEYS_PER_RANGE,
): Promise<RangeHash[]> {
  const ranges: RangeHash[] = [];
  let currentDigests: KeyDigest[] = [];
  for await (const digest of digests) {
    if (currentDigests.length === keysPerRange) {
      ranges.push({ end: digest.key, hash: hashOf(currentDigests) });
      currentDigests = [];
    }
    currentDigests.push(digest);
  }
  return [...ranges, { end: undefined, hash: hashOf(currentDigests) }];
}

/**
 * Compares the keys of one cluster with the range hashes of the other cluster, and yields the ranges that differ. A range with many more
 * keys than expected is yielded in several parts. After each range or part, `onReached` receives its end key and its number of keys.
 */
export async function* unequalRanges(
  ranges: readonly RangeHash[],
  digests: AsyncIterable<KeyDigest>,
  onReached: (end: Buffer | undefined, keys: number) => void = () => {},
): AsyncGenerator<UnequalRange, void, undefined> {
  const foundMax = KEYS_PER_RANGE * 10;
  const remainingRanges = ranges.values();
  let { end, hash: expected } = remainingRanges.next().value!;
  let from: Buffer | undefined;
  let found: KeyDigest[] = [];
  // Once a part of a range has been yielded, the rest cannot be checked against the range's hash, and counts as different.
  let isSplit = false;
  // Ends the current range, and moves on to the next one. Returns the ended range if it differs.
  const finishRange = (): UnequalRange | undefined => {
    const unequal = isSplit || hashOf(found) !== expected ? { from, end, found } : undefined;
    onReached(end, found.length);
    const next = remainingRanges.next().value;
    from = end;
    found = [];
    isSplit = false;
    if (next !== undefined) ({ end, hash: expected } = next);
    return unequal;
  };
  const isPastRangeEnd = (key: Buffer): boolean => end !== undefined && key.compare(end) >= 0;
  for await (const digest of digests) {
    while (isPastRangeEnd(digest.key)) {
      const unequal = finishRange();
      if (unequal !== undefined) yield unequal;
    }
    if (found.length === foundMax) {
      onReached(digest.key, found.length);
      yield { from, end: digest.key, found };
      from = digest.key;
      found = [];
      isSplit = true;
    }
    found.push(digest);
  }
  // Finishes the current range, and all later ones, in which this cluster has no keys.
  for (let isLast = false; !isLast;) {
    isLast = end === undefined;
    const unequal = finishRange();
    if (unequal !== undefined) yield unequal;
  }
}

function hashOf(digests: readonly KeyDigest[]): string {
  const sum = createHash('sha256');
  for (const { key, value, lease } of digests) sum.update(`${key.length} ${value} ${lease} `).update(key);
  return sum.digest('base64');
}
