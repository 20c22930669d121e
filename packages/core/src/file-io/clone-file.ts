import { chmod, constants, copyFile, open, rm } from 'node:fs/promises';
import { readAhead, WriteBehind } from './copy-with-hash.ts';

/** Copies a file with mode 0600, as a clone if the file system supports it, or else byte by byte. The copy is not synced. */
export async function cloneOrCopy(source: string, target: string, signal?: AbortSignal): Promise<void> {
  if (await tryClone(source, target)) return;
  await using file = await open(source, 'r');
  await using copy = await WriteBehind.create(target);
  for await (const chunk of readAhead(file, { signal })) await copy.write(chunk);
  await copy.finish(copy.bytes);
}

/**
 * Clones a file without copying its data. The two files share their disk blocks until one of the files is modified. Returns false if
 * cloning is not possible. An existing target is left unchanged.
 */
export async function tryClone(source: string, target: string): Promise<boolean> {
  try {
    await copyFile(source, target, constants.COPYFILE_EXCL | constants.COPYFILE_FICLONE_FORCE);
  } catch {
    // Ignore the error. The caller falls back to a normal copy, which will either succeed or give a better error. If Node created the
    // target file, it has already removed it again.
    return false;
  }
  try {
    // Set the mode explicitly, because a clone inherits the mode of its source.
    await chmod(target, 0o600);
    return true;
  } catch {
    await rm(target, { force: true });
    return false;
  }
}

export async function syncFile(path: string): Promise<void> {
  await using file = await open(path, 'r+');
  await file.sync();
}
