import { followInventory, openMoment, withReadCache, type MomentCacheOptions } from '@etcd-ops/core';
import type { BackupRepository } from '../reads/read-context.ts';
import type { UndeleteBackups } from './undelete-backups.ts';

interface StoredBackups {
  cluster: string;
  /** Opens the object store and loads the decryption keys. It is called once, when the backups are first needed. */
  reach: () => Promise<Pick<BackupRepository, 'store' | 'identities'>>;
  cache: MomentCacheOptions;
}

/**
 * Gives an undelete or a rollback access to a repository in the format of etcd-ops. Its `open` returns a `Moment`. It accepts only a
 * revision, not a time.
 * @param opened Closes these views when the request has ended.
 */
export function backupsInStore(
  { cluster, reach, cache }: StoredBackups,
  opened: AsyncDisposableStack,
): UndeleteBackups {
  const repository = followRepository({ cluster, reach });
  return {
    repository,
    open: async ({ revision, timeline }) => {
      if (revision === undefined) throw new TypeError('the moment needs a revision');
      const restoreTo = { kind: 'revision' as const, revision, ...(timeline === undefined ? {} : { timeline }) };
      return opened.use(await openMoment({ ...(await repository(false)), restoreTo, cache }));
    },
  };
}

/** Works like `followInventory`, but opens the store only when the backups are first needed. */
export function followRepository(
  { cluster, reach }: Omit<StoredBackups, 'cache'>,
  signal?: AbortSignal,
): (isFresh: boolean) => Promise<BackupRepository> {
  const open = async () => {
    const { store, identities } = await reach();
    return { store: withReadCache(store), identities, list: followInventory(store, cluster, signal) };
  };
  let opened: ReturnType<typeof open> | undefined;
  return async (isFresh) => {
    const { list, ...access } = await (opened ??= open());
    return { ...access, inventory: await list(isFresh) };
  };
}
