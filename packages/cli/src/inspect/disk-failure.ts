import { EtcdOpsError, firstFailure, isEtcdOpsError } from '@etcd-ops/core';

/** Converts system errors (no read permission, a failing disk), so that they are not reported as bugs of etcd-ops. */
export function asDiskFailure(thrown: unknown, path: string): unknown {
  const error = firstFailure(thrown);
  if (isEtcdOpsError(error) || !(error instanceof Error) || !('syscall' in error)) return error;
  return new EtcdOpsError('DISK_FAILED', {
    message: { en: `${path} cannot be read`, zh: `无法读取 ${path}` },
    remedy: { en: 'Check the permissions of that path, and check the disk for errors.', zh: '请检查其权限以及磁盘。' },
    cause: error,
  });
}
