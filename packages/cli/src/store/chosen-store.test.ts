import { clusterSpecSchema } from '@etcd-ops/bus';
import { clusterRecordKey, encodeClusterRecord, LocalStore, type ClusterRecord } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/local-servers';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { retentionZone } from '../retention/retention-zone.ts';
import { chosenStoreSpec, type ChosenStoreOptions } from './chosen-store.ts';

async function world() {
  const scratch = tempDir();
  const bucket = scratch.file('first');
  const store = new LocalStore(bucket);
  const far = { provider: 'S3', bucket: 'off-site', endpoint: 'https://s3.example.com' } as const;
  const spec = clusterSpecSchema.parse({
    version: 1,
    name: 'prod',
    endpoints: ['http://127.0.0.1:2379'],
    store: { provider: 'Local', bucket },
    destinations: [
      { name: 'near', store: { provider: 'Local', bucket: scratch.file('near') } },
      { name: 'far', store: far },
      { name: 'offsite-copy', store: { ...far, prefix: 'fleet' } },
    ],
    timezone: 'Asia/Shanghai',
  });
  const record = { version: 1, kind: 'cluster', clusterId: 'cdf8', createdAt: '2026-11-20T06:00:00.000Z' } as const;
  const write = async (cluster: string, more: Partial<ClusterRecord>): Promise<void> => {
    await store.put(clusterRecordKey(cluster), encodeClusterRecord({ ...record, cluster, ...more }));
  };
  await write('prod', { spec });
  await write('old', {});
  const options = (clusterName: string, destination?: string): ChosenStoreOptions =>
    ({
      storageProvider: 'Local',
      bucket,
      clusterName,
      ...(destination === undefined ? {} : { destination }),
    }) as ChosenStoreOptions;
  return { store, options, far, bucket, near: scratch.file('near'), [Symbol.asyncDispose]: () => scratch.remove() };
}

test('the location of a destination comes from the configuration stored with the backups', async () => {
  await using at = await world();
  expect(await chosenStoreSpec(at.options('prod'))).toEqual({ provider: 'Local', bucket: at.bucket });
  expect(await chosenStoreSpec(at.options('prod', 'near'))).toEqual({ provider: 'Local', bucket: at.near });
  expect(await chosenStoreSpec(at.options('prod', 'far'))).toEqual(at.far);
  expect(await chosenStoreSpec(at.options('prod', 'offsite-copy'))).toMatchObject({ prefix: 'fleet' });
});

test('a missing configuration or destination is reported with a remedy', async () => {
  await using at = await world();
  await expect(chosenStoreSpec(at.options('prod', 'moon'))).rejects.toMatchObject({
    code: 'CONFIG_INVALID',
    message: 'The cluster prod has no destination moon; its copy destinations are near, far, offsite-copy',
  });
  for (const [cluster, why] of [
    ['old', /its record cluster\.json holds no configuration/],
    ['unknown', /it contains no repository of unknown/],
  ] as const) {
    await expect(chosenStoreSpec(at.options(cluster, 'far'))).rejects.toMatchObject({
      code: 'CONFIG_INVALID',
      message: expect.stringMatching(why),
      remedy: expect.stringContaining('--bucket'),
    });
  }
});

test('when the first store is unavailable, the error explains how to name the destination directly', async () => {
  await using at = await world();
  // A symbolic link to itself, which cannot be resolved.
  symlinkSync('broken', join(at.bucket, 'broken'));
  await expect(chosenStoreSpec(at.options('broken', 'near'))).rejects.toMatchObject({
    code: 'STORE_FAILED',
    message: expect.stringContaining('the location of the destination near is recorded in the primary store') as string,
    remedy: expect.stringContaining(
      "Instead of --destination, specify the destination's own --storage-provider and --bucket",
    ) as string,
  });
});

test('retention uses the time zone of the flag, else of the configuration, else UTC', async () => {
  await using at = await world();
  const zone = async (clusterName: string, timezone?: string): Promise<string> =>
    await retentionZone(at.store, { clusterName, ...(timezone === undefined ? {} : { timezone }) });
  expect(await zone('prod', 'Europe/Berlin')).toBe('Europe/Berlin');
  expect(await zone('prod')).toBe('Asia/Shanghai');
  expect([await zone('old'), await zone('unknown')]).toEqual(['UTC', 'UTC']);
});
