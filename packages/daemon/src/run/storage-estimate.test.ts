import { expect, test } from 'vitest';
import { parseFleet } from '../fleet/fleet-file.ts';
import { estimateStorage, keepsDefaultFulls } from './storage-estimate.ts';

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

test('the estimate adds up all databases, and gives no figure if one is unknown', () => {
  expect(estimateStorage([400e6, 100e6])).toEqual({ willStore: 'at least 120 GB', fullsBytes: 120e9 });
  expect(estimateStorage([400e6, undefined])).toEqual({ willStore: '240 times each database' });
  expect(estimateStorage([])).toEqual({ willStore: '240 times each database' });
});
