import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { BoltFile, describeError, isEtcdOpsError, listWalSegments, replayLog, type ReplayedLog } from '@etcd-ops/core';
import { formatCount, formatNumberOf } from '@etcd-ops/messages';

/** Writes that are in the log of a database, but not yet in the database. */
export interface LogBeside {
  walDir: string;
  delta: ReplayedLog['delta'];
  /** What was done with the log, or what is missing. */
  notes: string[];
}

/**
 * Reads the log that belongs to a `member/snap/db`. etcd acknowledges a write when it is in the log, and writes the database up to 100 ms
 * later: without the log, the last writes before etcd was killed are missing. A missing or unusable log is reported, and is not an error.
 */
export async function readLogBeside(databasePath: string, signal: AbortSignal): Promise<LogBeside> {
  const snapDir = dirname(databasePath);
  const walDir = join(dirname(snapDir), 'wal');
  const without = (why: string): LogBeside => ({
    walDir,
    delta: undefined,
    notes: [
      `${why}: if this etcd was killed, the writes of its last moments are in its log alone, and they are missing here. To have them, restore from \`member/snap/db\` in a copy of the whole \`member\` directory, with the log of a separate --wal-dir as \`member/wal\`.`,
    ],
  });
  if (basename(snapDir) !== 'snap' || statSync(walDir, { throwIfNoEntry: false })?.isDirectory() !== true) {
    return without('No log was found beside the file');
  }
  try {
    const segments = listWalSegments(walDir);
    if (segments.length === 0) return without(`${walDir} holds no log`);
    using file = BoltFile.open(databasePath);
    const { delta, entries, revision, authChanges } = await replayLog(file, segments, signal);
    const notes = [];
    if (delta !== undefined) {
      notes.push(
        `The log beside the file held ${formatNumberOf(entries, 'request')} more than the database: they were applied, up to revision ${formatCount(revision)}.`,
      );
    }
    if (authChanges > 0) {
      notes.push(
        `${formatNumberOf(authChanges, 'change')} of users or roles in the log could not be applied: check them.`,
      );
    }
    return { walDir, delta, notes };
  } catch (error) {
    if (!isEtcdOpsError(error) || error.code === 'CANCELLED') throw error;
    return without(`The log beside the file could not be used (${describeError(error)})`);
  }
}
