import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { firstFailure } from '../../base/first-failure.ts';
import { isDiskFull } from '../../disk/scratch-directory.ts';
import { WAL_START_BYTES } from '../../disk/wal-size.ts';
import type { DatabaseOutcome } from './history/keep-history.ts';

const MB = 1_000_000;

interface FailedRestore {
  dataDirs: readonly string[];
  signal?: AbortSignal | undefined;
  /** Estimates the required disk space. It is called only if the disk is out of space. */
  forecast: () => Promise<Pick<DatabaseOutcome, 'bytes' | 'unpackedBytes'>>;
}

/** Converts the error of a restore into one for the user. For a file system error, the message names the target directories. */
export async function restoreError(thrown: unknown, { dataDirs, signal, forecast }: FailedRestore): Promise<unknown> {
  const error = firstFailure(thrown);
  if (signal?.aborted === true) {
    return new EtcdOpsError('CANCELLED', {
      message: 'The restore was cancelled; nothing was left behind',
      cause: error,
    });
  }
  // Unwrap an error about a full disk, so that it gets the remedy below.
  const cause = isEtcdOpsError(error, 'DISK_FAILED') && isDiskFull(error.cause) ? error.cause : error;
  // Only a file system error, which has a `syscall`, is translated.
  if (isEtcdOpsError(cause) || !(cause instanceof Error) || !('syscall' in cause)) return error;
  const path = dataDirs.join(', ');
  const message = `${path}: The restore could not write its directory; nothing was left behind`;
  const details = { message, facts: { path }, cause };
  if (!isDiskFull(cause)) return new EtcdOpsError('DISK_FAILED', details);
  const { bytes, unpackedBytes } = await forecast();
  // Count the disk space for the WAL separately. The restored WAL is a sparse file, but at startup etcd allocates the full size of that
  // file and of the next WAL segment.
  const [databaseMb, walMb] = [bytes, WAL_START_BYTES].map(megabytes);
  const unpacked = unpackedBytes === undefined ? undefined : megabytes(unpackedBytes);
  return new EtcdOpsError('DISK_FAILED', {
    ...details,
    remedy: {
      en: `Each member needs about ${databaseMb} MB for its database, and etcd needs another ${walMb} MB for its write-ahead log when it starts${unpacked === undefined ? '' : `. The unpacked full snapshot takes another ${unpacked} MB until the restore ends`}. Free up disk space, or specify a directory on another disk.`,
      zh: `每个成员的数据库约需 ${databaseMb} MB，etcd 启动时其日志另需 ${walMb} MB${unpacked === undefined ? '' : `；恢复结束之前，解包的全量备份还要占用 ${unpacked} MB`}。请腾出空间，或指定其他磁盘上的目录。`,
    },
  });
}

function megabytes(bytes: number): number {
  return Math.ceil(bytes / MB);
}
