import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import { ProtoWriter } from '../../formats/datadir/proto-writer.ts';
import { EntryReader, type LogEntry } from '../../formats/datadir/salvage-wal.ts';
import { uint64, type BucketEntry } from '../../formats/datadir/store-buckets.ts';
import { encodeKeyValue } from '../../formats/mvcc/encode-key-value.ts';
import { encodeLeaseRow, LEASE_BUCKET } from '../../formats/mvcc/leases.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { encodeRevisionKey } from '../../formats/rows/revision.ts';
import { addDoubts, type Doubts } from './doubts.ts';
import { decodeRaftRequest, type RaftRequest } from './raft-request.ts';
import { applyRequests, type AppliedRequests } from './replay-log.ts';
import type { RowSink } from './request-applier.ts';

/** The memory limit for one batch of raft requests. Batches should be large, because the whole database is read once for each batch. */
const BATCH_BYTES = 128 * 1024 * 1024;
/** The memory that a decoded request takes in addition to its data. */
const REQUEST_BYTES = 512;

export interface ReplayOptions {
  /** Requests to apply before the raft log entries. */
  before?: readonly RaftRequest[];
  /** The version of the etcd that wrote the log, as in `replayLog`. */
  etcdVersion?: string;
  signal?: AbortSignal | undefined;
}

/** Creates the database with which a new cluster begins. etcd adds the other buckets when it starts. */
export function createEmptyStore(path: string): void {
  using writer = BoltWriter.create(path);
  for (const name of [ROW_BUCKET, 'meta']) writer.replaceBucket(name, []);
  writer.commit({ sync: false });
}

/**
 * Applies raft log entries to a private copy of a database, including changes to keys, leases, compactions, alarms, users and roles.
 * Members are not changed, because every restore replaces them. The hash at the end of a snapshot file is removed.
 * @throws EtcdOpsError MVCC_DAMAGED, DISK_FAILED, CANCELLED.
 */
export async function replayInto(
  path: string,
  entries: readonly LogEntry[],
  { before = [], etcdVersion, signal }: ReplayOptions = {},
): Promise<Doubts> {
  const doubts: Doubts = {};
  const extraRequests = [...before];
  using reader = new EntryReader();
  for (const batch of inBatches(entries)) {
    const requests = batch.filter(({ isRequest }) => isRequest).map((entry) => decodeRaftRequest(reader.read(entry)));
    // The open reader of this file is not affected by this writer. The writer only appends pages until it commits, so the reader keeps
    // seeing the database as it was before this batch of requests.
    using writer = BoltWriter.open(path);
    using file = BoltFile.open(path);
    const edge = writer.rightEdge(ROW_BUCKET);
    // etcd stores a tombstone with only its key.
    const onRow: RowSink = (row, sub, isTombstone) =>
      edge.append(
        encodeRevisionKey(row.modRevision, sub, isTombstone),
        encodeKeyValue(isTombstone ? { ...row, modRevision: 0 } : row),
      );
    // `splice` empties the list, so only the first batch gets these requests.
    const applied = await applyRequests(file, [...extraRequests.splice(0), ...requests], {
      onRow,
      etcdVersion,
      signal,
    });
    edge.finish();
    await writeSmallBuckets(writer, applied, batch.at(-1));
    writer.commit({ sync: false });
    addDoubts(doubts, applied.applier.doubts);
  }
  return doubts;
}

/** Splits the entries into batches. It always yields at least one batch. */
function* inBatches(entries: readonly LogEntry[]): Generator<LogEntry[]> {
  let batch: LogEntry[] = [];
  let bytes = 0;
  for (const entry of entries) {
    if (bytes > BATCH_BYTES) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(entry);
    bytes += entry.bytes + REQUEST_BYTES;
  }
  yield batch;
}

/** Writes the buckets other than `key`. Source of the names and encodings: etcd server/storage/schema. */
async function writeSmallBuckets(
  writer: BoltWriter,
  { applier, auth, clusterVersion }: AppliedRequests,
  lastEntry: LogEntry | undefined,
): Promise<void> {
  const set = (bucket: string, key: string, value: Buffer): void =>
    updateBucket(writer, bucket, [{ key: Buffer.from(key), value }]);
  if (clusterVersion !== undefined) set('cluster', 'clusterVersion', Buffer.from(clusterVersion));
  // etcd stores the raft term since 3.5, and the storage version since 3.6.
  const minor = Number(clusterVersion?.split('.')[1] ?? 0);
  if (minor >= 6) set('meta', 'storageVersion', Buffer.from(clusterVersion!));
  if (lastEntry !== undefined) set('meta', 'consistent_index', uint64(lastEntry.index));
  if (lastEntry !== undefined && minor >= 5) set('meta', 'term', uint64(lastEntry.term));
  // etcd carries out a scheduled compaction when it starts.
  if (applier.compactRevision > 0) set('meta', 'scheduledCompactRev', encodeRevisionKey(applier.compactRevision));
  const leases = applier.leaseRecords.map(({ id, grantedTtlSeconds, source }) => {
    const { key, value } = encodeLeaseRow(id, grantedTtlSeconds);
    return { key, value: source === 'gone' ? undefined : value };
  });
  updateBucket(writer, LEASE_BUCKET, leases);
  // An alarm's key is etcdserverpb.AlarmMember {1: member id, 2: alarm}, in which etcd omits a member id of 0.
  const alarms = applier.alarms.active.map(({ memberId, alarm }) => {
    const member = memberId === 0n ? new ProtoWriter() : new ProtoWriter().varint(1, memberId);
    return { key: member.varint(2, alarm).finish(), value: Buffer.alloc(0) };
  });
  const replaced = { alarm: alarms, ...(applier.authChanges > 0 && (await auth.encode())) };
  for (const [name, entries] of Object.entries(replaced)) writer.replaceBucket(name, entries.toSorted(byKey));
}

/** Sets the keys in the order of the changes, and deletes those without a value. */
function updateBucket(
  writer: BoltWriter,
  name: string,
  changes: readonly { key: Buffer; value: Buffer | undefined }[],
): void {
  const entries = new Map<string, BucketEntry>();
  const cursor = writer.bucket(name)?.cursor();
  for (let found = cursor?.first(); found === true; found = cursor!.next()) {
    entries.set(cursor!.key.toString('hex'), { key: Buffer.from(cursor!.key), value: Buffer.from(cursor!.value) });
  }
  for (const { key, value } of changes) {
    if (value === undefined) entries.delete(key.toString('hex'));
    else entries.set(key.toString('hex'), { key, value });
  }
  writer.replaceBucket(name, [...entries.values()].sort(byKey));
}

function byKey(left: BucketEntry, right: BucketEntry): number {
  return Buffer.compare(left.key, right.key);
}
