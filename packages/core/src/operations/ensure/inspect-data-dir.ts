import { lstatSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describeError, isEtcdOpsError, type EtcdOpsError } from '../../base/errors.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { checkPagesAndRows } from '../../formats/mvcc/check-store.ts';
import { digestOfRevision, readStoreInfo, type StoreInfo } from '../../formats/mvcc/store-info.ts';
import type { Revision } from '../../formats/rows/revision.ts';
import { readMemberIds } from '../../formats/datadir/member-ids.ts';
import { RECEIPT_NAME } from '../../formats/datadir/receipt.ts';
import { occupies } from '../../formats/datadir/broken-name.ts';
import { matchLog } from '../replay/match-log.ts';
import { replayLog, type ReplayedLog } from '../replay/replay-log.ts';
import { findLockHolder } from './file-locks.ts';
import { listSnapFiles, type SnapFile } from './snap-files.ts';
import { scanWal, type WalSummary } from '../../formats/datadir/scan-wal.ts';
import { salvageWal } from '../../formats/datadir/salvage-wal.ts';
import { listWalSegments, segmentsFrom, type WalSegment } from '../../formats/datadir/wal-segments.ts';
import { Warning } from '../../base/warnings.ts';

/** Describes a valid data directory. */
export interface DataDirFacts {
  memberId: bigint;
  clusterId: bigint;
  /** The revision in the database file, before the log is applied. */
  revision: Revision;
  /** The revision after etcd has applied the remaining log entries at startup, or undefined if it was not computed. */
  startRevision: Revision | undefined;
  compactRevision: Revision;
  consistentIndex: bigint;
  /** The number of log entries that the database has not applied yet. Each of them may add a revision. */
  entriesAhead: number;
  /** How many of the unapplied log entries change users or roles. It is 0 if the log was not replayed. */
  authChangesAhead: number;
  /** The raft term at the end of the log. It may come from a snapshot that the leader sent. */
  lastTerm: number;
  members: number;
  /** True if the member was removed from the cluster, and has applied that removal. */
  isRemoved?: boolean;
  databaseBytes: number;
  walBytes: number;
  /** The digest of the rows in the revision that the option `digestOf` selects. It is null if the database has none. */
  digest: string | null | undefined;
}

/**
 * The state of a data directory:
 * - `missing`: the directory does not exist, or is empty.
 * - `foreign`: it is not an etcd data directory.
 * - `running`: an etcd has it open.
 * - `broken`: etcd would not start from it, or would start with less data than it had.
 */
export type DataDirState =
  | { kind: 'missing' }
  | { kind: 'foreign'; reason: string }
  | { kind: 'running'; path: string; pid: number | undefined }
  /** `damage` is the error code for a file that cannot be read. It is absent if a file is missing, or contradicts another file. */
  | { kind: 'broken'; reason: string; clusterId: bigint | undefined; damage?: EtcdOpsError['code'] }
  | { kind: 'healthy'; facts: DataDirFacts; warnings: Warning[] };

export interface InspectOptions {
  dataDir: string;
  walDir?: string | undefined;
  /** Release line of the etcd that will start (`3.7`); default: the one recorded in the database. */
  etcdVersion?: string | undefined;
  /** Whether to read every page of the database, and to compare its newest revisions with the raft log. The default is true. */
  checkPages?: boolean;
  /** Whether to replay the raft log to compute `startRevision`, which may read the whole database. The default is `checkPages`. */
  applyLog?: boolean;
  /** A revision whose rows are hashed, so that the caller can compare them with a backup. */
  digestOf?: Revision | undefined;
  signal?: AbortSignal | undefined;
}

/** The names that etcd creates in `member`. It creates the WAL as `wal.tmp` first, and tests write access with `.touch`. */
const MEMBER_ENTRY = /^(?:snap|wal|\.touch)/;

/** Checks a data directory by the rules that etcd applies at startup. The directory is not changed. */
export async function inspectDataDir(options: InspectOptions): Promise<DataDirState> {
  const dataDir = resolve(options.dataDir);
  const walDir = options.walDir === undefined ? join(dataDir, 'member', 'wal') : resolve(options.walDir);
  const snapDir = join(dataDir, 'member', 'snap');
  const stateByNames = classifyByFileNames(dataDir, options.walDir === undefined ? undefined : walDir);
  if (stateByNames !== undefined) return stateByNames;
  const databasePath = join(snapDir, 'db');
  const segments = catchDamage(() => (isDirectory(walDir) ? listWalSegments(walDir) : []));
  const walPaths = segments.ok ? segments.value.map(({ path }) => path) : [];
  // A running etcd is reported first, even if its log looks damaged.
  const holder = await findLockHolder([databasePath, ...walPaths.toReversed()]);
  if (holder !== undefined) return { kind: 'running', ...holder };
  if (!segments.ok) return asBrokenState(segments.error, undefined);
  let clusterId: bigint | undefined;
  try {
    if (segments.value.length === 0) throw new BrokenError(`${walDir} contains no write-ahead log`);
    const wal = await scanWal(segments.value, options.signal);
    clusterId = wal.clusterId;
    return await inspectMember({ snapDir, databasePath, wal, segments: segments.value }, options);
  } catch (error) {
    return asBrokenState(error, clusterId);
  }
}

