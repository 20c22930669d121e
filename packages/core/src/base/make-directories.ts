import { mkdirSync, statSync } from 'node:fs';
import { mkdir, stat } from 'node:fs/promises';
import { dirname } from 'node:path';

/**
 * Creates a directory and its missing parents, as `mkdir -p` does. In Node 24.12, the oldest supported version, the `recursive` option
 * retries forever if a parent exists but accepts no new entries, as in /proc or in a deleted working directory. Node 24.24 does not.
 * @returns the topmost directory that was created, or undefined if all existed.
 */
export async function makeDirectories(path: string, mode = 0o777): Promise<string | undefined> {
  try {
    return await makeOne(path, mode);
  } catch (error) {
    if (!lacksParent(path, error)) throw error;
    const top = await makeDirectories(dirname(path), mode);
    const own = await makeOne(path, mode);
    return top ?? own;
  }
}

/** The blocking form of `makeDirectories`. */
export function makeDirectoriesSync(path: string, mode = 0o777): void {
  try {
    makeOneSync(path, mode);
  } catch (error) {
    if (!lacksParent(path, error)) throw error;
    makeDirectoriesSync(dirname(path), mode);
    makeOneSync(path, mode);
  }
}

function lacksParent(path: string, error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOENT' && dirname(path) !== path;
}

/**
 * Creates one directory, and accepts one that already exists. It cannot rely on EEXIST, because some file systems check permissions first
 * and report a different error.
 */
async function makeOne(path: string, mode: number): Promise<string | undefined> {
  try {
    await mkdir(path, mode);
    return path;
  } catch (error) {
    if ((await stat(path).catch(() => undefined))?.isDirectory()) return undefined;
    throw error;
  }
}

function makeOneSync(path: string, mode: number): void {
  try {
    mkdirSync(path, mode);
  } catch (error) {
    if (!isDirectorySync(path)) throw error;
  }
}

function isDirectorySync(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    return false;
  }
}
