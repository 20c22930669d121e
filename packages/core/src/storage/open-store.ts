import { resolve } from 'node:path';
import { loadFailure } from './common/load-sdk.ts';
import { closedOnDispose, type OpenedStore } from './common/opened-store.ts';
import { STORE_PROVIDERS, type RemoteProviderName } from './providers/providers.ts';
import { EtcdOpsError } from '../base/errors.ts';
import { meteredStore } from './metered-store.ts';
import type { ObjectStore } from './common/object-store.ts';
import type { OpenStoreOptions } from './common/store-meter.ts';
import type { RemoteStoreSpec, SpecOf, StoreSpec } from './common/store-spec.ts';
import type { Adapter } from './remote/adapter.ts';
import { namingStore } from './remote/naming-store.ts';

/** Loads the adapter of each provider in `REMOTE_PROVIDERS`. */
const ADAPTERS: { [Name in RemoteProviderName]: () => Promise<Adapter<SpecOf<Name>>> } = {
  S3: async () => (await import('./s3/s3-adapter.ts')).s3Adapter,
  OSS: async () => (await import('./oss/oss-adapter.ts')).ossAdapter,
  ABS: async () => (await import('./azure/azure-adapter.ts')).azureAdapter,
  GCS: async () => (await import('./gcs/gcs-adapter.ts')).gcsAdapter,
};

/**
 * Opens a store from its configuration, without sending a request. The provider's adapter is loaded on demand, so that a process loads no
 * unused SDK. Open each store only once per process, because each instance enforces its limits separately.
 * @throws EtcdOpsError CONFIG_INVALID for a provider that this version does not support, STORE_FAILED if its SDK cannot be loaded.
 */
export async function openStore(spec: StoreSpec, options: OpenStoreOptions = {}): Promise<OpenedStore> {
  const store = await openUnmetered(spec, options);
  return closedOnDispose(options.meter === undefined ? store : meteredStore(store, options.meter));
}

/**
 * Checks that the credentials named in a store's configuration can be read on this host. No request is sent. Profiles are not checked,
 * because the SDK reads them.
 * @throws EtcdOpsError STORE_CREDENTIALS naming what is missing or unreadable.
 */
export async function checkCredentials(spec: RemoteStoreSpec): Promise<void> {
  const { directory, file } = spec.credentials ?? {};
  const location = directory === undefined ? (file === undefined ? undefined : { file }) : { directory };
  if (location !== undefined) await (await loadAdapter(spec)).checkCredentials(location, spec);
}

async function openUnmetered(spec: StoreSpec, options: OpenStoreOptions): Promise<ObjectStore> {
  if (spec.provider === 'Local') {
    const { LocalStore } = await import('./local/local-store.ts');
    // A service must keep working for its other clusters while one mount hangs, so it limits the concurrent calls to each mount. Commands
    // need no limit. A service is recognised by the option `meter`, which commands never pass.
    const limit =
      options.meter && (await import('./local/mount-limit.ts')).mountLimit(resolve(spec.bucket), options.onRequest);
    return new LocalStore(spec.bucket, { keepsReserve: true, ...(limit && { limit }) });
  }
  // An unknown provider is rejected first, because `namingStore` needs the provider's description.
  requireProvider(spec);
  const open = async () => await (await loadAdapter(spec)).open(spec);
  const [bucket, { remoteStoreOf }] = await Promise.all([
    // `namingStore` records in an error which store has failed.
    namingStore(spec, () => open().catch((error: unknown) => Promise.reject(loadFailure(spec.provider, error)))),
    import('./remote/open-remote.ts'),
  ]);
  return remoteStoreOf(bucket, spec, options);
}

async function loadAdapter(spec: RemoteStoreSpec): Promise<Adapter<RemoteStoreSpec>> {
  requireProvider(spec);
  return await ADAPTERS[spec.provider]();
}

function requireProvider({ provider }: RemoteStoreSpec): void {
  if (Object.hasOwn(ADAPTERS, provider)) return;
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `The store provider ${JSON.stringify(provider)} is not supported by this version`,
      zh: `本版本不支持存储类型 ${JSON.stringify(provider)}`,
    },
    remedy: { en: `Use one of: ${STORE_PROVIDERS.join(', ')}.`, zh: `请使用以下之一：${STORE_PROVIDERS.join('、')}。` },
  });
}
