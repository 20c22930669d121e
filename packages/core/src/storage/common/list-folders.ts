import { END_OF_FOLDER } from './key-rules.ts';
import type { ObjectStore } from './object-store.ts';

/**
 * Lists the names of the folders directly below a prefix, in no particular order. It needs at most one request for each folder, however
 * large the folder is.
 * @throws EtcdOpsError of the store.
 */
export async function listFolders(
  store: ObjectStore,
  prefix: string,
  options: { signal?: AbortSignal } = {},
): Promise<string[]> {
  return await (store.folders?.(prefix, options) ?? skipThroughFolders(store, prefix, options));
}

/** Finds the folders one by one, by listing the first key after the previous folder. */
export async function skipThroughFolders(
  store: ObjectStore,
  prefix: string,
  options: { signal?: AbortSignal } = {},
): Promise<string[]> {
  const folders: string[] = [];
  for (let key = await firstKey(store, prefix, options); key !== undefined;) {
    const end = key.indexOf('/', prefix.length);
    if (end !== -1) folders.push(key.slice(prefix.length, end));
    key = await firstKey(store, prefix, {
      ...options,
      after: end === -1 ? key : key.slice(0, end + 1) + END_OF_FOLDER,
    });
  }
  return folders;
}

async function firstKey(
  store: ObjectStore,
  prefix: string,
  options: { after?: string; signal?: AbortSignal },
): Promise<string | undefined> {
  for await (const { key } of store.list(prefix, options)) return key;
  return undefined;
}
