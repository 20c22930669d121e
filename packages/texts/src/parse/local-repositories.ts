import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** Returns whether a folder is a repository of etcd-ops, or of another tool whose backups etcd-ops can read. */
export function isRepository(path: string): boolean {
  // These are the names of the folders at the top of a repository, in each tool's layout.
  return namesIn(path).some((name) => /^(?:t\d{8}|Backup-\d{8}|v2)$/.test(name));
}

/** Returns whether a folder is a local bucket with backups. */
export function containsRepositories(folder: string): boolean {
  return namesIn(folder).some((name) => isRepository(join(folder, name)));
}

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
