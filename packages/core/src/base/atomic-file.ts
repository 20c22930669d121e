import { randomUUID } from 'node:crypto';
import { open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';

/**
 * Writes a small file atomically: after a crash, either the whole old or the whole new content is there. Steps: temporary file in the same
 * directory, fsync, rename, fsync of the directory. The mode is 0600, or 0640 with a `readerGid`. Errors are those of node:fs.
 */
export async function writeFileAtomic(
  path: string,
  bytes: Uint8Array,
  { readerGid }: { readerGid?: number | undefined } = {},
): Promise<void> {
  // A random name, because in containers that share a volume several processes may have the same id.
  const temporary = `${path}.${randomUUID()}.tmp`;
  try {
    const file = await open(temporary, 'wx', 0o600);
    try {
      if (readerGid !== undefined) {
        await file.chown(-1, readerGid);
        await file.chmod(0o640);
      }
      await file.writeFile(bytes);
      await file.sync();
    } finally {
      await file.close();
    }
    await renameDurably(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}

/** Renames within one file system and syncs both directories, so that the change is durable. */
export async function renameDurably(from: string, to: string): Promise<void> {
  await rename(from, to);
  await syncDirectory(dirname(to));
  if (dirname(from) !== dirname(to)) await syncDirectory(dirname(from));
}

/** Syncs a directory. A new or renamed file is durable only after that. */
export async function syncDirectory(path: string): Promise<void> {
  await using directory = await open(path, 'r');
  await directory.sync();
}
