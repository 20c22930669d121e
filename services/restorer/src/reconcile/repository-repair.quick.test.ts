import { encodeClusterRecord, LocalStore, readClusterRecord } from '@etcd-ops/core';
import { ServiceFixture } from '@etcd-ops/service-kit/testing';
import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { clusterKey, clusterSpecs } from '@etcd-ops/bus';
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

test(
  'a changed retention is recorded ahead of its collection, unless it may be temporary',
  skipFor(missingServers()),
  async () => {
    await using fixture = await ServiceFixture.start({
      spec: { name: 'test', endpoints: ['127.0.0.1:1'], retention: { keepLast: 5 } },
    });
    const { store, spec: recorded } = fixture;
    const record = {
      version: 1,
      kind: 'cluster',
      cluster: 'test',
      clusterId: '7',
      createdAt: new Date(0).toISOString(),
      spec: recorded,
    } as const;
    await store.put('test/cluster.json', encodeClusterRecord(record));
    await store.put('test/full', Buffer.from('full'));
    const repair = new RepositoryRepair(await fixture.createContext('restorer'));
    const isRecorded = async (keepLast: number, { watching = true, allowStale = false } = {}) =>
      await repair.reconcile({
        spec: {
          ...recorded,
          retention: { ...recorded.retention, keepLast },
          snapshots: { ...recorded.snapshots, allowStale },
        },
        store,
        line: { capture: { watching }, last: {} },
        reading: { invariants: {}, problems: [] },
        inventory: { cluster: 'test', timelines: [] },
        backups: { record, newestFull: { key: 'test/full' } },
      } as never);
    const edited = { ...recorded, retention: { ...recorded.retention, keepLast: 4 } };
    await clusterSpecs(fixture.bus).put(clusterKey('test'), edited);
    expect([
      await isRecorded(5),
      await isRecorded(4, { watching: false }),
      await isRecorded(4, { allowStale: true }),
    ]).toEqual([false, false, false]);
    expect(await readClusterRecord(store, 'test')).toEqual(record);
    expect(await isRecorded(4)).toBe(true);
    expect(await readClusterRecord(store, 'test')).toMatchObject({ heldRetentions: [{ retention: { keepLast: 5 } }] });
    expect(await isRecorded(6)).toBe(true);
  },
);

test('a record that was not written yet is not lost', skipFor(missingServers()), async () => {
  await using fixture = await ServiceFixture.start({ spec: { name: 'test', endpoints: ['127.0.0.1:1'] } });
  const { store, spec } = fixture;
  await store.put('test/full', Buffer.from('full'));
  const context = await fixture.createContext('restorer');
  const lossesBeside = async (cause: string, repair = new RepositoryRepair(context)) => {
    await repair.reconcile({
      spec,
      store,
      line: { capture: { watching: true }, last: {} },
      reading: { invariants: {}, problems: [] },
      inventory: { cluster: 'test', timelines: [{ timeline: 1, record: {}, fulls: [{ manifest: { cause } }] }] },
      backups: { chain: {}, newestFull: { key: 'test/full' }, record: 'missing' },
    } as never);
    return (await readClusterRecord(store, 'test'))!.losses?.map(({ what }) => what);
  };
  expect(await lossesBeside('import')).toBeUndefined();
  expect(await lossesBeside('schedule'), 'written after the reading').toBeUndefined();

  const repair = new RepositoryRepair(context);
  await store.delete(['test/cluster.json']);
  expect(await lossesBeside('schedule', repair), 'deleted while no daemon ran').toEqual(['records']);
  await store.delete(['test/cluster.json']);
  expect(await lossesBeside('import', repair), 'deleted after it was seen').toEqual(['records']);
});

test('diverged histories are recorded once, and not as deleted files', skipFor(missingServers()), async () => {
  await using fixture = await ServiceFixture.start({ spec: { name: 'test', endpoints: ['127.0.0.1:1'] } });
  const store = new LocalStore(fixture.spec.store.bucket);
  await store.put('test/full', Buffer.from('full'));
  const repair = new RepositoryRepair(await fixture.createContext('restorer'));
  const reconcile = async (isSettled: boolean) =>
    await repair.reconcile({
      spec: fixture.spec,
      store,
      line: { capture: { watching: true }, last: {} },
      reading: { invariants: { chain: isSettled ? 'yes' : 'no' }, problems: [] },
      inventory: { cluster: 'test', timelines: [] },
      backups: {
        chain: { diverged: { revision: 52, otherEndMs: 1, isSettled } },
        newestFull: { key: 'test/full' },
        record: (await readClusterRecord(store, 'test')) ?? {},
      },
    } as never);
  expect([await reconcile(false), await reconcile(true)]).toEqual([true, false]);
  expect(await readClusterRecord(store, 'test')).toMatchObject({ losses: [{ what: 'histories' }] });
});