/** Converts an error to the state `broken`. An error that does not indicate damage is rethrown. */
function asBrokenState(error: unknown, clusterId: bigint | undefined): DataDirState {
  const reason = brokenReason(error);
  if (reason === undefined) throw error;
  return { kind: 'broken', reason, clusterId, ...(isEtcdOpsError(error) ? { damage: error.code } : {}) };
}

/** A missing file, or a contradiction between files. It has no error code. */
class BrokenError extends Error {}

/** Returns why the directory is broken, or undefined if the error does not indicate damage. */
function brokenReason(error: unknown): string | undefined {
  if (error instanceof BrokenError) return error.message;
  if (!isEtcdOpsError(error)) return undefined;
  // Exit code 4 means damaged data.
  return error.exitCode === 4 ? describeError(error) : undefined;
}

async function inspectMember(
  found: { snapDir: string; databasePath: string; wal: WalSummary; segments: readonly WalSegment[] },
  options: InspectOptions,
): Promise<DataDirState> {
  const { snapDir, databasePath, wal } = found;
  const warnings: Warning[] = [];
  if (wal.torn !== undefined) {
    warnings.push(new Warning('logEndTorn', { path: wal.torn.path, rule: wal.torn.rule }));
  }
  if (!isFile(databasePath)) throw new BrokenError(`${databasePath} is missing`);
  using file = BoltFile.open(databasePath);
  if (options.checkPages !== false) await checkPagesAndRows(file, options.signal);
  const info = readStoreInfo(file);
  const start = findLogStart(wal, snapDir, { info, etcdVersion: options.etcdVersion, warnings });
  const lastIndex = checkLog(wal, start, found.segments);
  if (info.consistentIndex > BigInt(lastIndex)) {
    throw new BrokenError(`the database has applied entry ${info.consistentIndex}, but the log ends at ${lastIndex}`);
  }
  // A database behind the raft snapshot is valid only if the database that the leader sent with that snapshot still waits there.
  if (info.consistentIndex < BigInt(start.index) && !isFile(receivedDatabasePath(snapDir, start.index))) {
    throw new BrokenError(
      `the database has applied entry ${info.consistentIndex}, but the raft snapshot begins at ${start.index}`,
    );
  }
  const digest = options.digestOf === undefined ? undefined : digestOrNull(file, options.digestOf);
  const entriesAhead = lastIndex - Number(info.consistentIndex);
  const { checkPages = true, applyLog = checkPages, signal } = options;
  if (checkPages) await compareWithLog(file, { segments: found.segments, info, lastIndex }, signal);
  const afterLog = entriesAhead > 0 && applyLog ? await replayIfPossible(file, found.segments, signal) : undefined;
  const facts: DataDirFacts = {
    memberId: wal.memberId,
    clusterId: wal.clusterId,
    revision: info.revision,
    startRevision: entriesAhead === 0 ? info.revision : afterLog?.revision,
    compactRevision: info.compactRevision,
    consistentIndex: info.consistentIndex,
    entriesAhead,
    authChangesAhead: afterLog?.authChanges ?? 0,
    lastTerm: Math.max(wal.lastTerm, ...wal.snapshots.map(({ term }) => term)),
    members: readMemberIds(file).length,
    ...(file.bucket('members_removed')?.get(wal.memberId.toString(16)) === undefined ? {} : { isRemoved: true }),
    databaseBytes: file.fileBytes,
    walBytes: wal.bytes,
    digest,
  };
  return { kind: 'healthy', facts, warnings };
}

/**
 * Returns where etcd starts to read the log: at the newest snapshot that the log records as committed, or otherwise at the beginning.
 *
 * Up to etcd 3.6, that snapshot must also exist as a `.snap` file. etcd 3.7 needs only the snapshot's record in the log and a database that
 * has reached the snapshot's index, and 3.8 writes no `.snap` files. Source: etcd server/etcdserver/bootstrap.go, recoverSnapshot, of
 * release-3.6 and release-3.7.
 */
function findLogStart(
  wal: WalSummary,
  snapDir: string,
  { info, etcdVersion, warnings }: { info: StoreInfo; etcdVersion: string | undefined; warnings: Warning[] },
): { index: number; term: number } {
  const commit = wal.hardState?.commit ?? 0;
  const committedSnapshots = wal.snapshots.filter(({ index }) => index <= commit);
  const beginning = { index: 0, term: 0 };
  if (!needsSnapFile(etcdVersion ?? info.clusterVersion)) return committedSnapshots.at(-1) ?? beginning;
  const snaps: { usable: SnapFile[]; damaged: { path: string; rule: string }[] } = isDirectory(snapDir)
    ? listSnapFiles(snapDir)
    : { usable: [], damaged: [] };
  warnings.push(...snaps.damaged.map(({ path, rule }) => new Warning('raftSnapshotDamaged', { path, rule })));
  const isRecorded = (snap: SnapFile): boolean =>
    committedSnapshots.some(({ index, term }) => index === snap.index && term === snap.term);
  return snaps.usable.find(isRecorded) ?? beginning;
}

