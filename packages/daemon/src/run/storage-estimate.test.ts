import { clusterSpecSchema } from '@etcd-ops/bus';
import { clusterRecordKey, encodeClusterRecord, openStore } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { parseFleet } from '../fleet/fleet-file.ts';
import { estimateStorage, findDefaultClusters, keepsDefaultFulls } from './storage-estimate.ts';

test.each([
  { settings: '', isAnnounced: true },
  { settings: 'preset: none', isAnnounced: true },
  { settings: 'preset: recommended', isAnnounced: false },
  { settings: 'defaults: { retention: { keepDaily: 7 } }', isAnnounced: false },
  { settings: 'defaults: { retention: { maxBackups: 48 } }', isAnnounced: false },
  { settings: 'defaults: { snapshots: { codec: zstd } }', isAnnounced: false },
])('with "$settings", the storage is announced: $isAnnounced', ({ settings, isAnnounced }) => {
  const text = `${settings}\nclusters: [{ name: a, endpoints: [a:2379], store: { bucket: /b } }]`;
  expect(parseFleet(text, { name: 'f', directory: '/' }).clusters.map(keepsDefaultFulls)).toEqual([isAnnounced]);
});

test.for<[object | 'no record' | 'a torn record', boolean]>([
  ['no record', true],
  [{}, true],
  [{ maxBackups: 7 }, false],
  [{ policy: 'KeepAlways' }, false],
  ['a torn record', false],
])('in a repository with %j, the default is announced: %s', async ([retention, isAnnounced]) => {
  await using dir = tempDir();
  const fields = {
    version: 1,
    name: 'a',
    endpoints: ['etcd.invalid:1'],
    store: { provider: 'Local', bucket: dir.path },
  };
  const own = clusterSpecSchema.parse(fields);
  await using store = await openStore(own.store);
  if (retention === 'a torn record') await store.put(clusterRecordKey('a'), Buffer.from('torn'));
  if (typeof retention === 'object') {
    const spec = clusterSpecSchema.parse({ ...fields, retention });
    const began = { cluster: 'a', clusterId: '1', createdAt: new Date(0).toISOString() };
    await store.put(clusterRecordKey('a'), encodeClusterRecord({ version: 1, kind: 'cluster', ...began, spec }));
  }
  expect(await findDefaultClusters([own], new AbortController().signal)).toEqual(isAnnounced ? [own] : []);
});

test('the estimate adds up all databases, and gives no figure if one is unknown', () => {
  expect(estimateStorage([400e6, 100e6])).toEqual({ willStore: 'at least 120 GB', fullsBytes: 120e9 });
  expect(estimateStorage([400e6, undefined])).toEqual({ willStore: '240 times each database' });
  expect(estimateStorage([])).toEqual({ willStore: '240 times each database' });
});
