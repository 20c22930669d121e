import type { KeyValue } from '../../formats/mvcc/key-value.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import type { Warning } from '../../base/warnings.ts';

/** Keys from `from` (inclusive) to `to` (exclusive), bytewise. Default: from the first key to the last. */
export interface KeyRange {
  from?: Uint8Array | undefined;
  to?: Uint8Array | undefined;
  /** In descending order. */
  descending?: boolean | undefined;
}

/** A key that exists at the point in time. */
export interface MomentKey {
  key: Buffer;
  /** The revision of its value. */
  modRevision: Revision;
  /** The size of the stored KeyValue, including its key and metadata. It is 0 if the source does not provide the size. */
  storedBytes: number;
}

/** The space that all versions of one key take in a database. Deleted keys also take space. */
export interface KeyRows {
  key: Buffer;
  /** The number of the key's rows in the database, and their total size. */
  rows: number;
  rowBytes: number;
  /** The size of the key's value at the point in time, or 0 if the key does not exist then. */
  storedBytes: number;
}

/** One revision of a key: a put with its value, or a deletion. */
export interface KeyVersion {
  revision: Revision;
  /** The sub-revision. A transaction can make several changes in one revision. */
  sub: number;
  /** Undefined for a deletion. */
  put: KeyValue | undefined;
}

export interface MomentFacts {
  /** Describes where the state was read from: either a cluster's backups, with the timeline, or a file. */
  source: string;
  cluster?: string;
  timeline?: number;
  revision: Revision;
  /**
   * The compact revision, which is at least 1. Reads at this or any later revision are exact, but older versions of keys may be missing.
   */
  compactRevision: Revision;
  /** Size of the database file. */
  databaseBytes?: number;
  /** Time by which the revision had been reached, in milliseconds since the epoch; absent when unknown. */
  observedMs?: number;
  /** Leases that keys refer to and whose TTL is in no backup. */
  leasesUnknown: readonly bigint[];
  warnings: readonly Warning[];
}

/**
 * A read-only view of etcd's keys and values at one point in time, as `etcdctl get --rev` shows them. The caller owns all returned bytes.
 * Disposing of the view closes its files.
 */
export interface Moment extends AsyncDisposable {
  readonly facts: MomentFacts;
  get(key: Uint8Array): Promise<KeyValue | undefined>;
  /** Existing keys in bytewise order; reads no values. */
  keys(range?: KeyRange): AsyncIterable<MomentKey>;
  /** Yields the existing keys with their values, in bytewise order. */
  range(range?: KeyRange): AsyncIterable<KeyValue>;
  /** Versions of a key up to the revision, newest first, as far back as the source has them. Also works for a deleted key. */
  versions(key: Uint8Array): AsyncIterable<KeyVersion>;
  /** TTL that a lease was granted with; undefined when the source does not know it. */
  leaseTtlSeconds(lease: bigint): number | undefined;
  /**
   * Returns a view of the same data at another revision. The revision must lie between `compactRevision` and the newest revision in the
   * opened data. Closing any of these views closes all of them.
   */
  at(revision: Revision): Moment;
}

/** A `Moment` that is backed by a database file, and can therefore also report how much space each key uses. */
export interface StoredMoment extends Moment {
  rows(range?: KeyRange): AsyncIterable<KeyRows>;
  /**
   * Calls `visit` with the space usage of each key. It creates no promise per key, which makes it three times as fast as an async iterator.
   */
  visitRows(range: KeyRange, visit: (rows: KeyRows) => void): Promise<void>;
  /**
   * Returns a view at another revision. In the new view, `own` overrides fields of `facts`. Several requests can therefore share one open
   * database, but have different warnings.
   */
  at(revision: Revision, own?: Partial<MomentFacts>): StoredMoment;
}

/** Returns the next possible key after `key`, so that the range between the two contains only `key`. */
export function keyAfter(key: Uint8Array): Buffer<ArrayBuffer> {
  return Buffer.concat([key, Buffer.alloc(1)]);
}

/** Range of all keys with this prefix; an empty prefix means every key. */
export function prefixRange(prefix: Uint8Array): KeyRange {
  // Increments the last byte that can be incremented and drops the rest. Source: etcd client/v3/op.go, getPrefix.
  for (let end = prefix.length; end > 0; end--) {
    if (prefix[end - 1] === 0xff) continue;
    const to = Buffer.from(prefix.subarray(0, end));
    to[end - 1]!++;
    return { from: Buffer.from(prefix), to };
  }
  return { from: Buffer.from(prefix) };
}
