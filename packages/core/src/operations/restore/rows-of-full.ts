import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { Identities } from '../../formats/encryption/identities.ts';
import type { RowBlock } from '../../formats/rows/row-block.ts';
import { rowsAbove } from '../../formats/mvcc/rows-above.ts';
import type { FullEntry } from '../../repository/inventory.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { asDamageOf } from '../../base/damaged-object.ts';
import { fetchFull, isStoredPlain } from './fetch-full.ts';

interface FullOptions {
  scratchDir?: string | undefined;
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
}

/** Yields the rows of a full, oldest first. */
export async function* rowsOfFull(store: ObjectStore, full: FullEntry, options: FullOptions): AsyncGenerator<RowBlock> {
  await using file = await fileOfFull(store, full, options);
  yield* rowsOfFile(file.path, full.key);
}

/** Returns the database of a full: the store's own file if it is local and plain, otherwise a copy, which disposing removes. */
export async function fileOfFull(
  store: ObjectStore,
  full: FullEntry,
  { scratchDir = tmpdir(), identities, signal }: FullOptions,
): Promise<{ path: string } & AsyncDisposable> {
  const local = isStoredPlain(full) ? store.localPath?.(full.key) : undefined;
  if (local !== undefined) return { path: local, [Symbol.asyncDispose]: async () => undefined };
  const directory = await mkdtemp(join(scratchDir, 'etcd-ops-full-'));
  const remove = async (): Promise<void> => await rm(directory, { recursive: true, force: true });
  const path = join(directory, 'db');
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
