import { latin1 } from '../../base/key-text.ts';
import { memberIdHex, memberJson, type Membership } from './membership.ts';
import { RESTORED_TERM } from './raft-files.ts';

/** The etcd minor versions for which a data directory can be written. Versions after 3.8 are assumed to read the format of 3.8. */
export const ETCD_TARGETS = ['3.4', '3.5', '3.6', '3.7', '3.8'] as const;

/** The etcd minor version that will start from the restored data directory. */
export type EtcdTarget = (typeof ETCD_TARGETS)[number];

export interface BucketEntry {
  key: Uint8Array;
  value: Uint8Array;
}

/** Read access to the database whose buckets are rewritten, as BoltFile provides it. */
export interface BucketSource {
  bucketEntries(bucket: string): BucketEntry[];
}

/** Write access for the new buckets; implemented by BoltWriter. */
export interface BucketSink {
  /** Entries in ascending order of their keys. */
  replaceBucket(name: string, entries: readonly BucketEntry[]): void;
}

export interface StoreBucketsOptions {
  membership: Membership;
  target: EtcdTarget;
  /** All entries of the bbolt bucket `lease`, in ascending key order. */
  leases: readonly BucketEntry[];
}

/** The keys of the bucket `meta` that a restore sets. All other keys, such as the compact revisions, are kept. */
const REWRITTEN_META_KEYS = ['consistent_index', 'term', 'confState'];

/**
 * Gives a database the membership of a new cluster (etcd server/storage/schema). It rewrites the buckets `meta`, `members`,
 * `members_removed`, `cluster` and `lease`. It keeps `auth*`. It empties `alarm`, because etcd would enforce the alarms of members that no
 * longer exist. If the database is still too large, etcd raises NOSPACE again.
 */
export function rewriteStoreBuckets(source: BucketSource, sink: BucketSink, options: StoreBucketsOptions): void {
  const { membership, target } = options;
  sink.replaceBucket('meta', metaEntries(source.bucketEntries('meta'), membership, target));
  sink.replaceBucket(
    'members',
    sorted(membership.members.map((member) => entry(memberIdHex(member.id), Buffer.from(memberJson(member))))),
  );
  sink.replaceBucket('members_removed', []);
  sink.replaceBucket('cluster', clusterEntries(source.bucketEntries('cluster'), target));
  sink.replaceBucket('lease', options.leases);
  sink.replaceBucket('alarm', []);
}

/** Returns the minor version to restore for, given the etcd version that wrote the database. It is at most the latest known one. */
export function targetOfVersion(etcdVersion: string): EtcdTarget | undefined {
  const match = /^v?(\d+)\.(\d+)(?:\.|-|$)/.exec(etcdVersion);
  // Any major version after 3 counts as newer than all known minor versions.
  if (match === null || Number(match[1]) < 3) return undefined;
  const minor = Number(match[1]) > 3 ? Number.MAX_SAFE_INTEGER : Number(match[2]);
  return ETCD_TARGETS.findLast((target) => minorOf(target) <= minor);
}

function metaEntries(before: readonly BucketEntry[], membership: Membership, target: EtcdTarget): BucketEntry[] {
  // Drop `storageVersion` when restoring for etcd before 3.6. Those versions do not know the key, and would treat the file as prepared by a
  // newer etcd.
  const dropped = minorOf(target) >= 6 ? REWRITTEN_META_KEYS : [...REWRITTEN_META_KEYS, 'storageVersion'];
  const kept = before
    .filter(({ key }) => !dropped.includes(latin1(key)))
    // Lower `storageVersion` to the etcd version that will use the file. etcd 3.6 refuses to start from a file written by 3.7, although the
    // two formats differ only in this value.
    .map((row) => (latin1(row.key) === 'storageVersion' ? loweredToTarget(target, row) : row));
  // The restored log has one entry for each member, and the database counts as having applied them all.
  const entries = [...kept, entry('consistent_index', uint64(membership.members.length))];
  // etcd 3.4 does not store the term and the voters in the database.
  if (target !== '3.4') {
    const voters = membership.members.map(({ id }) => id.toString()).join(',');
    entries.push(entry('term', uint64(RESTORED_TERM)));
    entries.push(entry('confState', Buffer.from(`{"voters":[${voters}],"auto_leave":false}`)));
  }
  return sorted(entries);
}

/**
 * Returns the entries of the bucket `cluster`, with the cluster version lowered to the etcd version that will use the restored data. If the
 * cluster version were higher than its own, etcd would see a downgrade and refuse to start.
 */
function clusterEntries(before: readonly BucketEntry[], target: EtcdTarget): BucketEntry[] {
  return before.map((row) => (latin1(row.key) === 'clusterVersion' ? loweredToTarget(target, row) : row));
}

/** Lowers a stored version, such as `3.7.0`, to the target, unless the target is the latest version that etcd-ops knows. */
function loweredToTarget(target: EtcdTarget, { key, value }: BucketEntry): BucketEntry {
  const [major = 0, minor = 0] = Buffer.from(value).toString('latin1').split('.').map(Number);
  const isAboveTarget = target !== ETCD_TARGETS.at(-1) && major === 3 && minor > minorOf(target);
  return { key, value: isAboveTarget ? Buffer.from(`${target}.0`) : value };
}

function minorOf(target: EtcdTarget): number {
  return Number(target.slice('3.'.length));
}

function entry(key: string, value: Buffer): BucketEntry {
  return { key: Buffer.from(key, 'latin1'), value };
}

function sorted(entries: BucketEntry[]): BucketEntry[] {
  return entries.sort((left, right) => Buffer.compare(left.key, right.key));
}

export function uint64(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64BE(BigInt(value));
  return bytes;
}
