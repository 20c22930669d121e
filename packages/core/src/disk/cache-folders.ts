import { readdirSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';

const CACHE_FOLDER = 'etcd-ops-moments';
export const CACHE_ENTRY = /^m-[0-9a-f]{32}$/;
/** The size in bytes of the blocks that `stat` counts in its `blocks` field. Source: stat(3type). */
const BLOCK_BYTES = 512;

const registeredFolders = new Set<string>();

/**
 * Registers the cache in `directory`, and returns the folder that holds its entries. When this process runs short of disk space, it deletes
 * entries of registered caches. Each user of the host has a separate cache, so a process deletes only the entries of its own user.
 */
export function registerCache(directory: string): string {
  const folder = join(resolve(directory), CACHE_FOLDER);
  registeredFolders.add(folder);
  return folder;
}

export function cacheFolders(): Iterable<string> {
  return registeredFolders;
}

/** Deletes about `bytes` of cache entries from the disk of `path`, oldest first. Returns whether any entry was deleted. */
export function evictCaches(path: string, bytes: number): boolean {
  if (bytes <= 0) return false;
  let freedBytes = 0;
  for (const folder of registeredFolders) {
    try {
      if (statSync(folder).dev !== statSync(path).dev) continue;
      const entries = readdirSync(folder).flatMap((name) => (CACHE_ENTRY.test(name) ? join(folder, name) : []));
      for (const entry of entries.toSorted((left, right) => statSync(left).mtimeMs - statSync(right).mtimeMs)) {
        if (freedBytes >= bytes) break;
        freedBytes += allocatedBytes(entry);
        rmSync(entry, { recursive: true, force: true });
      }
    } catch {
      // Ignore the error: either the cache was never created, or another process is emptying it.
    }
  }
  return freedBytes > 0;
}

/** Returns the disk space of a file or directory tree, not counting holes in sparse files. Returns 0 if the path cannot be read. */
export function allocatedBytes(path: string): number {
  try {
    return (statSync(path).isFile() ? [''] : readdirSync(path, { recursive: true, encoding: 'utf8' }))
      .map((name) => statSync(join(path, name), { throwIfNoEntry: false })?.blocks ?? 0)
      .reduce((sum, blocks) => sum + blocks * BLOCK_BYTES, 0);
  } catch {
    return 0;
  }
}
