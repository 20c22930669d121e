import { describeRoom, EtcdOpsError, isDiskFull, isEtcdOpsError, type ReserveErrorFactory } from '@etcd-ops/core';
import { statfs } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Returns a factory of the error SPOOL_FULL, for a snapshot that would use the disk's reserved space. `bytes` is its size, if known. */
export function spoolRefusal(path: string, bytes?: number): ReserveErrorFactory {
  return (room) => spoolFull(path, `${describeRoom(room)}, and the snapshot needs ${bytes ?? 'more'}`);
}

/** Returns the error for a failed write to the spool; other errors are returned unchanged. */
export async function spoolFailure(path: string, cause: unknown): Promise<unknown> {
  if (isEtcdOpsError(cause) || !(cause instanceof Error) || !('syscall' in cause)) return cause;
  if (isDiskFull(cause)) {
    return spoolFull(path, `${await freeBytesAt(path)} free bytes, and the snapshot needs more`, cause);
  }
  return new EtcdOpsError('DISK_FAILED', { message: `Writing ${path} failed`, cause });
}

async function freeBytesAt(path: string): Promise<number> {
  const { bavail, bsize } = await statfs(dirname(path));
  return bavail * bsize;
}

function spoolFull(path: string, detail: string, cause?: Error): EtcdOpsError {
  const directory = dirname(path);
  return new EtcdOpsError('SPOOL_FULL', {
    message: `The spool ${directory} has ${detail}`,
    facts: { path: directory },
    ...(cause === undefined ? {} : { cause }),
  });
}
