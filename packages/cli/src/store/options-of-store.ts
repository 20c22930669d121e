import { flagsOfStore, type StoreSpec } from '@etcd-ops/core';
import type { RepositoryOptions } from '../options/repository-options.ts';

/**
 * The options of a configured store. The store's server-side encryption is kept in `configuredSse` instead of `storeSse`, because `copy`
 * would apply `storeSse` to its target store too.
 */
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
