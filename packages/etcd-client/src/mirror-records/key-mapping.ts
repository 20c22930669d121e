import { EtcdOpsError, keyBytes, keyText, prefixRange } from '@etcd-ops/core';
import { shellWord } from '@etcd-ops/texts';

/** Everything below it belongs to mirrors: their checkpoints, orders and lease records. It is never copied, nor compared. */
export const MIRRORS_PREFIX = '/etcd-ops/mirror/';
const RESERVED = Buffer.from(MIRRORS_PREFIX);

/** Maps the keys of a mirror from their prefix at the source to their prefix at the target, preserving their order. */
export class KeyMapping {
  /** Empty: every key. */
  readonly prefix: Buffer;
  readonly toPrefix: Buffer;

  /** @param prefix as `keyText` prints keys. */
  constructor(prefix: string, toPrefix: string) {
    this.prefix = keyBytes(prefix);
    this.toPrefix = keyBytes(toPrefix);
  }

  /** Returns undefined for a key that is not mirrored. */
  toTarget(key: Uint8Array): Buffer | undefined {
    if (!startsWith(key, this.prefix)) return undefined;
    const mapped = Buffer.concat([this.toPrefix, key.subarray(this.prefix.length)]);
    return isReserved(mapped) || mapped.length === 0 ? undefined : mapped;
  }

  /** Returns the source's key for one of the mirrored range. */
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

  /** Whether both write to common keys of a target. */
  overlaps(other: KeyMapping): boolean {
    return startsWith(this.toPrefix, other.toPrefix) || startsWith(other.toPrefix, this.toPrefix);
  }

  /** Whether the mirror would copy its own copies if the target were the source itself. */
  get overlapsItself(): boolean {
    return startsWith(this.prefix, this.toPrefix) || startsWith(this.toPrefix, this.prefix);
  }

  toString(): string {
    return `${keyText(this.prefix)} -> ${keyText(this.toPrefix)}`;
  }
}

/**
 * Refuses a prefix with a wildcard. Call it only if no key has that prefix, which shows that it was meant as a pattern.
 * @throws EtcdOpsError USAGE
 */
export function refusePattern(prefix: string, flag: string): void {
  const wildcard = prefix.search(/\.?\*|\?/);
  if (wildcard < 0) return;
  const plain = shellWord(prefix.slice(0, wildcard).replace(/^\^/, ''));
  throw new EtcdOpsError('USAGE', {
    message: `No key begins with "${prefix}": ${flag} takes the beginning of keys, and no pattern`,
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

/** etcd's `\0`: as a key the lowest one, as an end no end. */
const ZERO = Buffer.of(0);

/** The keys with a prefix, as a watch names them. */
export function watchedRange(prefix: Uint8Array): { key: Uint8Array; rangeEnd: Uint8Array } {
  return { key: prefix.length === 0 ? ZERO : prefix, rangeEnd: prefixRange(prefix).to ?? ZERO };
}
