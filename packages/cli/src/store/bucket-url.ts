import { resolve } from 'node:path';
import { schemeOf } from '@etcd-ops/core/providers';
import type { RepositoryOptions } from '../options/repository-options.ts';

/** Returns a single `--bucket` value that includes the provider, the bucket and the folder. */
export function bucketUrl(options: Pick<RepositoryOptions, 'storageProvider' | 'bucket' | 'storeFolder'>): string {
  const { storageProvider, bucket, storeFolder } = options;
  if (storageProvider === 'Local') return resolve(bucket);
  return `${schemeOf(storageProvider)}${bucket}${storeFolder === undefined ? '' : `/${storeFolder}`}`;
}
