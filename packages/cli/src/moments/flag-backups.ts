import type { BackupRepository } from '@etcd-ops/actions/reads';
import { flushedBackups, type UndeleteBackups } from '@etcd-ops/actions/undelete';
import { fileAsRepository } from '@etcd-ops/actions/restore';
import { followInventory, type Inventory, type ObjectStore } from '@etcd-ops/core';
import { namesFile, openDatabaseFile } from './database-file.ts';
import { readLayout, type ReadLayout } from '../layouts/read-layout.ts';
import { openRepository } from './open-repository.ts';
import { momentOptionsAt, openSource, type SourceOptions } from './open-source.ts';
import { identitiesOf } from '../options/packing-options.ts';
import { sayWarnings } from '../output/own-warnings.ts';
import { flushCaptured } from '../store/flush-captured.ts';

/**
 * Gives `undelete` and `rollback` access to the backups that the flags specify: a repository, a snapshot file or a data directory. `open`
 * reads the keys at one point in time, and `repository` lists the backups. To be listed, a file or another tool's backups must first be
 * converted to an etcd-ops repository (`isImitated`). The conversion is expensive, so it is done only when the caller needs to search the
 * history of changes (`isForSearch`).
 * @param opened Collects the resources to close when the command ends.
 */
export function backupsOfFlags(
  options: SourceOptions,
  opened: AsyncDisposableStack,
  signal: AbortSignal,
): UndeleteBackups {
  const getLayout = followLayout(options, signal);
  let converted: BackupRepository | undefined;
  const convertToRepository = async (): Promise<BackupRepository> => {
    if (!namesFile(options)) {
      return { ...opened.use(await openRepository(options, signal, await getLayout(false))), isImitated: true };
    }
    const { path } = opened.use(await openDatabaseFile(options, { signal, onProgress: () => undefined }));
    return {
      ...(await fileAsRepository(path, { skipHashCheck: true, signal })),
      identities: undefined,
      isImitated: true,
    };
  };
  const backups: UndeleteBackups = {
    isFile: namesFile(options),
    open: async (point) =>
      opened.use(await openSource(momentOptionsAt(point, options), signal, () => getLayout(false))),
    repository: async (isForSearch) => {
      // `layout` is undefined if there is nothing to list: the source is a file, or has already been converted.
      const layout = namesFile(options) || converted !== undefined ? undefined : await getLayout(isForSearch);
      if (layout === undefined || layout.foreign !== undefined) {
        return isForSearch ? (converted ??= await convertToRepository()) : undefined;
      }
      return { store: layout.store, inventory: layout.inventory, identities: await identitiesOf(options) };
    },
  };
  if (namesFile(options)) return backups;
  // The wrapper asks the daemon to upload its backlog before the backups are read.
  return flushedBackups(
    backups,
    (limit) => flushCaptured(options, { ...limit, signal }),
    (warning) => sayWarnings([warning]),
  );
}

/**
 * Returns a function that opens the store once, and then reuses a recent list of the backups unless `isFresh` is set. The list of another
 * tool's backups is never refreshed.
 */
function followLayout(options: SourceOptions, signal: AbortSignal): (isFresh: boolean) => Promise<ReadLayout> {
  const readers = new Map<ObjectStore, ReturnType<typeof followInventory>>();
  const list = (store: ObjectStore, isFresh = true): Promise<Inventory> => {
    if (!readers.has(store)) readers.set(store, followInventory(store, options.clusterName, signal));
    return readers.get(store)!(isFresh);
  };
  let firstLayout: ReadLayout | undefined;
  return async (isFresh) => {
    if (firstLayout === undefined) return (firstLayout = await readLayout(options, signal, list));
    return firstLayout.foreign === undefined
      ? { ...firstLayout, inventory: await list(firstLayout.store, isFresh) }
      : firstLayout;
  };
}
