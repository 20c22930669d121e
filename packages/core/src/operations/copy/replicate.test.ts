import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { EtcdOpsError } from '../../base/errors.ts';
import { clusterRecordKey } from '../../repository/keys/object-key.ts';
import { pendingReleases } from '../../repository/pin-releases.ts';
import { encodeClusterRecord } from '../../repository/repository-records.ts';
import { faultyStore } from '../../storage/testing/faulty-store.ts';
import {
  readReceipt,
  readReplicaReceipt,
  receiptKey,
  writeReceipt,
  type CopyReceipt,
} from '../../repository/copy-receipt.ts';
import { KEY_VERSIONS_MAX } from '../../repository/rewritten-record.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { retentionRecordKey } from '../../repository/keys/retention-key.ts';
import { minute, putFull, SAMPLE_CLUSTER as cluster } from '../../repository/testing/repository-samples.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { LocalStore } from '../../storage/local/local-store.ts';
import { createPin, removePin } from '../retention/pin.ts';
import { retentionPolicyOf } from '../retention/policy.ts';
import { copyRepository } from './copy-repository.ts';
import { followsOther, replicate } from './replicate.ts';
import { contentOf, failingAfter, TwoStores } from './testing/two-stores.ts';

const FULLS = [{ revision: 10 }, { revision: 20 }, { revision: 30 }];
const policy = retentionPolicyOf({ maxBackups: 1 });

async function send({ source, target }: Record<'source' | 'target', ObjectStore>, host = 'cp1'): Promise<void> {
  await replicate({ source, target, cluster, destination: 'far', host, policy });
}

async function pin(store: ObjectStore, revision: number): Promise<string> {
  const { record } = await createPin(store, {
    cluster,
    target: { kind: 'revision', revision },
    reason: 'audit',
    nowMs: minute(revision),
  });
  return record.id;
}

async function contentsOf(store: ObjectStore) {
  const { retention, timelines, foreign } = await readInventory(store, cluster);
  const fulls = timelines[0]!.fulls.map(({ revision }) => revision);
  return { pins: retention?.pins.map(({ record }) => record.revision) ?? [], fulls, foreign };
}

test('a pin arrives with its backup, and its removal spares the pins of the replica', async () => {
  await using stores = await TwoStores.make(FULLS);
  const id = await pin(stores.source, 10);
  await send(stores);
  expect(await contentsOf(stores.target)).toEqual({ pins: [10], fulls: [10, 30], foreign: [] });
  await pin(stores.target, 30);
  await removePin(stores.source, { cluster, id });
  await send(stores, 'cp2');
  expect((await contentsOf(stores.target)).pins).toEqual([30]);
});

test('a pin that the source has lost stays in the replica', async () => {
  await using stores = await TwoStores.make(FULLS);
  const { source, target } = stores;
  const id = await pin(source, 10);
  await send(stores);
  await source.put(retentionRecordKey({ kind: 'pin', cluster, id }), Buffer.from('torn'));
  await send(stores);
  await source.delete([retentionRecordKey({ kind: 'pin', cluster, id })]);
  await send(stores);
  rmSync(join(stores.directory, 'source', cluster), { recursive: true });
  await expect(send(stores)).rejects.toMatchObject({ code: 'NO_BACKUP' });
  await copyRepository({ source: target, target: source, cluster, scope: { kind: 'newest' } });
  await expect(send(stores, 'rehearsal')).rejects.toMatchObject({ code: 'STORE_EXISTS' });
  await send(stores);
  await send(stores);
  expect((await contentsOf(target)).pins).toEqual([10]);
});

test('a full that the replica has lost is copied again, unless the manifest there is another', async () => {
  await using stores = await TwoStores.make(FULLS);
  const { target } = stores;
  await send(stores);
  const { key } = (await readInventory(target, cluster)).timelines[0]!.fulls[0]!;
  await target.delete([key]);
  await send(stores);
  expect((await contentsOf(target)).fulls).toEqual([30]);

  await target.delete([key]);
  await target.put(`${key}.json`, Buffer.from('{}'));
  await send(stores);
  expect(await target.stat(key)).toBeUndefined();
});

