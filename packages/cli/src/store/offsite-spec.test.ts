import { expect, test } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { snapshotCommand } from '../snapshot/snapshot-command.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { offsiteSpec } from './offsite-spec.ts';

const FIRST =
  '--bucket s3://near/etcd --store-endpoint near.example --store-credentials-file /near.json --store-sse KMS';

async function storeOf(flags: string) {
  const line = await readCommandLine(snapshotCommand, `${FIRST} --offsite-bucket ${flags}`.split(' '), {});
  return line.kind === 'run' && offsiteSpec(line.options as RepositoryOptions)?.store;
}

test.for<[string, object | undefined]>([
  ['s3://far', { provider: 'S3', bucket: 'far', endpoint: 'near.example', credentials: { file: '/near.json' } }],
  [
    's3://far/a --offsite-endpoint far.example',
    { provider: 'S3', bucket: 'far', prefix: 'a', endpoint: 'far.example' },
  ],
  ['gs://far', { provider: 'GCS', bucket: 'far' }],
  ['/mnt/far/', { provider: 'Local', bucket: '/mnt/far' }],
  ['None', undefined],
])('the credentials of the first store go only to its own server: %s', async ([flags, store]) => {
  expect(await storeOf(flags)).toEqual(store);
});

test.for([
  ['far --offsite-region eu-west-1', 'is a local directory'],
  ['nas:/export', 'is a local directory'],
  ['s3://far --offsite-keep 0', '--offsite-keep'],
  ['s3://far --offsite-endpoint https://far.example/path', '--offsite-endpoint cannot be used'],
])('a mistake is named: %s', async ([flags, cause]) => {
  await expect(storeOf(flags!)).rejects.toThrow(cause);
});
