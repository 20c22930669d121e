import { flagsOfStore, type StoreSpec } from '@etcd-ops/core';
import type { RepositoryOptions } from '../options/repository-options.ts';

/** A store's server-side encryption is kept in `configuredSse` and not in a flag, because `copy` would apply --store-sse to its target. */
type StoreOptions = Omit<RepositoryOptions, 'clusterName'> & { configuredSse?: object };

/** Returns the options that select a configured store. This is the inverse of `storeSpec`, without the upload settings. */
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
