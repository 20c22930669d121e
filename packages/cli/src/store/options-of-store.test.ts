import type { StoreSpec } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { optionsOfStore } from './options-of-store.ts';
import { storeSpec } from './store-spec.ts';

test.each<StoreSpec>([
  { provider: 'Local', bucket: '/var/backups/etcd' },
  { provider: 'S3', bucket: 'backups', prefix: 'fleet', region: 'eu-1', forcePathStyle: true, checksums: 'md5' },
  {
    provider: 'S3',
    bucket: 'backups',
    caFile: '/ca.crt',
    credentials: { directory: '/keys' },
    insecureSkipVerify: true,
  },
  { provider: 'S3', bucket: 'backups', sse: { mode: 'KMS', kmsKeyId: 'ours' } },
  { provider: 'OSS', bucket: 'backups', endpoint: 'oss.example.com', addressing: 'cname', credentials: { file: '/k' } },
  { provider: 'ABS', bucket: 'backups', account: 'acme', endpoint: 'http://127.0.0.1:1/acme' },
  { provider: 'GCS', bucket: 'backups', endpoint: 'http://127.0.0.1:1/storage/v1/' },
])('the flags of a store lead to the same store: %o', (store) => {
  expect(storeSpec({ ...optionsOfStore(store), clusterName: 'prod' })).toEqual(store);
});
