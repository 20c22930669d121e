import { flagsOfStore, type StoreSpec } from '@etcd-ops/core';
import type { RepositoryOptions } from '../options/repository-options.ts';

/** A store's own server-side encryption is no flag here, because `copy` would apply --store-sse to its target. */
type StoreOptions = Omit<RepositoryOptions, 'clusterName'> & { configuredSse?: object };

/** Returns the flags that lead to a configured store: the opposite of `storeSpec`, without the settings for uploads. */
export function optionsOfStore(store: StoreSpec): StoreOptions {
  return {
    storageProvider: store.provider,
    bucket: store.bucket,
    storeInsecureSkipVerify: false,
    storeAddressing: 'auto',
    storeChecksums: 'auto',
    ...flagsOfStore(store),
    ...(store.provider !== 'Local' && store.sse && { configuredSse: store.sse }),
  };
}
