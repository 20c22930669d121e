import { providerOf } from '../providers/providers.ts';
import type { StoreSpec } from './store-spec.ts';

/** Returns the command-line flags that select a configured store, keyed by their camel-case names. Credentials appear only as paths. */
export function flagsOfStore(store: StoreSpec): Record<string, string | true> {
  const location = { storageProvider: store.provider, bucket: store.bucket };
  if (store.provider === 'Local') return location;
  const settings: Readonly<Record<string, unknown>> = store;
  const ofProvider = Object.entries(providerOf(store.provider).flags).map(([key, { setting, values }]) => {
    const set = settings[setting];
    return [key, values === undefined ? set : Object.keys(values).find((given) => values[given] === set)] as const;
  });
  const flags = Object.entries({
    ...location,
    ...Object.fromEntries(ofProvider),
    storeInsecureSkipVerify: store.insecureSkipVerify === true || undefined,
    storeFolder: store.prefix,
    storeEndpoint: store.endpoint,
    storeRegion: store.region,
    storeCacert: store.caFile,
    storeCredentialsDir: store.credentials?.directory,
    storeCredentialsFile: store.credentials?.file,
    storeProfile: store.credentials?.profile,
  });
  return Object.fromEntries(flags.flatMap(([key, value]) => (value === undefined ? [] : [[key, value]])));
}
