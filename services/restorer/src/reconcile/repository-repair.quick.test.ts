import { LocalStore, readClusterRecord } from '@etcd-ops/core';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { RepositoryRepair } from './repository-repair.ts';

test('a loss is recorded once, also late, but never over a later format', skipFor(missingServers()), async () => {
  await using fixture = await ServiceFixture.start({ spec: { name: 'test', endpoints: ['127.0.0.1:1'] } });
  const store = new LocalStore(fixture.spec.store.bucket);
  await store.put('test/full', Buffer.from('full'));
  const context = await fixture.createContext('restorer');
  const repair = new RepositoryRepair(context);
  const reconcile = async (chain: string, record?: string) =>
    await repair.reconcile({
      spec: fixture.spec,
      store,
      line: { capture: { watching: true }, last: {} },
      reading: { invariants: { chain }, problems: [] },
      inventory: { cluster: 'test', timelines: [] },
      backups: {
        chain: {},
        newestFull: { key: 'test/full' },
        record: record ?? (await readClusterRecord(store, 'test')) ?? {},
      },
    } as never);

  vi.spyOn(store, 'put').mockRejectedValueOnce(new Error('The store is away'));
  await expect(reconcile('no')).rejects.toThrow('away');
  expect([await reconcile('yes'), await reconcile('yes')]).toEqual([true, false]);
  expect(await readClusterRecord(store, 'test')).toMatchObject({ losses: [{ what: 'chain' }] });

  const later = Buffer.from('{"version":2}');
  await store.put('test/cluster.json', later);
  await reconcile('yes', 'missing');
  expect(await reconcile('yes', 'later-format')).toBe(false);
  expect(await store.get('test/cluster.json')).toEqual(later);
});
