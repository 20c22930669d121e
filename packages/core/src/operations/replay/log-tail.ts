import { EtcdOpsError } from '../../base/errors.ts';
import { scanWal } from '../../formats/datadir/scan-wal.ts';
import { segmentsFrom, type WalSegment } from '../../formats/datadir/wal-segments.ts';

/**
 * The maximum size of the unapplied raft entries that are held in memory. etcd commits its database ten times a second, so few entries are
 * ever unapplied. Exceeding this limit means that an old copy of the database was combined with a newer log.
 */
const TAIL_BYTES_MAX = 512 * 1024 * 1024;

/** A normal raft entry, as opposed to a membership change or an empty entry. */
export interface TailEntry {
  index: number;
  data: Buffer;
}

/** A raft entry that has data. It may be a normal entry or a membership change. */
export interface TypedEntry extends TailEntry {
  /** 0 for an ordinary entry, else a membership change. */
  type: number;
}

export interface LogTail {
  entries: TailEntry[];
  lastIndex: number;
}

/**
 * Reads the raft entries after `afterIndex`, the last entry that the database has applied. If a later leader overwrote the entry at some
 * index, the most recently written entry for that index is used.
 * @throws EtcdOpsError WAL_DAMAGED, also if the log does not continue from `afterIndex`; LIMIT_EXCEEDED, CANCELLED.
 */
export async function readLogTail(
  segments: readonly WalSegment[],
  afterIndex: number,
  signal?: AbortSignal,
): Promise<LogTail> {
  const { entries, lastIndex } = await readWholeTail(segments, afterIndex, signal);
  return { entries: entries.filter(({ type }) => type === 0), lastIndex };
}

/** Works like `readLogTail`, but also returns the membership changes. */
export async function readWholeTail(
  segments: readonly WalSegment[],
  afterIndex: number,
  signal?: AbortSignal,
): Promise<{ entries: TypedEntry[]; lastIndex: number }> {
  const entries: TypedEntry[] = [];
  let bytes = 0;
  let indexAfterGap: number | undefined;
  const { lastIndex = 0 } = await scanWal(segmentsFrom(segments, afterIndex + 1), signal, ({ type, index, data }) => {
    if (index <= afterIndex) {
      // This entry overwrites all later ones that were collected so far.
      entries.length = 0;
      return;
    }
    const position = index - afterIndex - 1;
    if (position > entries.length) indexAfterGap ??= index;
    if (indexAfterGap !== undefined) return;
    // An entry replaces the one with the same index, and all after it.
    entries.length = position;
    bytes += data.length;
    if (bytes > TAIL_BYTES_MAX) throw tailTooLarge(segments, afterIndex);
    entries.push({ type, index, data: Buffer.from(data) });
  });
  if (indexAfterGap !== undefined || lastIndex < afterIndex) {
    const problem =
      indexAfterGap === undefined ? `ends at entry ${lastIndex}` : `has a gap, and continues at entry ${indexAfterGap}`;
    throw new EtcdOpsError('WAL_DAMAGED', {
      message: `${segments.at(-1)?.path}: the database has applied entry ${afterIndex}, but the log ${problem}`,
    });
  }
  // Empty entries were kept until now, so that the positions matched the indexes.
  return { entries: entries.filter(({ data }) => data.length > 0), lastIndex };
}

function tailTooLarge(segments: readonly WalSegment[], afterIndex: number): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: `${segments.at(-1)?.path}: the log contains more than ${TAIL_BYTES_MAX} bytes after entry ${afterIndex}, the last entry that the database has applied`,
    remedy: {
      en: 'Start the same version of etcd on a copy of the data directory, and take a snapshot from that etcd.',
      zh: '请用该目录的副本启动相同版本的 etcd，再对它做快照。',
    },
  });
}
