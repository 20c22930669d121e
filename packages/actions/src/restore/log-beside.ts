import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  BoltFile,
  countDoubts,
  describeError,
  firstFailure,
  isEtcdOpsError,
  listWalSegments,
  type ReplayedLog,
  replayLog,
  Warning,
} from '@etcd-ops/core';

/** The writes that are in a member's write-ahead log (WAL) but not yet in its database, encoded as a delta. */
export interface LogBeside {
  walDir: string;
  delta: ReplayedLog['delta'];
  /** Notes that say how the WAL was used, or which writes are missing. */
  notes: Warning[];
}

/**
 * Reads the WAL that belongs to a `member/snap/db` file. etcd acknowledges a write once it is in the WAL, and updates the database up to
 * 100 ms later. Without the WAL, the last writes before a crash would be missing. A missing or unusable WAL produces a note, not an error.
 */
export async function readLogBeside(
  databasePath: string,
  signal: AbortSignal | undefined,
  etcdVersion?: string,
): Promise<LogBeside> {
  const snapDir = dirname(databasePath);
  const walDir = join(dirname(snapDir), 'wal');
  const withoutLog = (why: Warning): LogBeside => ({ walDir, delta: undefined, notes: [why] });
  if (basename(snapDir) !== 'snap' || statSync(walDir, { throwIfNoEntry: false })?.isDirectory() !== true) {
    return withoutLog(new Warning('logMissing', {}));
  }
  try {
    const segments = listWalSegments(walDir);
    if (segments.length === 0) return withoutLog(new Warning('logEmpty', { walDir }));
    using file = BoltFile.open(databasePath);
    const { delta, entries, revision, authChanges, doubts } = await replayLog(file, segments, signal, etcdVersion);
    const notes: Warning[] = [];
    if (delta !== undefined) {
      notes.push(new Warning('logApplied', { requests: entries, revision }));
    }
    if (authChanges > 0) {
      notes.push(new Warning('logAuthChangesLost', { count: authChanges }));
    }
    // `doubts` counts the requests whose outcome the WAL does not show. Those that depend on etcd's patch release get their own note.
    const { patchRelease, ...others } = doubts;
    if (patchRelease !== undefined) notes.push(new Warning('logTxnsInDoubt', { count: patchRelease }));
    if (countDoubts(others) > 0) notes.push(new Warning('logOutcomesUnknown', { count: countDoubts(others) }));
    return { walDir, delta, notes };
  } catch (thrown) {
    const error = firstFailure(thrown);
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    return withoutLog(new Warning('logUnusable', { problem: describeError(error) }));
  }
}
