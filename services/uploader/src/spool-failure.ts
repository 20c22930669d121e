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
  en: 'Free space there, or name a folder on another disk with ETCD_OPS_SPOOL_DIR. If a daemon takes the backup, set variables for that daemon and restart it.',
  zh: '请在那里腾出空间，或用 ETCD_OPS_SPOOL_DIR 指定其他磁盘上的目录。若备份由守护进程执行，请为它设置变量并重启。',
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
  const message = `The spool ${folder} is full, and the snapshot needs more`;
  return new EtcdOpsError('SPOOL_FULL', { message, remedy: ADVICE, facts: { path: folder }, cause });
}
