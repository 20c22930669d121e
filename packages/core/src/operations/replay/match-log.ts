import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { EntryReader, type LogEntry } from '../../formats/datadir/salvage-wal.ts';
import { scanKeyValue } from '../../formats/mvcc/key-value.ts';
import { readStoreInfo, ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { decodeRevisionKey, encodeRevisionKey, type Revision } from '../../formats/rows/revision.ts';
import { AuthRules } from './auth-rules.ts';
import { AuthStore } from './auth-store.ts';
import { covers, spanOf } from '../../formats/mvcc/key-span.ts';
import { latin1 } from '../../base/key-text.ts';
import { decodeRaftRequest, type RaftRequest, type RequestOp } from './raft-request.ts';

/**
 * The result of comparing a database with a raft log:
 * - `fits`: an entry wrote the database's newest revision, or there is nothing to compare.
 * - `unconfirmed`: the log has writes, but none matches the newest revision. That is normal only if all of them failed.
 * - `contradicts`: the write of the entry at `index` is missing from the database, or has different bytes there.
 */
export type LogMatch = { kind: 'fits' | 'unconfirmed' } | { kind: 'contradicts'; index: number };

export interface Row {
  key: string;
  /** Undefined for a deletion. */
  value: Uint8Array | undefined;
}

/** Limits on how much of the raft log is compared. They keep the check under a second, because etcd's startup waits for it. */
const ENTRIES_MAX = 10_000;
const BYTES_MAX = 16 * 1024 * 1024;
const ALIGNMENTS_MAX = 64;

/**
 * Compares the newest changes in a database with the raft log entries that the database has applied. This detects database pages that never
 * reached the disk, and a database that belongs to a different log. The log can serve as the reference because it has checksums, which the
 * database does not.
 *
 * The database's revisions and the log's entries are walked backwards together. The log does not show whether a request failed, and a
 * failed request creates no revision, so every possible pairing of entries with revisions is tracked. A pairing is discarded when a request
 * that cannot have failed does not match the next revision.
 * @param appliedIndex The last applied entry, for a database that does not record it.
 */
export function matchLog(file: BoltFile, runs: readonly (readonly LogEntry[])[], appliedIndex?: number): LogMatch {
  const info = readStoreInfo(file);
  const rules = new AuthRules(AuthStore.read(file));
  const rowCache = new Map<Revision, Row[]>();
  const rowsAt = (revision: Revision): Row[] =>
    rowCache.get(revision) ?? rowCache.set(revision, readRows(file, revision)).get(revision)!;
  // An alignment is one possible pairing of raft entries with revisions. Each alignment is stored as one number: the newest revision that
  // is not yet paired with an entry.
  let alignments = [info.revision];
  const applied = appliedIndex ?? Number(info.consistentIndex);
  // Whether the database's alarms and users are those that applied to the current entry. etcd 3.4 (which stores no term) advances its
  // applied index only with a write, so its database may already contain alarms or auth changes from entries after that index.
  let areRulesKnown = info.alarms.length === 0 && (info.term !== undefined || !changesRulesAfter(runs, applied));
  let hasWrites = false;
  for (const { index, data } of newestApplied(runs, applied)) {
    // Stop if there are too many pairings, or if one has reached revisions whose rows may be compacted.
    if (alignments.length > ALIGNMENTS_MAX || alignments.some((revision) => revision <= info.compactRevision)) break;
    const request = decodeRaftRequest(data);
    if (changesRules(request)) areRulesKnown = false;
    hasWrites ||= writesOf(request).length > 0;
    // If the request can have written a pairing's revision, that pairing advances. If it can have failed, the old pairings stay too.
    const explained = alignments
      .filter((revision) => canWrite(request, rowsAt(revision)))
      .map((revision) => revision - 1);
    alignments = areRulesKnown && cannotFail(request, rules) ? explained : [...new Set([...alignments, ...explained])];
    if (alignments.length === 0) return { kind: 'contradicts', index };
  }
  // If no pairing has advanced, no entry has matched the newest revision.
  return { kind: hasWrites && alignments.every((revision) => revision === info.revision) ? 'unconfirmed' : 'fits' };
}

/** Returns the puts and deletions of a request, from both branches of a transaction. */
export function writesOf(request: RaftRequest | RequestOp): Extract<RequestOp, { kind: 'put' | 'delete' }>[] {
  if (request.kind === 'txn') return [...request.success, ...request.failure].flatMap(writesOf);
  return request.kind === 'put' || request.kind === 'delete' ? [request] : [];
}

/** Reads the last requests up to an index, and returns the newest first. */
function newestApplied(runs: readonly (readonly LogEntry[])[], index: number): { index: number; data: Buffer }[] {
  const run = runs.find((one) => one[0]!.index <= index && index <= one.at(-1)!.index) ?? [];
  const end = run.findLastIndex((entry) => entry.index === index) + 1;
  // Extend the range backwards until one of the limits is reached.
  let start = end;
  for (let bytes = 0; start > 0 && end - start < ENTRIES_MAX && bytes < BYTES_MAX; start--) {
    bytes += run[start - 1]!.bytes;
  }
  using reader = new EntryReader();
  const requests = run.slice(start, end).filter(({ isRequest }) => isRequest);
  return requests.map((entry) => ({ index: entry.index, data: reader.read(entry) })).toReversed();
}

function changesRules({ kind }: RaftRequest): boolean {
  return kind === 'alarm' || kind === 'auth';
}

function changesRulesAfter(runs: readonly (readonly LogEntry[])[], index: number): boolean {
  using reader = new EntryReader();
  const later = runs.flatMap((run) => run.filter((entry) => entry.isRequest && entry.index > index));
  return later.slice(0, ENTRIES_MAX).some((entry) => changesRules(decodeRaftRequest(reader.read(entry))));
}

/**
 * Returns whether etcd must have accepted a request. With authentication enabled, this is certain only for requests from root. Some etcd
 * releases refuse the requests of other users after a restart (etcd-io/etcd#14355).
 */
function cannotFail(request: RaftRequest, rules: AuthRules): boolean {
  if (request.kind !== 'put' || request.lease !== 0n || request.ignoreValue || request.ignoreLease) return false;
  return rules.isRoot(request.caller) && rules.allows(request.caller, 'write', request.key);
}

/** Returns whether a request could have produced these puts and deletes, which belong to one revision. */
export function canWrite(request: RaftRequest, rows: readonly Row[]): boolean {
  if (rows.length === 0) return false;
  // Revoking a lease deletes its keys, which the request does not name.
  if (request.kind === 'revoke') return rows.every(({ value }) => value === undefined);
  const writes = writesOf(request);
  return rows.every(({ key, value }) =>
    writes.some((write) =>
      write.kind === 'delete'
        ? value === undefined && covers([spanOf(write.key, write.rangeEnd)], spanOf(key, ''))
        : value !== undefined && write.key === key && (write.ignoreValue || Buffer.compare(write.value, value) === 0),
    ),
  );
}

export function readRows(file: BoltFile, revision: Revision): Row[] {
  const rows: Row[] = [];
  const cursor = file.bucket(ROW_BUCKET)!.cursor();
  for (let found = cursor.seek(encodeRevisionKey(revision)); found; found = cursor.next()) {
    const { main, tombstone } = decodeRevisionKey(cursor.key);
    if (main !== revision) break;
    const { key, value } = scanKeyValue(cursor.value);
    rows.push({ key: latin1(key), value: tombstone ? undefined : Buffer.from(value) });
  }
  return rows;
}
