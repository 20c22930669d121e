import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { StoreSpec } from '@etcd-ops/core';
import { formerStateDir, isInStore, KEPT_NOTE } from '@etcd-ops/daemon';
import type { LocalizedText } from '@etcd-ops/texts';

/**
 * Returns a warning for each state directory that lies inside a directory of encrypted backups. Two locations are checked: this host's
 * state directory, and the default state directory of version 0.11, which another host may have left. A directory that a daemon could not
 * move is left to the problem `state-not-moved`.
 */
export function exposedStateNotes(clusterName: string, store: StoreSpec, stateDir: string): LocalizedText[] {
  if (store.provider !== 'Local') return [];
  return [...new Set([stateDir, formerStateDir({ storageProvider: 'Local', bucket: store.bucket, clusterName })])]
    .filter((path) => existsSync(join(path, 'nats')) && isInStore(path, store) && !existsSync(join(path, KEPT_NOTE)))
    .map((path) => ({
      en: `The state directory ${path} contains etcd's data in plain text, next to the encrypted backups. Restart its daemon without --state-dir, which moves the directory. If no host uses it any more, delete it.`,
      zh: `状态目录 ${path} 以明文保存着 etcd 的数据，且位于加密备份旁。请不带 --state-dir 重启其守护进程，该目录会被移走。如果已没有主机使用它，请将其删除。`,
    }));
}
