import { execFile } from 'node:child_process';
import { appendFile, mkdir, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';

const run = promisify(execFile);
/** The size is only a limit, because a tmpfs allocates memory as it is written. */
const SIZE = 'size=4g';
const FILLER = Buffer.alloc(8 * 1024 * 1024);

/** Mounts a separate file system on a folder. The process needs its own mount namespace, which `bin/chaos` provides. */
export async function mountDisk(path: string, size = SIZE): Promise<AsyncDisposable> {
  await mkdir(path, { recursive: true });
  await run('mount', ['-t', 'tmpfs', '-o', `${size},mode=700`, 'none', path]);
  return { [Symbol.asyncDispose]: async () => void (await run('umount', ['--lazy', path])) };
}

export async function resizeDisk(path: string, size = SIZE): Promise<void> {
  await run('mount', ['-o', `remount,${size}`, path]);
}

/** Keeps a mounted disk full for a time, like another program that uses any space that becomes free. */
export async function fillDisk(path: string, ms: number): Promise<void> {
  const { blocks, bfree, bsize } = await statfs(path);
  await resizeDisk(path, `size=${(blocks - bfree) * bsize + FILLER.length}`);
  for (const endMs = Date.now() + ms; Date.now() < endMs; await delay(250)) {
    await appendFile(join(path, 'filler'), FILLER).catch(() => undefined);
  }
  await rm(join(path, 'filler'));
  await resizeDisk(path);
}
