import { EtcdOpsError, keyBytes, keyText, prefixRange } from '@etcd-ops/core';
import { shellWord } from '@etcd-ops/texts';

/** The prefix of the keys in which mirrors keep their checkpoints, instructions and lease records. They are never copied or compared. */
export const MIRRORS_PREFIX = '/etcd-ops/mirror/';
const RESERVED = Buffer.from(MIRRORS_PREFIX);

/** Maps the keys of a mirror from their prefix at the source to their prefix at the target, preserving their order. */
export class KeyMapping {
  /** The prefix at the source. An empty prefix selects every key. */
  readonly prefix: Buffer;
  readonly toPrefix: Buffer;

  /** Both prefixes are given in the format in which `keyText` prints keys. */
  constructor(prefix: string, toPrefix: string) {
    this.prefix = keyBytes(prefix);
    this.toPrefix = keyBytes(toPrefix);
  }

  /** Returns undefined for a key that is not mirrored. */
  toTarget(key: Uint8Array): Buffer | undefined {
    if (!startsWith(key, this.prefix)) return undefined;
    const mapped = Buffer.concat([this.toPrefix, key.subarray(this.prefix.length)]);
    // etcd does not allow an empty key.
    return isReserved(mapped) || mapped.length === 0 ? undefined : mapped;
  }

  /** Returns the source key for a mirrored key of the target. */
  toSource(key: Uint8Array): Buffer {
    return Buffer.concat([this.prefix, key.subarray(this.toPrefix.length)]);
  }

  /** Whether a key of the target belongs to the mirrored range. */
  contains(key: Uint8Array): boolean {
    return startsWith(key, this.toPrefix) && !isReserved(key);
  }

  equals(other: KeyMapping): boolean {
    return this.prefix.equals(other.prefix) && this.toPrefix.equals(other.toPrefix);
  }

  /** Returns whether the two mappings write to any of the same keys at a target. */
  overlaps(other: KeyMapping): boolean {
    return startsWith(this.toPrefix, other.toPrefix) || startsWith(other.toPrefix, this.toPrefix);
  }

  /** Whether the two prefixes overlap. A mirror within one cluster would then copy the keys that it has just written. */
  get overlapsItself(): boolean {
    return startsWith(this.prefix, this.toPrefix) || startsWith(this.toPrefix, this.prefix);
  }

  toString(): string {
    return `${keyText(this.prefix)} -> ${keyText(this.toPrefix)}`;
  }
}

/**
 * Rejects a prefix that contains a wildcard character, because prefixes are matched literally. Call this function only if no key has the
 * prefix. In that case the user probably meant the prefix as a pattern.
 * @throws EtcdOpsError USAGE
 */
export function refusePattern(prefix: string, flag: string): void {
  // Matches `*`, `.*` or `?`. The suggested prefix is the text before that, without the `^` of a regular expression.
  const wildcard = prefix.search(/\.?\*|\?/);
  if (wildcard < 0) return;
  const plain = shellWord(prefix.slice(0, wildcard).replace(/^\^/, ''));
  throw new EtcdOpsError('USAGE', {
    message: `No key begins with "${prefix}": ${flag} takes a literal key prefix, not a pattern`,
    facts: { ofMirror: 'pattern', prefix, flag, plain },
    remedy: `Write ${flag} ${plain}.`,
  });
}

export function isReserved(key: Uint8Array): boolean {
  return startsWith(key, RESERVED);
}

export function startsWith(key: Uint8Array, prefix: Uint8Array): boolean {
  if (key.length < prefix.length) return false;
  for (let at = 0; at < prefix.length; at++) if (key[at] !== prefix[at]) return false;
  return true;
}

/** In etcd, `\0` as a key is the lowest key, and as a range end it means that the range has no end. */
const ZERO = Buffer.of(0);

/** Returns the key range that a watch needs for a prefix. */
export function watchedRange(prefix: Uint8Array): { key: Uint8Array; rangeEnd: Uint8Array } {
  return { key: prefix.length === 0 ? ZERO : prefix, rangeEnd: prefixRange(prefix).to ?? ZERO };
}
