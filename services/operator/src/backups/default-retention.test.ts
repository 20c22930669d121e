import { clusterSpecSchema } from '@etcd-ops/bus';
import { clusterRecordKey, encodeClusterRecord, EtcdOpsError } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { withRecommendedRetention } from './default-retention.ts';

const WEEK = { pointInTimeWindowMs: 7 * 86_400_000 };
const specOf = (retention: object, bucket = '/b') =>
  clusterSpecSchema.parse({
    version: 1,
    name: 'test',
    endpoints: ['a:2379'],
    store: { provider: 'Local', bucket },
    retention,
  });
const PLAIN = specOf({ ...WEEK, deltaRetention: 'with-base' });
const PRESET = specOf({ ...WEEK, maxBackups: 7 });
const recordOf = (spec?: typeof PLAIN) =>
  encodeClusterRecord({
    version: 1,
    kind: 'cluster',
    cluster: 'test',
    clusterId: '1',
    createdAt: new Date(0).toISOString(),
    ...(spec && { spec }),
  });

test.for<[string, typeof PLAIN, { registered?: typeof PLAIN; record?: Buffer; hasFull?: boolean }]>([
  ['a new repository', PRESET, {}],
  ['a running backup with the preset', PRESET, { registered: PRESET, hasFull: true }],
  ['a running backup without it', PLAIN, { registered: PLAIN }],
  ['a repository with the preset', PRESET, { record: recordOf(PRESET) }],
  ['a repository without it', PLAIN, { record: recordOf(PLAIN) }],
  ['a move to such a repository', PLAIN, { registered: specOf(PRESET.retention, '/old'), record: recordOf(PLAIN) }],
  ['a record without settings', PLAIN, { record: recordOf() }],
  ['a damaged record', PLAIN, { record: Buffer.from('{') }],
  ['backups without a record', PLAIN, { hasFull: true }],
])('%s', async ([, expected, { registered, record, hasFull }], { signal }) => {
  await using dir = tempDir();
  const repository = new TestRepository(dir.file('store'));
  if (record !== undefined) await repository.store.put(clusterRecordKey('test'), record);
  if (hasFull) {
    writeModelStore(dir.file('full'), rowsOfHistory([[{ key: 'a', value: Buffer.from('b') }]]));
    await repository.addFull(dir.file('full'));
  }
  const openStore = async () => repository.store;
  expect(await withRecommendedRetention(PLAIN, { registered, openStore, signal })).toEqual(expected);
});

test('a store that cannot be read decides nothing', async ({ signal }) => {
  const failure = new EtcdOpsError('STORE_UNREACHABLE', { message: 'It is away' });
  const openStore = async () => ({ get: () => Promise.reject(failure) }) as never;
  await expect(withRecommendedRetention(PLAIN, { registered: undefined, openStore, signal })).rejects.toBe(failure);
});
