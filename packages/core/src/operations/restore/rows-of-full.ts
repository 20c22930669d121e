import { prefetch } from '../../base/prefetch.ts';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { RowBlock } from '../../formats/rows/row-block.ts';
import { rowsAbove } from '../../formats/mvcc/rows-above.ts';
import type { FullEntry } from '../../repository/inventory.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { asDamageOf } from '../../base/damaged-object.ts';
import { fetchFull, isStoredPlain } from './fetch-full.ts';
import { makeScratch } from '../../disk/scratch-directory.ts';

interface FullOptions {
  scratchDir?: string | undefined;
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * The limit on the temporary disk space for full snapshots that are unpacked in advance. A snapshot that exceeds the limit is unpacked by
 * itself, with no others at the same time.
 */
const UNPACKED_BYTES_MAX = 32 * 1024 * 1024;

/** Yields a reader for the rows in each full snapshot, oldest first. A snapshot can be read only until the next snapshot is requested. */
export async function* rowsOfFulls(
  store: ObjectStore,
  fulls: readonly FullEntry[],
  options: FullOptions,
): AsyncGenerator<Iterable<RowBlock>, void, undefined> {
  const files = prefetch(
    fulls,
    async (full, signal) => ({ ...(await fileOfFull(store, full, { ...options, signal })), key: full.key }),
    {
      bytesOf: ({ manifest }) => manifest.plainBytes,
      bytesMax: UNPACKED_BYTES_MAX,
      discard: (file) => file[Symbol.asyncDispose](),
      signal: options.signal,
    },
  );
  for await (const fetched of files) {
    await using file = fetched;
    yield rowsOfFile(file.path, file.key);
  }
}

/**
 * Returns the database file of a full snapshot. That is the stored file itself if it is local, uncompressed and unencrypted. Otherwise it
 * is a copy, which is deleted when the result is disposed.
 */
export async function fileOfFull(
  store: ObjectStore,
  full: FullEntry,
  { scratchDir, identities, signal }: FullOptions,
): Promise<{ path: string } & AsyncDisposable> {
  const local = isStoredPlain(full) ? store.localPath?.(full.key) : undefined;
  if (local !== undefined) return { path: local, [Symbol.asyncDispose]: async () => undefined };
  const scratch = await makeScratch(scratchDir);
  const remove = async (): Promise<void> => await scratch[Symbol.asyncDispose]();
  const path = scratch.file('db');
  try {
    await fetchFull({ store, full, path, verify: true, skipHashCheck: false, identities, signal });
  } catch (error) {
    await remove();
    throw error;
  }
  return { path, [Symbol.asyncDispose]: remove };
}

function* rowsOfFile(path: string, objectKey: string): Generator<RowBlock> {
  try {
    using file = BoltFile.open(path);
    yield* rowsAbove(file, 0);
  } catch (error) {
    throw asDamageOf(objectKey, error);
  }
}