test('a clone of the source writes nothing, while interrupted and concurrent copies go on', async () => {
  await using stores = await TwoStores.make(FULLS);
  const { source, target, directory } = stores;
  await send(stores);
  cpSync(join(directory, 'source'), join(directory, 'clone'), { recursive: true });
  await expect(send({ source, target: failingAfter(target, 0) })).rejects.toMatchObject({ code: 'STORE_UNREACHABLE' });
  await Promise.all([send(stores), send(stores, 'cp2')]);
  await send(stores);

  const [clone, before] = [new LocalStore(join(directory, 'clone')), await contentOf(target)];
  await putFull(clone, { revision: 40 });
  await expect(send({ source: clone, target })).rejects.toMatchObject({ code: 'STORE_EXISTS' });
  expect(await contentOf(target)).toEqual(before);
});

test('a release waits for each replica, outlasts a copy back, and leaves nothing behind', async () => {
  await using stores = await TwoStores.make(FULLS);
  const { source, target, directory } = stores;
  const late = new LocalStore(join(directory, 'late'));
  const sendLate = () => replicate({ source, target: late, cluster, destination: 'late' });
  const id = await pin(source, 10);
  await send(stores);
  await sendLate();
  await removePin(source, { cluster, id });
  await send(stores);
  await copyRepository({ source: late, target: source, cluster });
  expect(await Promise.all([source, target, late].map(contentsOf))).toMatchObject([
    { pins: [], foreign: [] },
    { pins: [] },
    { pins: [10] },
  ]);
  await sendLate();
  expect((await contentsOf(late)).pins).toEqual([]);
  expect([...(await contentOf(source)).keys()].filter((key) => key.includes(id))).toEqual([]);
});

test('a damaged receipt does not keep another host of the same store from copying', async () => {
  await using stores = await TwoStores.make(FULLS);
  await send(stores);
  await stores.source.put(receiptKey(cluster, 'far'), Buffer.from('torn'));
  await putFull(stores.source, { revision: 40 });
  await send(stores, 'cp2');
  expect((await contentsOf(stores.target)).fulls).toEqual([30, 40]);
});

test.for([{ dryRun: true }, { pins: false }, { scope: { kind: 'newest' } }] as const)(
  'a copy with %j releases no pin, and leaves the release to the next whole one',
  async (part) => {
    await using stores = await TwoStores.make(FULLS);
    const { source, target } = stores;
    const id = await pin(source, 10);
    await send(stores);
    await removePin(source, { cluster, id });
    await replicate({ source, target, cluster, destination: 'far', host: 'cp1', ...part });
    expect((await contentsOf(target)).pins).toEqual([10]);
    await send(stores);
    expect((await contentsOf(target)).pins).toEqual([]);
  },
);

test('a pin that was made again after its release stays in the replica', async () => {
  await using stores = await TwoStores.make(FULLS);
  const { source, target } = stores;
  const id = await pin(source, 10);
  const key = retentionRecordKey({ kind: 'pin', cluster, id });
  const body = await source.get(key);
  await send(stores);
  await removePin(source, { cluster, id });
  await source.put(key, body);
  await send(stores);
  expect((await contentsOf(target)).pins).toEqual([10]);
});

test.for<[Partial<CopyReceipt> | undefined, Partial<CopyReceipt>, boolean]>([
  [{ sequence: 4 }, { sequence: 5 }, true],
  [{ sequence: 5 }, { sequence: 5, host: 'cp2' }, false],
  [undefined, { host: 'cp1' }, false],
  [undefined, { host: 'cp2' }, true],
  [undefined, { host: 'cp1', isPromoted: true }, true],
])('for cp1, which has sent %j, a replica that has received %j follows another: %s', ([sent, received, expected]) => {
  expect(followsOther({ sent: sent as CopyReceipt, received: received as CopyReceipt }, 'cp1')).toBe(expected);
});

