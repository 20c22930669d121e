import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { EtcdOpsError } from '@etcd-ops/core';

/**
 * Checks that a directory can be created or written to. Call it while planning, so that a bad path fails before the cluster is changed.
 * @throws EtcdOpsError USAGE naming the flag.
 */
export function requireCreatable(directory: string, flag: string): void {
  let existing = resolve(directory);
  while (!existsSync(existing)) existing = dirname(existing);
  if (statSync(existing).isDirectory() && isWritable(existing)) return;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `${flag}: ${existing} is not a directory that this user can write to`,
      zh: `${flag}：${existing} 不是当前用户可写的目录`,
    },
    remedy: { en: `Choose another directory with ${flag}.`, zh: `请用 ${flag} 指定其他目录。` },
  });
}

export function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
