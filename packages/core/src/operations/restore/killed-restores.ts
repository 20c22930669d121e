import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isAtWork, readMarker } from './stage-marker.ts';
import { removeRemains } from './stage-remains.ts';

/**
 * The maximum number of directories to search, because the search may start at the root of a whole disk. It is breadth-first, so if the
 * limit is reached, the deepest directories are skipped.
 */
const DIRECTORIES_MAX = 20_000;

export interface KilledRestore {
  /** The working directory in which the killed restore was building its result. */
  work: string;
  /** The ID of the restore request. */
  request: string;
}

/**
 * Finds the working directories that were left behind when the restorer service was killed during a restore. It follows no symbolic links.
 * If a directory was created on another host or in another container, checking that its process is dead takes 15 s. Directories of restores
 * from the command line are not returned, because they have no request ID. The user has to delete those.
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
 * Deletes the working directory of a killed restore, unless another request has taken it over. Data directories that were already moved to
 * their final paths are complete, and are kept.
 * @throws EtcdOpsError TARGET_OCCUPIED if the restore's process has resumed.
 */
export async function removeKilledRestore({ work, request }: KilledRestore): Promise<void> {
  if ((await readMarker(work)).request !== request) return;
  await removeRemains(work, { onStale: async () => undefined, signal: undefined });
}