test('receipts move to new keys, and still keep a clone of the source out of the replica', async () => {
  await using stores = await TwoStores.make(FULLS);
  const { source, target } = stores;
  await send(stores);
  const clone = new LocalStore(join(stores.directory, 'clone'));
  cpSync(join(stores.directory, 'source'), join(stores.directory, 'clone'), { recursive: true });
  for (const [store, name] of [
    [source, { cluster, destination: 'far' }],
    [target, { cluster }],
  ] as const) {
    const position = { generation: 0, versions: KEY_VERSIONS_MAX - 1 };
    await writeReceipt(store, name, { ...(await readReceipt(store, name))!, position });
  }
  await send(stores);
  await send(stores);
  const keysIn = async (store: ObjectStore) =>
    (await Array.fromAsync(store.list(`${cluster}/receipt/`))).map(({ key }) => key);
  expect(await keysIn(source)).toEqual([`${cluster}/receipt/sent-far.1.json`]);
  expect(await keysIn(target)).toEqual([`${cluster}/receipt/received.1.json`]);
  expect(await readReplicaReceipt(target, cluster)).toMatchObject({ sequence: 3 });
  expect(await readInventory(target, cluster)).toMatchObject({ foreign: [], receivedAtMs: expect.any(Number) });
  await expect(send({ source: clone, target })).rejects.toMatchObject({ facts: { key: (await keysIn(target))[0] } });

  await removePin(source, { cluster, id: await pin(source, 10) });
  expect(pendingReleases(cluster, await keysIn(source))).toMatchObject([{ destination: 'far' }]);
});

test('a damaged receipt is no way into a replica that has become a first store', async () => {
  await using stores = await TwoStores.make(FULLS);
  const { source, target } = stores;
  await send(stores);
  await source.put(receiptKey(cluster, 'far'), Buffer.from('torn'));
  await writeReceipt(
    target,
    { cluster },
    {
      ...(await readReceipt(target, { cluster }))!,
      isPromoted: true,
    },
  );
  await expect(send(stores)).rejects.toMatchObject({ code: 'STORE_EXISTS' });
});

test('a release that cannot be noted for a replica is no success', async () => {
  await using stores = await TwoStores.make(FULLS);
  const id = await pin(stores.source, 10);
  await send(stores);
  await expect(removePin(failingAfter(stores.source, 0), { cluster, id })).rejects.toThrow('but remains in far');
});

test('a release is noted for the replicas in the settings, but not by a replica itself', async () => {
  await using stores = await TwoStores.make(FULLS);
  const id = await pin(stores.source, 10);
  await send(stores);
  const spec = { destinations: [{ name: 'off-site', replica: true }, { name: 'plain' }] };
  const record = encodeClusterRecord({
    version: 1,
    kind: 'cluster',
    cluster,
    clusterId: '1',
    createdAt: new Date(0).toISOString(),
    spec,
  });
  const notedBy = async (store: ObjectStore): Promise<string[]> => {
    await store.put(clusterRecordKey(cluster), record);
    await removePin(store, { cluster, id });
    return pendingReleases(cluster, (await contentOf(store)).keys()).map(({ destination }) => destination);
  };
  expect([await notedBy(stores.source), await notedBy(stores.target)]).toEqual([['far', 'off-site'], []]);
});

test.for(['STORE_DENIED', 'STORE_REFUSED'] as const)(
  'a release that the replica answers with %s stops no copy, and is not forgotten',
  async (code) => {
    await using stores = await TwoStores.make(FULLS);
    const { source, target } = stores;
    const id = await pin(source, 10);
    await send(stores);
    await removePin(source, { cluster, id });
    const refusal = {
      keyIncludes: id,
      nth: 0,
      kind: 'before',
      error: new EtcdOpsError(code, { message: 'No' }),
    } as const;
    await send({
      source,
      target: faultyStore(target, [
        { ...refusal, call: 'put' },
        { ...refusal, call: 'delete' },
      ]),
    });
    expect((await contentsOf(target)).pins).toEqual([10]);
    await send(stores);
    expect((await contentsOf(target)).pins).toEqual([]);
  },
);
