import type { BackupRepository } from '@etcd-ops/actions/reads';
import { flushedBackups, type UndeleteBackups } from '@etcd-ops/actions/undelete';
import { fileAsRepository } from '@etcd-ops/actions/restore';
import { namesFile, openDatabaseFile } from './database-file.ts';
import { readLayout } from '../layouts/read-layout.ts';
import { openRepository } from './open-repository.ts';
import { momentOptionsAt, openSource, type SourceOptions } from './open-source.ts';
import { identitiesOf } from '../options/packing-options.ts';
import { ownWarnings } from '../output/own-warnings.ts';
import { writeStderr } from '../output/say.ts';
import { flushCaptured } from '../store/flush-captured.ts';

/**
 * Gives `undelete` and `rollback` access to the backups that the flags name: a repository, a snapshot file or a data directory.
 * `open` reads the keys at one point in time. `repository` lists the backups. A file or another tool's backups must first be converted to
 * look like our repository (`isImitated`). That is costly, so it is done only to search the history (`isForSearch`).
 * @param opened Collects the resources to close when the command ends.
 */
export function backupsOfFlags(
  options: SourceOptions,
  opened: AsyncDisposableStack,
  signal: AbortSignal,
): UndeleteBackups {
  let converted: BackupRepository | undefined;
  const convertToRepository = async (): Promise<BackupRepository> => {
    if (!namesFile(options)) return { ...opened.use(await openRepository(options, signal)), isImitated: true };
    const { path } = opened.use(await openDatabaseFile(options, { signal, onProgress: () => undefined }));
    return {
      ...(await fileAsRepository(path, { skipHashCheck: true, signal })),
      identities: undefined,
      isImitated: true,
    };
  };
  const backups: UndeleteBackups = {
    isFile: namesFile(options),
    open: async (point) => opened.use(await openSource(momentOptionsAt(point, options), signal)),
    repository: async (isForSearch) => {
      const layout = namesFile(options) || converted !== undefined ? undefined : await readLayout(options, signal);
      if (layout === undefined || layout.foreign !== undefined) {
        return isForSearch ? (converted ??= await convertToRepository()) : undefined;
      }
      return { store: layout.store, inventory: layout.inventory, identities: await identitiesOf(options) };
    },
  };
  if (namesFile(options)) return backups;
  return flushedBackups(
    backups,
    (limit) => flushCaptured(options, { ...limit, signal }),
    (warning) => writeStderr(`etcd-ops: ${ownWarnings([warning]).join('')}\n`),
  );
}
