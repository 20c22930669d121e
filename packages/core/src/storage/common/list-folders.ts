import type { ObjectStore } from './object-store.ts';

/**
 * Lists the names of the folders directly below a prefix, in no particular order. It takes at most one request for each folder, whatever
 * its size.
 * @throws EtcdOpsError of the store.
 */
export async function listFolders(
  store: ObjectStore,
  prefix: string,
  options: { signal?: AbortSignal } = {},
): Promise<string[]> {
  if (store.folders !== undefined) return await store.folders(prefix, options);
  const folders: string[] = [];
  for (let key = await firstKey(store, prefix, options); key !== undefined;) {
    const end = key.indexOf('/', prefix.length);
    if (end !== -1) folders.push(key.slice(prefix.length, end));
    // '0' follows '/' in byte order, so this sorts after every key of the folder.
    key = await firstKey(store, prefix, { ...options, after: end === -1 ? key : `${key.slice(0, end)}0` });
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
