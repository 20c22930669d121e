import { cp, mkdtempDisposable, rename } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { LocalStore } from '../storage/local/local-store.ts';
import { encodeManifest } from './full-manifest.ts';
import { clusterPrefix, fullKey, manifestKey, timelineRecordKey } from './keys/object-key.ts';
import { readInventory } from './read-inventory.ts';
import { encodeTimelineRecord } from './repository-records.ts';
import { retentionRecordKey } from './keys/retention-key.ts';
import { encodePin } from './retention-records.ts';
import { minute, putDelta, putFull, SAMPLE_CLUSTER_ID, sampleManifest } from './testing/repository-samples.ts';

async function world(): Promise<{ path: string; store: LocalStore } & AsyncDisposable> {
  const folder = await mkdtempDisposable(join(tmpdir(), 'renamed-'));
  return { path: folder.path, store: new LocalStore(folder.path), [Symbol.asyncDispose]: () => folder.remove() };
}

async function beginTimeline(store: LocalStore, cluster: string, startedAtMs: number): Promise<void> {
  const record = {
    version: 1,
    kind: 'timeline',
    timeline: 1,
    clusterId: SAMPLE_CLUSTER_ID,
    startedAtRevision: 0,
  } as const;
  const startedAt = new Date(startedAtMs).toISOString();
  await store.put(timelineRecordKey(cluster, 1), encodeTimelineRecord({ ...record, cause: 'first', startedAt }));
}

/** Stores a full snapshot of `prod` whose manifest names another cluster, as a daemon does that continues in the renamed folder. */
async function putNamed(store: LocalStore, folder: string, named: string, revision: number): Promise<void> {
  const manifest = sampleManifest({ revision, manifest: { cluster: named } });
  const key = fullKey({ cluster: folder, timeline: 1, revision, createdAtMs: minute(revision), codec: 'none' });
  await store.put(key, Buffer.from('a database'));
  await store.put(manifestKey(key), encodeManifest(manifest));
}

test('a copied folder is a repository with its new name, including its pins', async () => {
  await using dir = await world();
  const { store, path } = dir;
  const full = await putFull(store, { revision: 10 });
  await putDelta(store, { first: 11, last: 20 });
  const id = '1795154400000-0123abcd';
  const pin = { version: 1, kind: 'pin', id, cluster: 'prod', timeline: 1, revision: 10, full: full.key } as const;
  const createdAt = new Date(minute(30)).toISOString();
  await store.put(
    retentionRecordKey({ kind: 'pin', cluster: 'prod', id }),
    encodePin({ ...pin, reason: 'kept', createdAt }),
  );
  await cp(join(path, 'prod'), join(path, 'rescued'), { recursive: true });

  const { timelines, damaged, formerCluster, retention } = await readInventory(store, 'rescued');
  expect({ damaged, formerCluster }).toEqual({ damaged: [], formerCluster: 'prod' });
  const present = full.key.replace(/^prod/, 'rescued');
  expect(timelines).toMatchObject([
    { fulls: [{ key: present, manifest: { cluster: 'rescued' } }], deltas: [{ first: 11, last: 20 }] },
  ]);
  expect(retention?.pins).toMatchObject([{ record: { cluster: 'rescued', full: present, reason: 'kept' } }]);
  expect(await readInventory(store, 'prod')).not.toHaveProperty('formerCluster');
});

test('a renamed folder that is still written to has one history', async () => {
  await using dir = await world();
  const { store, path } = dir;
  await beginTimeline(store, 'prod', minute(1));
  await putFull(store, { revision: 10 });
  await rename(join(path, 'prod'), join(path, 'new'));
  await putNamed(store, 'new', 'new', 20);
  const { timelines, damaged, formerCluster } = await readInventory(store, 'new');
  expect({ damaged, formerCluster }).toEqual({ damaged: [], formerCluster: 'prod' });
  expect(timelines[0]?.fulls.map(({ revision }) => revision)).toEqual([10, 20]);
});

test.each([
  ['younger than our own', 30],
  ['between our own', 15],
  ['older than the timeline that it lies in', 2],
])('reports a full of another cluster that was copied into the folder: %s', async (_, revision) => {
  await using dir = await world();
  const { store } = dir;
  await beginTimeline(store, 'prod', minute(5));
  await putFull(store, { revision: 10 });
  await putFull(store, { revision: 20 });
  await putNamed(store, 'prod', 'staging', revision);
  const { timelines, damaged, formerCluster } = await readInventory(store, 'prod');
  expect(formerCluster).toBeUndefined();
  expect(timelines[0]?.fulls.map((full) => full.revision)).toEqual([10, 20]);
  expect(damaged).toEqual([
    {
      key: expect.stringContaining(clusterPrefix('prod')) as string,
      reason: 'it is a backup of staging, but is in the repository of prod',
    },
  ]);
});
