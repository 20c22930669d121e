import { join } from 'node:path';
import { systemFolderFor } from './temporary-folder.ts';

const PREFIXES = { password: 'etcd-ops-secret-', init: 'etcd-ops-init-' };
/** `mkdtemp` appends six characters. */
const FILE_IN_FOLDER = new RegExp(`/(?:${Object.values(PREFIXES).join('|')})\\w{6}/[^/]+$`);

/** Returns the prefix for `mkdtemp` of a folder in which a command keeps typed secrets until it ends. */
export function secretFolderPrefix(use: keyof typeof PREFIXES): string {
  return join(systemFolderFor('small files'), PREFIXES[use]);
}

/** Returns whether a file lies in such a folder. The name carries that fact, because only the path reaches child processes. */
export function isInSecretFolder(path: string): boolean {
  return FILE_IN_FOLDER.test(path);
}