function needsSnapFile(etcdVersion: string | undefined): boolean {
  const [major = 0, minor = 0] = (etcdVersion ?? '').split('.').map(Number);
  return major < 3 || (major === 3 && minor < 7);
}

/** Detects damage that etcd would not notice. With this damage, etcd would start normally, but would have lost some acknowledged writes. */
async function compareWithLog(
  file: BoltFile,
  { segments, info, lastIndex }: { segments: readonly WalSegment[]; info: StoreInfo; lastIndex: number },
  signal: AbortSignal | undefined,
): Promise<void> {
  const { runs, syncedCommit: commit } = await salvageWal(segmentsFrom(segments, Number(info.consistentIndex)), signal);
  if (commit > lastIndex) {
    throw new BrokenError(`the log is unreadable after entry ${lastIndex}, but entries up to ${commit} are committed`);
  }
  const match = matchLog(file, runs);
  if (match.kind === 'contradicts') {
    throw new BrokenError(`the database does not contain the data that entry ${match.index} of the log wrote`);
  }
}

/** Replays the WAL, or returns undefined if etcd-ops cannot. That is no damage, because etcd itself may be able to replay it. */
async function replayIfPossible(
  file: BoltFile,
  segments: readonly WalSegment[],
  signal: AbortSignal | undefined,
): Promise<ReplayedLog | undefined> {
  try {
    return await replayLog(file, segments, signal);
  } catch (error) {
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    return undefined;
  }
}

/** Checks that the log covers all entries from `start` to the committed index, and returns the index of its last entry. */
function checkLog(wal: WalSummary, start: { index: number }, segments: readonly WalSegment[]): number {
  const first = segments[0]!;
  if (first.firstIndex > start.index) {
    throw new BrokenError(
      `the log begins at entry ${first.firstIndex}, and no usable raft snapshot covers earlier entries`,
    );
  }
  const lastIndex = Math.max(wal.lastIndex ?? 0, start.index);
  // The entries after the start must be contiguous, if there are any.
  if (wal.entriesFrom !== undefined && wal.lastIndex! > start.index && wal.entriesFrom > start.index + 1) {
    throw new BrokenError(`entries ${start.index + 1} to ${wal.entriesFrom - 1} are missing from the log`);
  }
  if (wal.hardState !== undefined && wal.hardState.commit > lastIndex) {
    throw new BrokenError(`the log marks entry ${wal.hardState.commit} as committed, but ends at ${lastIndex}`);
  }
  return lastIndex;
}

/** Returns the path under which etcd keeps a database from the leader until the raft snapshot is applied. */
function receivedDatabasePath(snapDir: string, index: number): string {
  return join(snapDir, `${index.toString(16).padStart(16, '0')}.snap.db`);
}

function digestOrNull(file: BoltFile, revision: Revision): string | null {
  return digestOfRevision(file, revision)?.digest ?? null;
}

/** Classifies the directory by its file names alone. Returns undefined if it looks like an etcd data directory. */
function classifyByFileNames(dataDir: string, separateWalDir: string | undefined): DataDirState | undefined {
  const names = listNames(dataDir);
  const walNames = separateWalDir === undefined ? [] : listNames(separateWalDir);
  if (names === 'file') return { kind: 'foreign', reason: `${dataDir} is not a directory` };
  if (walNames === 'file') return { kind: 'foreign', reason: `${separateWalDir} is not a directory` };
  if (names.includes('member') && isDirectory(join(dataDir, 'member'))) {
    const memberNames = listNames(join(dataDir, 'member'));
    const hasOnlyEtcdFiles =
      memberNames !== 'file' && memberNames.every((name) => MEMBER_ENTRY.test(name) || name === RECEIPT_NAME);
    if (!hasOnlyEtcdFiles) {
      return { kind: 'foreign', reason: `${dataDir}/member contains files that etcd does not write` };
    }
    return memberNames.length === 0 && walNames.length === 0 ? { kind: 'missing' } : undefined;
  }
  if (names.length > 0) {
    return { kind: 'foreign', reason: `${dataDir} contains '${names[0]}', but no 'member' directory` };
  }
  if (walNames.length > 0) {
    return {
      kind: 'broken',
      reason: `${separateWalDir} contains a log, but ${dataDir} is empty`,
      clusterId: undefined,
    };
  }
  return { kind: 'missing' };
}

/** Lists a directory, without names such as `lost+found` that do not count as content. Returns 'file' if the path is a file. */
function listNames(path: string): string[] | 'file' {
  try {
    return readdirSync(path).filter(occupies);
  } catch (error) {
    if (!(error instanceof Error) || !('code' in error)) throw error;
    if (error.code === 'ENOENT') return [];
    if (error.code === 'ENOTDIR') return 'file';
    throw error;
  }
}

function isDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

function isFile(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

function catchDamage<T>(work: () => T): { ok: true; value: T } | { ok: false; error: unknown } {
  try {
    return { ok: true, value: work() };
  } catch (error) {
    if (brokenReason(error) === undefined) throw error;
    return { ok: false, error };
  }
}
