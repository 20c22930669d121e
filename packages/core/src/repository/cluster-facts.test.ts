import { expect, test } from 'vitest';
import { copyRepository } from '../operations/copy/copy-repository.ts';
import { TwoStores } from '../operations/copy/testing/two-stores.ts';
import { removeObsoleteEvidence } from '../operations/verify/obsolete-evidence.ts';
import type { ObjectStore } from '../storage/common/object-store.ts';
import { listFacts, readClusterFacts, type ClusterFacts } from './cluster-facts.ts';
import { encodeFacts } from './facts-record.ts';
import { manifestKey } from './keys/object-key.ts';
import { readInventory } from './read-inventory.ts';
import { fullEntry, minute, SAMPLE_CLUSTER } from './testing/repository-samples.ts';

const flags = { 'heartbeat-interval': '200' };
const recorded = { member: { quotaBytes: 5_000, flags } };

/** Each sample: revision, compact revision, size. */
async function putFacts(store: ObjectStore, ...samples: [number, number, number][]): Promise<string> {
  const { key, body } = encodeFacts({
    version: 1,
    kind: 'facts',
    cluster: SAMPLE_CLUSTER,
    timeline: 1,
    memberId: '1',
    quotaBytes: 9_000,
    samples: samples.map(([revision, compactRevision, databaseBytes]) => ({
      at: new Date(minute(revision)).toISOString(),
      revision,
      compactRevision,
      databaseBytes,
    })),
  });
  await store.put(key, body);
  return key;
}

async function factsAt(store: ObjectStore, revision: number): Promise<ClusterFacts> {
  return await readClusterFacts(store, await readInventory(store, SAMPLE_CLUSTER), { timeline: 1, revision });
}

test('bounds the compaction by the samples on both sides, and skips a damaged record', async () => {
  await using service = await TwoStores.make([{ revision: 10, manifest: recorded }], [{ first: 11, last: 90 }]);
  const { source } = service;
  await putFacts(source, [20, -1, 700]);
  const second = await putFacts(source, [40, -1, 800], [50, 45, 300]);
  expect(await factsAt(source, 15)).toMatchObject({ quotaBytes: 5_000, settings: flags });
  const common = { quotaBytes: 9_000, settings: flags };
  const expected = new Map<number, ClusterFacts>([
    [30, { compactRevision: -1, compactRevisionMax: -1, dbSizeBytes: 700 }],
    [44, { compactRevision: -1, dbSizeBytes: 300 }],
    [47, { compactRevision: -1, compactRevisionMax: 45, dbSizeBytes: 300 }],
    [50, { compactRevision: 45, compactRevisionMax: 45, dbSizeBytes: 300 }],
    [90, { compactRevision: 45, dbSizeBytes: 300 }],
  ]);
  for (const [revision, facts] of expected) expect(await factsAt(source, revision)).toEqual({ ...facts, ...common });
  await source.put(second, Buffer.from('{}'));
  expect(await factsAt(source, 90)).toMatchObject({ compactRevision: -1, quotaBytes: 5_000 });
});

test('knows no compaction for revisions that an older version captured', async () => {
  await using service = await TwoStores.make([{ revision: 10 }, { revision: 60 }], [{ first: 11, last: 90 }]);
  expect(await factsAt(service.source, 70)).toEqual({});
  await putFacts(service.source, [20, 15, 700]);
  expect(await factsAt(service.source, 30)).toMatchObject({ compactRevision: 15 });
  for (const revision of [12, 70]) expect(await factsAt(service.source, revision)).toEqual({});
});

test('copies and retention keep the facts of every restorable revision, and no older ones', async () => {
  const [old, kept] = [
    { revision: 10, manifest: recorded },
    { revision: 50, compact: 45, manifest: recorded },
  ];
  await using service = await TwoStores.make([old, kept], [{ first: 11, last: 70 }]);
  const { source, target } = service;
  const keys = [];
  for (const revision of [20, 30, 40, 60, 80, 90]) {
    keys.push(await putFacts(source, [revision, revision - 5, revision]));
  }
  const revisions = [45, 50, 55, 65, 70];
  const read = async (store: ObjectStore) => await Promise.all(revisions.map((revision) => factsAt(store, revision)));
  const before = await read(source);
  await copyRepository({ source, target, cluster: SAMPLE_CLUSTER, scope: { kind: 'newest' } });
  expect(await read(target)).toEqual(before);

  await source.delete([fullEntry(old).key, manifestKey(fullEntry(old).key)]);
  await removeObsoleteEvidence(source, await readInventory(source, SAMPLE_CLUSTER));
  const facts = await listFacts(source, { cluster: SAMPLE_CLUSTER, timeline: 1 });
  const { foreign } = await readInventory(source, SAMPLE_CLUSTER);
  expect([facts.map(({ key }) => key), foreign]).toEqual([keys.slice(2), []]);
  expect(await read(source)).toEqual(before);
});

test('finds a record that began several fulls before the revision', async () => {
  await using service = await TwoStores.make(
    [20, 30, 40].map((revision) => ({ revision, manifest: recorded })),
    [{ first: 41, last: 90 }],
  );
  await putFacts(service.source, [10, 5, 100], [50, 45, 700]);
  expect(await factsAt(service.source, 60)).toMatchObject({ compactRevision: 45, dbSizeBytes: 700 });
});
