import { BoltFile } from '../bolt/bolt-file.ts';
import type { Bucket } from '../bolt/bucket.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { ProtoScanner } from './key-value.ts';
import { decodeRevisionKey, encodeRevisionKey, type Revision } from '../rows/revision.ts';
import { RevisionDigest } from '../rows/row-block.ts';

/** etcd's MVCC bucket. Each entry is a row: one put or tombstone, keyed by its revision. */
export const ROW_BUCKET = 'key';
const ALARM_NAMES = ['NONE', 'NOSPACE', 'CORRUPT'];

export interface StoredAlarm {
  memberId: bigint;
  alarm: string;
}

/** The current revision and the compaction revisions of an etcd database. */
export interface StoreRevisions {
  /** The main revision of the last entry in etcd's `key` bucket, or 0 if the bucket is empty. */
  lastRow: Revision;
  /** Revision of the last requested compaction; -1: never. */
  scheduledCompact: Revision;
  /** The revision of the last finished compaction, or -1. At startup, etcd resumes a compaction that was requested but not finished. */
  finishedCompact: Revision;
  /** The compact revision, or -1 if the database was never compacted. Rows at or below this revision may be missing. */
  compactRevision: Revision;
  /** The current revision, which is 1 for an empty database. It may be above `lastRow` if compaction removed the newest rows. */
  revision: Revision;
}

/** The metadata of an etcd database file, which is read from a handful of pages. */
export interface StoreInfo extends StoreRevisions {
  consistentIndex: bigint;
  /** The raft term. Only etcd 3.5 and newer store it. */
  term: bigint | undefined;
  /** The version of the storage format. Only etcd 3.6 and newer store it. */
  storageVersion: string | undefined;
  clusterVersion: string | undefined;
  /** The hash of the rows in the current revision. It is null if that revision is compacted, or has no rows in the file. */
  lastRevisionDigest: string | null;
  lastRevisionRows: number;
  authRevision: bigint;
  authEnabled: boolean;
  alarms: StoredAlarm[];
}

/** Like `readStoreInfo`, for a file that is not open. */
export function readStoreInfoAt(path: string): StoreInfo {
  using file = BoltFile.open(path);
  return readStoreInfo(file);
}

/** @throws EtcdOpsError MVCC_DAMAGED if the file is valid bbolt but not an etcd database, and BOLT_DAMAGED if it is damaged. */
export function readStoreInfo(file: BoltFile): StoreInfo {
  const { rows, meta } = storeBuckets(file);
  const revisions = readStoreRevisions(file);
  const digest = digestRows(rows, revisions.revision, revisions.compactRevision);
  const auth = file.bucket('auth');
  return {
    ...revisions,
    consistentIndex: readUint64(meta, 'consistent_index') ?? 0n,
    term: readUint64(meta, 'term'),
    storageVersion: meta.get('storageVersion')?.toString(),
    clusterVersion: file.bucket('cluster')?.get('clusterVersion')?.toString(),
    lastRevisionDigest: digest?.digest ?? null,
    lastRevisionRows: digest?.rows ?? 0,
    authRevision: (auth && readUint64(auth, 'authRevision')) ?? 0n,
    authEnabled: auth?.get('authEnabled')?.[0] === 1,
    alarms: readAlarms(file),
  };
}

/** Reads the current revision and the compaction revisions of a database. It throws like `readStoreInfo`. */
export function readStoreRevisions(file: BoltFile): StoreRevisions {
  const { rows, meta } = storeBuckets(file);
  const cursor = rows.cursor();
  const lastRow = cursor.last() ? decodeRevisionKey(cursor.key).main : 0;
  const scheduledCompact = readCompactRevision(meta, 'scheduledCompactRev');
  const finishedCompact = readCompactRevision(meta, 'finishedCompactRev');
  const compactRevision = Math.max(scheduledCompact, finishedCompact);
  return {
    lastRow,
    scheduledCompact,
    finishedCompact,
    compactRevision,
    revision: Math.max(lastRow, compactRevision, 1),
  };
}

/** Returns the digest of the rows in one revision. Returns null if there are none, or if a compaction may have removed some. */
export function digestOfRevision(file: BoltFile, revision: Revision): { digest: string; rows: number } | null {
  const { compactRevision } = readStoreRevisions(file);
  return digestRows(storeBuckets(file).rows, revision, compactRevision);
}

function storeBuckets(file: BoltFile): { rows: Bucket; meta: Bucket } {
  const rows = file.bucket(ROW_BUCKET);
  const meta = file.bucket('meta');
  if (rows !== undefined && meta !== undefined) return { rows, meta };
  throw new EtcdOpsError('MVCC_DAMAGED', {
    message: `${file.path} has no bucket ${rows === undefined ? ROW_BUCKET : 'meta'}: it is not an etcd database`,
    facts: { path: file.path },
  });
}

function digestRows(
  rows: Bucket,
  revision: Revision,
  compactRevision: Revision,
): { digest: string; rows: number } | null {
  if (revision <= compactRevision) return null;
  const digest = new RevisionDigest();
  const cursor = rows.cursor();
  for (let found = cursor.seek(encodeRevisionKey(revision)); found; found = cursor.next()) {
    if (decodeRevisionKey(cursor.key).main !== revision) break;
    digest.update(cursor.key, cursor.value);
  }
  return digest.rowCount === 0 ? null : { digest: digest.hex(), rows: digest.rowCount };
}

function readCompactRevision(meta: Bucket, name: string): Revision {
  const value = meta.get(name);
  return value === undefined ? -1 : decodeRevisionKey(value).main;
}

function readUint64(bucket: Bucket, name: string): bigint | undefined {
  const value = bucket.get(name);
  if (value === undefined) return undefined;
  if (value.length !== 8) {
    throw new EtcdOpsError('MVCC_DAMAGED', {
      message: `Bucket ${bucket.name}: ${name} has ${value.length} bytes instead of 8`,
    });
  }
  return value.readBigUInt64BE();
}

function readAlarms(file: BoltFile): StoredAlarm[] {
  const alarms: StoredAlarm[] = [];
  const cursor = file.bucket('alarm')?.cursor();
  if (cursor === undefined) return alarms;
  for (let found = cursor.first(); found; found = cursor.next()) alarms.push(decodeAlarm(cursor.key));
  return alarms;
}

/** The key of an alarm is etcdserverpb.AlarmMember {1: member id, 2: alarm}. Source: etcd server/etcdserver/api/v3alarm. */
function decodeAlarm(key: Buffer): StoredAlarm {
  const alarm: StoredAlarm = { memberId: 0n, alarm: 'NONE' };
  const scanner = new ProtoScanner(key);
  while (scanner.nextField()) {
    // A varint's tag is its field number, shifted left by 3 bits.
    if (scanner.tag === 1 << 3) alarm.memberId = scanner.takeBigInt();
    else if (scanner.tag === 2 << 3) {
      const type = scanner.takeNumber();
      alarm.alarm = ALARM_NAMES[type] ?? String(type);
    } else scanner.skip();
  }
  return alarm;
}
