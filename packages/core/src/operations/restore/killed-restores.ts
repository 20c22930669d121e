import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isAtWork, readMarker } from './stage-marker.ts';
import { removeRemains } from './stage-remains.ts';

/** A root may be a whole disk. The search goes level by level, so the deepest directories are those that it leaves out. */
const DIRECTORIES_MAX = 20_000;

export interface KilledRestore {
  /** The working directory, in which the restore was being built. */
  work: string;
  /** The id of its request. */
  request: string;
}

/**
 * Finds the working directories of requested restores in which no other process works. It follows no link, and takes 15 s if one of them
 * is of another host or container. Restores of the command line have no request, and are left to their user.
 */
export async function findKilledRestores(roots: readonly string[], signal: AbortSignal): Promise<KilledRestore[]> {
  const directories = [...roots];
  const found: Promise<KilledRestore[]>[] = [];
  for (const directory of directories) {
    signal.throwIfAborted();
    const marker = directory.endsWith('.part') ? await readMarker(directory) : {};
    if (typeof marker.request === 'string') {
      const killed = { work: directory, request: marker.request };
      found.push(
        isAtWork(directory, marker, { signal }).then(
          (isAlive) => (isAlive ? [] : [killed]),
          () => [],
        ),
      );
      continue;
    }
    for (const entry of await readdir(directory, { withFileTypes: true }).catch(() => [])) {
      if (entry.isDirectory() && directories.length < DIRECTORIES_MAX) directories.push(join(directory, entry.name));
    }
  }
  return (await Promise.all(found)).flat();
}

/**
 * Removes a working directory, unless another request has taken it over. Directories that were already published are complete, and stay.
 * @throws EtcdOpsError TARGET_OCCUPIED if its process works again.
 */
export async function removeKilledRestore({ work, request }: KilledRestore): Promise<void> {
  if ((await readMarker(work)).request !== request) return;
  await removeRemains(work, { onStale: async () => undefined, signal: undefined });
}
