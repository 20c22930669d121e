import { MirrorTarget } from '@etcd-ops/etcd-client/mirror-records';
import { MemoryEtcd } from '@etcd-ops/etcd-client/testing';
import { expect, test } from 'vitest';
import { keysForMirror, loadTarget } from './restored-target.ts';
import { asRevisions, modelBackups } from './testing/model-backups.ts';

test('a restored target continues at its revision, without the requests and records that the source had as a target', async () => {
  await using backups = modelBackups();
  await backups.of(asRevisions([[]])).addFull(2);
  const { plan } = await backups.options.repository.find({ kind: 'latest' }, { signal: new AbortController().signal });
  const etcd = new MemoryEtcd();
  const ofSource = ['/etcd-ops/mirror/prod/orders', '/etcd-ops/mirror/other/checkpoint', '/etcd-ops/mirrors', 'z'];
  const promoted = Buffer.from(JSON.stringify({ version: 1, promotedMs: 1 }));
  etcd.commit(ofSource.map((key) => ({ key: Buffer.from(key), value: promoted, lease: 0n })));
  const restored = { clusterId: 5n, leases: new Map([[10n, 60]]) };
  etcd.commit(keysForMirror({ name: 'prod', cluster: 'test', plan }, restored).map((one) => ({ ...one, lease: 0n })));

  const target = new MirrorTarget(etcd.keys, { name: 'prod' });
  await target.load();
  expect(target.requests).toEqual({ version: 1 });
  await loadTarget(target, etcd.keys);
  expect(target.checkpoint).toMatchObject({ revision: 2, leases: 'keep', source: { clusterId: '1', timeline: 1 } });
  expect(etcd.pairs().map(({ key }) => String(key))).toEqual([
    '/etcd-ops/mirror/prod/checkpoint',
    '/etcd-ops/mirror/prod/lease/a',
    '/etcd-ops/mirrors',
    'z',
  ]);
});
