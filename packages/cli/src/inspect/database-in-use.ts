import { EtcdOpsError, type LocalizedText } from '@etcd-ops/core';

/** Returns the error for a command that cannot read a database, because a running etcd has locked it. */
export function databaseInUse(
  { path, pid }: { path: string; pid?: number | undefined },
  remedy: LocalizedText,
): EtcdOpsError {
  const who = pid === undefined ? 'An etcd' : `The process ${pid}`;
  return new EtcdOpsError('DATA_DIR_IN_USE', {
    message: {
      en: `${who} has ${path} open, so the file cannot be read consistently`,
      zh: `有 etcd 正在使用 ${path}：现在读到的数据可能不完整`,
    },
    remedy,
  });
}
