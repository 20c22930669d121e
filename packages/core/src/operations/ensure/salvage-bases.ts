import { readdirSync, statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdOpsError } from '../../base/errors.ts';
import { cloneOrCopy } from '../../file-io/clone-file.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { readMetaPages } from '../../formats/bolt/meta.ts';
import type { LogEntry, SalvagedWal } from '../../formats/datadir/salvage-wal.ts';
import { checkPagesAndRows } from '../../formats/mvcc/check-store.ts';
import { readLeases } from '../../formats/mvcc/leases.ts';
import { readStoreInfo } from '../../formats/mvcc/store-info.ts';
import { matchLog } from '../replay/match-log.ts';

/** A starting point for salvaging a data directory: an intact database, and the raft entries that continue it without a gap. */
export interface Base {
  path: string;
  entries: LogEntry[];
  /** The raft index and term after the entries are applied. The term may be unknown, because etcd 3.4's database does not store it. */
  end: { index: number; term: number | undefined };
}

/**
 * Matches the names of database files. Besides `db`, etcd uses two temporary names: `<index>.snap.db` for a database received from the
 * leader, and `db.tmp` during a defragmentation.
 */
const DATABASE_NAME = /^(?:db|[0-9a-f]{16}\.snap\.db|db\.tmp.*)$/;
/** Captures the raft index in `<term>-<index>.snap`, `<index>.snap.db` and `<term>-<index>.snap.broken`. Both numbers are in hex. */
const INDEX_IN_NAME = /^(?:[0-9a-f]{16}-)?([0-9a-f]{16})\.snap(?:\.db|\.broken)?$/;

/** Lists the databases in `member/snap`, with `db` first. Also returns the highest raft index in the names of the raft snapshots. */
export function readSnapDir(snapDir: string): { databases: string[]; lastIndex: number } {
  const names = statSync(snapDir, { throwIfNoEntry: false })?.isDirectory() === true ? readdirSync(snapDir) : [];
  const others = names.filter((name) => name !== 'db' && DATABASE_NAME.test(name)).toSorted();
  return {
    databases: [...(names.includes('db') ? ['db'] : []), ...others.toReversed()].map((name) => join(snapDir, name)),
    lastIndex: Math.max(0, ...names.map((name) => Number.parseInt(INDEX_IN_NAME.exec(name)?.[1] ?? '0', 16))),
  };
}

/**
 * Checks a database, and finds the log entries that continue it. `log.runs` are the contiguous sequences of intact entries. If the database
 * is a backup, the log must also contain the entry that wrote the backup's last revision. A matching cluster ID and raft index are not
 * enough, because a restored cluster may keep its ID while its raft index starts again.
 * @throws EtcdOpsError BOLT_DAMAGED, MVCC_DAMAGED, CANCELLED.
 */
export async function openBase(
  path: string,
  log: SalvagedWal,
  { isBackup, signal }: { isBackup: boolean; signal: AbortSignal | undefined },
): Promise<Base> {
  using file = BoltFile.open(path);
  const info = readStoreInfo(file);
  const [index, term] = [Number(info.consistentIndex), Number(info.term ?? 0) || undefined];
  const refuse = (rule: string): Error => new EtcdOpsError('MVCC_DAMAGED', { message: `${path}: ${rule}` });
  // Refuse a database to which no raft entry was applied. etcd creates such an empty database whenever the file is missing. If the cluster
  // did not start empty, replaying the log on that database would give a wrong state.
  if (index === 0) throw refuse('it has not applied any raft entry');
  // Find the run that contains the database's last entry, or begins directly after it.
  const run = log.runs.find((one) => one[0]!.index <= index + 1 && index <= one.at(-1)!.index) ?? [];
  const lastApplied = run.find((entry) => entry.index === index);
  const isOtherTerm = lastApplied !== undefined && term !== undefined && lastApplied.term !== term;
  if (isBackup && (lastApplied === undefined || isOtherTerm)) {
    throw refuse(`its last applied raft entry, ${index}, is not in the log`);
  }
  await checkPagesAndRows(file, signal);
  // The result is not needed: the call throws if a lease is damaged.
  readLeases(file);
  // Ignore the log entries if their raft term differs from the term that the database expects. They may be obsolete entries of a former
  // leader, and the damage may have destroyed the next leader's entries that replaced them.
  const laterEntries = isOtherTerm ? [] : run.filter((entry) => entry.index > index);
  const startsInOlderTerm = (laterEntries[0]?.term ?? 0) < (term ?? 0);
  const entries = startsInOlderTerm ? [] : laterEntries;
  const match = matchLog(file, isOtherTerm ? [] : log.runs);
  if (match.kind === 'contradicts') {
    throw refuse(`it does not contain the data that entry ${match.index} of the log wrote`);
  }
  if (isBackup && match.kind === 'unconfirmed') {
    throw refuse('the log does not contain the entry that wrote the last revision of this backup');
  }
  return { path, entries, end: entries.at(-1) ?? { index, term: term ?? lastApplied?.term } };
}

/** Returns the first run of the raft log if it begins at the bootstrap of an empty cluster, and so applies to an empty database. */
export function entriesFromStart({ runs: [run], isRestored }: SalvagedWal): LogEntry[] | undefined {
  return run?.[0]!.index === 1 && !isRestored ? run : undefined;
}

/**
 * Copies a database as it was before its last commit. bbolt keeps the pages of that state until the next commit, and the older of its two
 * meta pages points to them. Returns false if there is no older meta page.
 */
export async function copyPreviousCommit(source: string, target: string, signal?: AbortSignal): Promise<boolean> {
  await cloneOrCopy(source, target, signal);
  await using file = await open(target, 'r+');
  // Do not check the meta pages against the file size. In a truncated file, the newer commit may extend past the end while the older commit
  // is still complete.
  const [first, second] = readMetaPages(file.fd, Infinity, source).pages;
  if (first === undefined || second === undefined) return false;
  // Zero the newer meta page, so that the older one is used.
  await file.write(Buffer.alloc(first.pageSize), 0, first.pageSize, second.txid > first.txid ? first.pageSize : 0);
  return true;
}
