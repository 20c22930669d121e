import {
  describeShortage,
  EtcdOpsError,
  firstFailure,
  isDiskFull,
  isEtcdOpsError,
  type Shortage,
} from '@etcd-ops/core';
import { dirname } from 'node:path';

const ADVICE = {
  en: 'Snapshots are kept on the disk of the spool directory until they are uploaded. Free up space on that disk, or set ETCD_OPS_SPOOL_DIR to a directory on another disk. If a daemon takes the backup, set ETCD_OPS_SPOOL_DIR for that daemon, and restart the daemon.',
  zh: '请释放该磁盘的空间，或将 ETCD_OPS_SPOOL_DIR 设为其他磁盘上的目录。若备份由守护进程执行，请为该守护进程设置此环境变量并重启。',
};

export function spoolRefusal(folder: string, shortage: Shortage): EtcdOpsError {
  return new EtcdOpsError('SPOOL_FULL', describeShortage(folder, shortage, ADVICE));
}

/** Returns the error for a failed write to the spool; other errors are returned unchanged. */
export function spoolFailure(path: string, thrown: unknown): unknown {
  const cause = firstFailure(thrown);
  if (isEtcdOpsError(cause) || !(cause instanceof Error) || !('syscall' in cause)) return cause;
  if (!isDiskFull(cause)) return new EtcdOpsError('DISK_FAILED', { message: `Writing ${path} failed`, cause });
  const folder = dirname(path);
  const message = `The spool directory ${folder} does not have enough free space to hold the snapshot until it is uploaded`;
  return new EtcdOpsError('SPOOL_FULL', { message, remedy: ADVICE, facts: { path: folder }, cause });
}
