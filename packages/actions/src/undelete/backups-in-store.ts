import { openMoment, readInventory, type MomentCacheOptions } from '@etcd-ops/core';
import type { BackupRepository } from '../reads/read-context.ts';
import type { UndeleteBackups } from './undelete-backups.ts';

interface StoredBackups {
  cluster: string;
  /** Opens the object store and loads the decryption keys. It is called once, when the backups are first needed. */
  reach: () => Promise<Pick<BackupRepository, 'store' | 'identities'>>;
  cache: MomentCacheOptions;
}

/**
 * Gives an undelete or a rollback access to a repository in our own format. Its `open` returns a moment, which is a read-only view of the
 * keys at one revision. It accepts only a revision, not a time.
 * @param opened Closes the moments when the request has ended.
 */
export function backupsInStore(
  { cluster, reach, cache }: StoredBackups,
  opened: AsyncDisposableStack,
): UndeleteBackups {
  let reached: ReturnType<typeof reach> | undefined;
  const repository = async (): Promise<BackupRepository> => {
    const { store, identities } = await (reached ??= reach());
    return { store, identities, inventory: await readInventory(store, cluster) };
  };
  return {
    repository,
    open: async ({ revision, timeline }) => {
      if (revision === undefined) throw new TypeError('the moment needs a revision');
      const restoreTo = { kind: 'revision' as const, revision, ...(timeline === undefined ? {} : { timeline }) };
      return opened.use(await openMoment({ ...(await repository()), restoreTo, cache }));
    },
  };
}
