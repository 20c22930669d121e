import type { StoreSpec } from '@etcd-ops/core';
import { providerOf } from '@etcd-ops/core/providers';
import type { RepositoryOptions } from '../options/repository-options.ts';

/** A store's own server-side encryption is no flag here, because `copy` would apply --store-sse to its target. */
type StoreOptions = Omit<RepositoryOptions, 'clusterName'> & { configuredSse?: object };

/** Returns the flags that lead to a configured store: the opposite of `storeSpec`, without the settings for uploads. */
export function optionsOfStore(store: StoreSpec): StoreOptions {
  const base: StoreOptions = {
    storageProvider: store.provider,
    bucket: store.bucket,
    storeInsecureSkipVerify: false,
    storeAddressing: 'auto',
    storeChecksums: 'auto',
  };
  if (store.provider === 'Local') return base;
  const { prefix, endpoint, region, caFile, credentials, insecureSkipVerify } = store;
  const { directory, file, profile } = credentials ?? {};
  return {
    ...base,
    storeInsecureSkipVerify: insecureSkipVerify === true,
    ...ownFlagsOf(store),
    ...(store.sse && { configuredSse: store.sse }),
    ...(prefix === undefined ? {} : { storeFolder: prefix }),
    ...(endpoint === undefined ? {} : { storeEndpoint: endpoint }),
    ...(region === undefined ? {} : { storeRegion: region }),
    ...(caFile === undefined ? {} : { storeCacert: caFile }),
    ...(directory === undefined ? {} : { storeCredentialsDir: directory }),
    ...(file === undefined ? {} : { storeCredentialsFile: file }),
    ...(profile === undefined ? {} : { storeProfile: profile }),
  };
}

/** Returns the flags for the settings that only this provider has. */
function ownFlagsOf(store: Exclude<StoreSpec, { provider: 'Local' }>): Partial<StoreOptions> {
  const settings: Readonly<Record<string, unknown>> = store;
  const flags = Object.entries(providerOf(store.provider).flags).map(([key, { setting, values }]) => {
    const set = settings[setting];
    return [key, values === undefined ? set : Object.keys(values).find((given) => values[given] === set)] as const;
  });
  return Object.fromEntries(flags.filter(([, given]) => given !== undefined));
}
