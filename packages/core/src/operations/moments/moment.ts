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

/** A key that exists at the moment. */
export interface MomentKey {
  key: Buffer;
  /** The revision of its value. */
  modRevision: Revision;
  /** Size of the stored KeyValue: key, value and some numbers; 0 when the source does not know it. */
  storedBytes: number;
}

/** Space that a key takes in a database, including a deleted key. */
export interface KeyRows {
  key: Buffer;
  /** Number and size of the rows of all revisions in the database. */
  rows: number;
  rowBytes: number;
  /** Size of the current value at the moment; 0 when the key does not exist. */
  storedBytes: number;
}

/** One revision of a key: a put with its value, or a deletion. */
export interface KeyVersion {
  revision: Revision;
  /** Position of the row in its revision: a transaction writes several rows. */
  sub: number;
  /** Undefined for a deletion. */
  put: KeyValue | undefined;
}

export interface MomentFacts {
  /** Where it was read from: a repository's cluster and timeline, or a file. */
  source: string;
  cluster?: string;
  timeline?: number;
  revision: Revision;
  /** Versions of keys below this revision may be missing; reads at any revision from here on are exact. At least 1. */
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
 * The keys and values of an etcd at one revision, as `etcdctl get --rev` shows them. The caller owns all returned bytes. Closing the moment
 * releases its files.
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
  /** The same source at another revision, from `compactRevision` to the newest one opened. Closing one closes all. */
  at(revision: Revision): Moment;
}

/** A moment of a database file, which can also report what takes up its space. */
export interface StoredMoment extends Moment {
  rows(range?: KeyRange): AsyncIterable<KeyRows>;
  /** Passes the space usage of each key to a function, without a promise for each key: three times as fast. */
  visitRows(range: KeyRange, visit: (rows: KeyRows) => void): Promise<void>;
  /** `own` replaces facts in the new view, so that requests which share a moment each have their warnings. */
  at(revision: Revision, own?: Partial<MomentFacts>): StoredMoment;
}

/** Returns the next possible key, so that a range from `key` to it holds only this one. */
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
