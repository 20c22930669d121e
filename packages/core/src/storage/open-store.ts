import { EtcdOpsError } from '../base/errors.ts';
import { meteredStore } from './metered-store.ts';
import type { ObjectStore } from './common/object-store.ts';
import type { OpenStoreOptions } from './common/store-meter.ts';
import { STORE_PROVIDERS, type StoreSpec } from './common/store-spec.ts';

/**
 * Opens the store of a spec without sending a request. The adapter's code is loaded only here, so that a process loads no unused SDK. Open
 * each store only once per process, because its limits apply per instance.
 * @throws EtcdOpsError CONFIG_INVALID for a provider that this version does not support.
 */
export async function openStore(spec: StoreSpec, options: OpenStoreOptions = {}): Promise<ObjectStore> {
  const store = await openPlain(spec, options);
  return options.meter === undefined ? store : meteredStore(store, options.meter);
}

async function openPlain(spec: StoreSpec, options: OpenStoreOptions): Promise<ObjectStore> {
  const { provider } = spec;
  switch (provider) {
    case 'Local': {
      const { LocalStore } = await import('./local/local-store.ts');
      return new LocalStore(spec.bucket, { keepsReserve: true });
    }
    case 'S3': {
      const [{ S3Bucket }, { remoteStoreOf }] = await Promise.all([
        import('./s3/s3-bucket.ts'),
        import('./remote/open-remote.ts'),
      ]);
      return remoteStoreOf(new S3Bucket(spec), spec, options);
    }
    case 'OSS': {
      const [{ openOssBucket }, { remoteStoreOf }] = await Promise.all([
        import('./oss/oss-open.ts'),
        import('./remote/open-remote.ts'),
      ]);
      return remoteStoreOf(await openOssBucket(spec), spec, options);
    }
    default:
      throw new EtcdOpsError('CONFIG_INVALID', {
        message: `The store provider ${JSON.stringify(provider satisfies never)} is not supported by this version`,
        remedy: `Use one of: ${STORE_PROVIDERS.join(', ')}.`,
      });
  }
}
