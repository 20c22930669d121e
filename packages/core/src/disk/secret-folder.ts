import { join } from 'node:path';
import { systemFolderFor } from './temporary-folder.ts';

const PREFIXES = { password: 'etcd-ops-secret-', init: 'etcd-ops-init-' };
/**
 * Matches the path of a file in a directory for secrets. The directory's name is a prefix plus the six characters that `mkdtemp` appends.
 */
const FILE_IN_FOLDER = new RegExp(`/(?:${Object.values(PREFIXES).join('|')})\\w{6}/[^/]+$`);

/** Returns the `mkdtemp` prefix of a directory for secrets that the user typed. The command keeps them there until it exits. */
export function secretFolderPrefix(use: keyof typeof PREFIXES): string {
  return join(systemFolderFor('small files'), PREFIXES[use]);
}

/**
 * Returns whether a file is in a temporary directory for secrets that the user typed. The check uses the directory's name, because child
 * processes receive only the path.
 */
export function isInSecretFolder(path: string): boolean {
  return FILE_IN_FOLDER.test(path);
}
