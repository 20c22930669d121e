import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { Yielder } from '../../base/yielding.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { checkBoltFile, type BoltCheckReport } from '../../formats/bolt/check.ts';
import type { LeafView } from '../../formats/bolt/page.ts';
import { checkSnapshotHash } from '../compact/snapshot-hash.ts';
import { hashKV, type HashKVResult } from '../../formats/mvcc/hash-kv.ts';
import { checkRow } from '../../formats/mvcc/check-store.ts';
import { readLeases } from '../../formats/mvcc/leases.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import { isTombstoneRow, rowMain } from '../../formats/mvcc/row-key.ts';
import { readStoreInfo, ROW_BUCKET, type StoreInfo } from '../../formats/mvcc/store-info.ts';

export interface InspectedStore {
  info: StoreInfo;
  /** The size of the database, without the SHA-256 at the end of a snapshot file. */
  databaseBytes: number;
  pageSize: number;
  pages: BoltCheckReport;
  /**
   * The result of checking the SHA-256 that `etcdctl snapshot save` appends. `right` means that it matches. `absent` means that it is
   * missing or was not checked, so only the structure was verified.
   */
  trailingHash: 'right' | 'absent';
  rows: RowCounts;
  leases: number;
  members: StoredMember[];
  hash: HashKVResult;
}

export interface RowCounts {
  count: number;
  tombstones: number;
  /** Bytes of keys and values as stored. */
  bytes: number;
  firstRevision: Revision | undefined;
}

export interface StoredMember {
  /** The member ID in lower-case hex. */
  id: string;
  name: string;
  peerUrls: string[];
}

export interface InspectStoreOptions {
  /** Whether to verify the SHA-256 at the end of a snapshot; default: true. A file with a wrong hash may still be a valid database. */
  checkHash?: boolean | undefined;
  signal?: AbortSignal | undefined;
  onProgress?: ((phase: 'pages' | 'rows' | 'hash', bytesDone: number, bytesTotal: number) => void) | undefined;
}

/**
 * Reads a whole database file, verifies the appended SHA-256, every page and every row, and computes HashKV. Memory use is bounded, except
 * for the table of keys that HashKV needs for a compacted database.
 * @throws EtcdOpsError SNAPSHOT_HASH_MISMATCH, BOLT_DAMAGED, MVCC_DAMAGED, CANCELLED.
 */
export async function inspectStore(path: string, options: InspectStoreOptions = {}): Promise<InspectedStore> {
  const { signal, onProgress, checkHash = true } = options;
  using file = BoltFile.open(path);
  const { fileBytes, pageSize } = file;
  // The appended hash is checked in the background. A wrong one throws in `finally`, so a returned result can say `right`.
  const hashCheck = file.trailerBytes === 0 || !checkHash ? undefined : checkSnapshotHash(file, signal);
  try {
    onProgress?.('pages', 0, 0);
    const pages = await checkBoltFile(file, { signal });
    const info = readStoreInfo(file);
    const leases = readLeases(file).size;
    const rows = await countRows(file, options);
    onProgress?.('hash', 0, 0);
    const hash = await hashKV(file, { signal });
    const inspected = {
      info,
      databaseBytes: fileBytes,
      pageSize,
      pages,
      rows,
      leases,
      members: readStoredMembers(file),
      hash,
    };
    return { ...inspected, trailingHash: hashCheck === undefined ? 'absent' : 'right' };
  } catch (error) {
    throw withPath(path, error);
  } finally {
    // Before reporting the structural error, wait for the check of the snapshot's hash. If the hash is wrong, report that instead, because
    // it explains the structural error.
    await hashCheck?.settle();
  }
}

/** Adds the database file's path to an error, because the code that decodes the keys does not know the path. */
function withPath(path: string, error: unknown): unknown {
  if (!isEtcdOpsError(error, 'MVCC_DAMAGED') || error.facts['path'] !== undefined) return error;
  return new EtcdOpsError('MVCC_DAMAGED', { message: `${path}: ${error.message}`, facts: { path }, cause: error });
}

async function countRows(file: BoltFile, { signal, onProgress }: InspectStoreOptions): Promise<RowCounts> {
  const counts: RowCounts = { count: 0, tombstones: 0, bytes: 0, firstRevision: undefined };
  const yielder = new Yielder({ signal });
  for (const leaf of file.bucket(ROW_BUCKET)!.leaves()) {
    for (let entry = 0; entry < leaf.count; entry++) countRow(leaf, entry, counts);
    if (!yielder.due(leaf.byteLength)) continue;
    onProgress?.('rows', counts.bytes, file.fileBytes);
    await yielder.turn();
  }
  return counts;
}

function countRow(leaf: LeafView, entry: number, counts: RowCounts): void {
  checkRow(leaf, entry);
  counts.firstRevision ??= rowMain(leaf, entry);
  counts.count++;
  if (isTombstoneRow(leaf, entry)) counts.tombstones++;
  counts.bytes += leaf.keyLength(entry) + leaf.value(entry).length;
}

/** Reads the members of a database, which are stored as JSON under their id in hex. Source: etcd server/storage/schema/membership.go. */
export function readStoredMembers(file: BoltFile): StoredMember[] {
  const members: StoredMember[] = [];
  const cursor = file.bucket('members')?.cursor();
  if (cursor === undefined) return members;
  for (let found = cursor.first(); found; found = cursor.next()) {
    // Remove leading zeros.
    const id = cursor.key.toString('latin1').replace(/^0+(?=.)/, '');
    members.push({ id, ...parseMember(cursor.value, id) });
  }
  return members;
}

function parseMember(value: Buffer, id: string): Omit<StoredMember, 'id'> {
  try {
    const parsed = JSON.parse(value.toString('utf8')) as { name?: unknown; peerURLs?: unknown };
    const peerUrls = Array.isArray(parsed.peerURLs) ? parsed.peerURLs.map(String) : [];
    return { name: typeof parsed.name === 'string' ? parsed.name : '', peerUrls };
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    throw new EtcdOpsError('MVCC_DAMAGED', { message: `Bucket members: member ${id} is not JSON`, cause: error });
  }
}
