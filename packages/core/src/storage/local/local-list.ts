import type { Dirent } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isKeyPart } from '../common/key-rules.ts';
import { isNotThere, throwIfAborted } from '../common/local-errors.ts';
import type { ListOptions, ObjectInfo } from '../common/object-store.ts';
import type { Limit } from './mount-limit.ts';

/** Number of files in one directory whose metadata is read in parallel. */
const STAT_PARALLEL = 32;

export interface ListRequest extends ListOptions {
  /** Absolute path of the directory to list. */
  directory: string;
  /** Key prefix of that directory: empty or ending in `/`. */
  prefix: string;
  limit: Limit;
}

/**
 * Walks a directory in ascending byte order of the keys, and keeps the names of only one directory per level in memory. It skips names that
 * are not valid keys (such as temporary files), symbolic links, and files that are deleted during the walk.
 */
export async function* listDirectory(request: ListRequest): AsyncGenerator<ObjectInfo> {
  const { directory, prefix, after, isIgnored, signal, limit } = request;
  throwIfAborted(signal, 'Listing', prefix);
  const names = (await limit(() => readEntries(directory), signal))
    .map(nameForSorting)
    .filter((name) => isWanted(prefix + name, after) && isIgnored?.(prefix + name) !== true);
  // Sort each directory's name with a trailing slash, so that the keys come out in the order `a-b`, `a/b`, `a0`. Keys are ASCII, so
  // comparing them as strings gives byte order.
  names.sort((left, right) => (left < right ? -1 : 1));
  // Alternate between a batch of files, whose metadata is read in parallel, and the folder that follows them, if any.
  for (let index = 0; index < names.length;) {
    throwIfAborted(signal, 'Listing', prefix);
    const files = nextFileBatch(names, index);
    for (const object of await Promise.all(files.map((name) => limit(() => statObject(directory, prefix, name))))) {
      if (object !== undefined) yield object;
    }
    index += files.length;
    const folder = names[index];
    if (folder === undefined || !folder.endsWith('/')) continue;
    yield* listDirectory({ ...request, directory: join(directory, folder), prefix: prefix + folder });
    index++;
  }
}

/** Returns the file names from `start` on, up to the next folder. */
function nextFileBatch(names: readonly string[], start: number): string[] {
  const files: string[] = [];
  for (
    let index = start;
    index < names.length && files.length < STAT_PARALLEL && !names[index]!.endsWith('/');
    index++
  ) {
    files.push(names[index]!);
  }
  return files;
}

async function readEntries(directory: string): Promise<Dirent[]> {
  try {
    const entries = await readdir(directory, { withFileTypes: true });
    return entries.filter((entry) => (entry.isFile() || entry.isDirectory()) && isKeyPart(entry.name));
  } catch (error) {
    if (isNotThere(error)) return [];
    throw error;
  }
}

function nameForSorting(entry: Dirent): string {
  return entry.isDirectory() ? `${entry.name}/` : entry.name;
}

function isWanted(key: string, after: string | undefined): boolean {
  if (after === undefined || key > after) return true;
  // A folder's name may sort before the key `after` and still contain later keys. That happens if `after` is inside the folder.
  return key.endsWith('/') && after.startsWith(key);
}

async function statObject(directory: string, prefix: string, name: string): Promise<ObjectInfo | undefined> {
  try {
    const found = await lstat(join(directory, name));
    if (!found.isFile()) return undefined;
    return { key: prefix + name, bytes: found.size, modifiedAtMs: Math.floor(found.mtimeMs) };
  } catch (error) {
    if (isNotThere(error)) return undefined;
    throw error;
  }
}
