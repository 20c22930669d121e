import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { StoreSpec } from '@etcd-ops/core';
import { isInStore, stateDirectory } from '@etcd-ops/daemon';
import type { LocalizedText } from '@etcd-ops/texts';

/**
 * Returns a warning for each state directory that lies inside a directory of encrypted backups. Two locations are checked: this host's
 * state directory, and the default state directory.
 */
export function exposedStateNotes(clusterName: string, store: StoreSpec, stateDir: string): LocalizedText[] {
  if (store.provider !== 'Local') return [];
  return [...new Set([stateDir, stateDirectory({ storageProvider: 'Local', bucket: store.bucket, clusterName })])]
    .filter((path) => existsSync(join(path, 'nats')) && isInStore(path, store))
    .map((path) => ({
      en: `The state directory ${path} contains etcd's data in plain text, next to the encrypted backups. Run \`sudo etcd-ops init\` again on its host, or see docs/operations/encryption.md#the-state-directory.`,
      zh: `状态目录 ${path} 以明文保存着 etcd 的数据，且位于加密备份旁。请在其主机上再次运行 \`sudo etcd-ops init\`，或参见 docs/zh/operations/encryption.md#the-state-directory。`,
    }));
}
