import { flagsOfStore, type StoreSpec } from '@etcd-ops/core';
import type { RepositoryOptions } from '../options/repository-options.ts';

/**
 * The options of a configured store. Its server-side encryption is kept in `configuredSse` and not in the option of --store-sse, because
 * `copy` would apply that option to its target too.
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
