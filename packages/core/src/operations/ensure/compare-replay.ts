import { Yielder } from '../../base/yielding.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { EntryReader, type LogEntry } from '../../formats/datadir/salvage-wal.ts';
import { scanKeyValue } from '../../formats/mvcc/key-value.ts';
import { readLeases } from '../../formats/mvcc/leases.ts';
import { readStoreInfo, ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { decodeRevisionKey, type Revision } from '../../formats/rows/revision.ts';
import { canWrite, readRows } from '../replay/match-log.ts';
import { decodeRaftRequest } from '../replay/raft-request.ts';

export interface RowDifference {
  revision: Revision;
  /**
   * True if the member's database contains a row that etcd cannot have written, so the database is certainly damaged. If false, either the
   * database or the replay of the raft log may be wrong.
   */
  isDamage: boolean;
}

/**
 * Compares a member's database with a database that was rebuilt by replaying the member's whole raft log, and finds the first revision at
 * which they differ. Revisions after the end of the member's database are not compared.
 */
export async function findRowDifference(
  paths: { database: string; replay: string },
  entries: readonly LogEntry[],
  signal: AbortSignal | undefined,
): Promise<RowDifference | undefined> {
  using database = BoltFile.open(paths.database);
  using replay = BoltFile.open(paths.replay);
  const { compactRevision } = readStoreInfo(database);
  const [stored, replayed] = [database.bucket(ROW_BUCKET)!.cursor(), replay.bucket(ROW_BUCKET)!.cursor()];
  // A revision that no entry of the log can have written is damage too.
  const differenceAt = (key: Buffer, isDamage = false): RowDifference => {
    const revision = decodeRevisionKey(key).main;
    return { revision, isDamage: isDamage || !canLogHaveWritten(entries, database, revision) };
  };
  const yielder = new Yielder({ signal });
  let hasReplayedRow = replayed.first();
  for (let hasRow = stored.first(); hasRow; hasRow = stored.next(), hasReplayedRow = replayed.next()) {
    // The rebuilt database still has every row, because replaying the log does not run compactions. Skip the rows that a compaction has
    // removed from the member's database.
    for (; hasReplayedRow && replayed.key.compare(stored.key) < 0; hasReplayedRow = replayed.next()) {
      if (decodeRevisionKey(replayed.key).main > compactRevision) return differenceAt(replayed.key);
    }
    if (!hasReplayedRow || !replayed.key.equals(stored.key)) return differenceAt(stored.key);
    if (!replayed.value.equals(stored.value)) {
      // The fields `version` and `create_revision` are determined by the key's earlier changes, which were equal in both databases. So if
      // only those two fields differ, the member's database is certainly damaged. This is not certain if a compaction has removed the
      // earlier changes.
      return differenceAt(stored.key, compactRevision < 1 && isSamePut(stored.value, replayed.value));
    }
    if (yielder.due(stored.value.length)) await yielder.turn();
  }
  return undefined;
}

/**
 * Compares the lease IDs and the auth state of a member's database with those of a database that was rebuilt from the raft log. Both
 * databases must end at the same raft entry. TTLs are not compared. etcd rounds a small TTL up to a minimum, and that minimum depends on a
 * setting that is not stored in the data directory.
 */
export function findOtherDifference(paths: { database: string; replay: string }): 'leases' | 'users' | undefined {
  const [stored, replayed] = [paths.database, paths.replay].map((path) => {
    using file = BoltFile.open(path);
    const { authEnabled, authRevision, term } = readStoreInfo(file);
    // An auth revision of 0 counts as 1, which is the initial value.
    return { term, leases: [...readLeases(file).keys()].join(), users: `${authEnabled} ${authRevision || 1n}` };
  });
  // Skip the comparison for etcd 3.4, whose database stores no raft term. etcd 3.4 advances its applied index only when keys are written,
  // so changes to leases and users may have been applied twice.
  if (stored!.term === undefined) return undefined;
  return (['leases', 'users'] as const).find((part) => stored![part] !== replayed![part]);
}

/** Returns whether two rows have the same key, value and lease. */
function isSamePut(stored: Buffer, replayed: Buffer): boolean {
  const [left, right] = [scanKeyValue(stored), scanKeyValue(replayed)];
  return (
    left.lease === right.lease &&
    Buffer.compare(left.key, right.key) === 0 &&
    Buffer.compare(left.value, right.value) === 0
  );
}

function canLogHaveWritten(entries: readonly LogEntry[], file: BoltFile, revision: Revision): boolean {
  const rows = readRows(file, revision);
  using reader = new EntryReader();
  return entries.some((entry) => entry.isRequest && canWrite(decodeRaftRequest(reader.read(entry)), rows));
}
