import { describe, expect, test } from 'vitest';
import { ENDED_RECORD } from '../../repository/end-record.ts';
import { clusterRecordKey, manifestKey } from '../../repository/keys/object-key.ts';
import { encodeClusterRecord } from '../../repository/repository-records.ts';
import { encodeMark } from '../../repository/retention-records.ts';
import {
  minute,
  putDelta,
  putFull,
  SAMPLE_CLUSTER as cluster,
  SAMPLE_CLUSTER_ID,
} from '../../repository/testing/repository-samples.ts';
import { KEY_VERSIONS_MAX } from '../../repository/rewritten-record.ts';
import { renewStandby } from '../../repository/writers/standbys.ts';
import { MemoryVersions } from '../../storage/testing/memory-versions.ts';
import { applyCollection } from '../retention/apply-collection.ts';
import { planCollection } from '../retention/collect.ts';
import { retentionPolicyOf } from '../retention/policy.ts';
import type { ForeignChanges } from './find-foreign-changes.ts';
import { readVersionsView } from './read-versions-view.ts';

const DAY = 1440;

/** Two chains, 10 to 30 and 30 to 50, each object stored in the minute of its last revision. */
async function repository(deletions: 'marker' | 'time' | 'unrecorded' = 'marker') {
  const bucket = new MemoryVersions(deletions, minute(0));
  const { store } = bucket;
  const at = (minutes: number): void => void (bucket.nowMs = minute(minutes));
  const record = {
    version: 1,
    kind: 'cluster',
    cluster,
    clusterId: SAMPLE_CLUSTER_ID,
    createdAt: new Date(minute(0)).toISOString(),
  } as const;
  await store.put(clusterRecordKey(cluster), encodeClusterRecord(record));
  const fulls: string[] = [];
  const deltas: string[] = [];
  for (const revision of [10, 20, 30, 40, 50]) {
    at(revision);
    if (revision > 10) deltas.push((await putDelta(store, { first: revision - 9, last: revision })).key);
    if (revision === 10 || revision === 30) fulls.push((await putFull(store, { revision, compact: revision })).key);
  }
  at(60);
  const inspect = async (sinceMs?: number): Promise<ForeignChanges> => {
    const view = await readVersionsView(store, { cluster, nowMs: bucket.nowMs, sinceMs });
    if (view.kind !== 'read') throw new Error(`The versions are ${view.kind}`);
    return view;
  };
  const keys = async (): Promise<string[]> =>
    (await Array.fromAsync(store.list(''))).map(({ key }) => key).filter((key) => !key.includes('/promise/'));
  const collectGarbage = async (): Promise<number> => {
    const policy = retentionPolicyOf({ maxBackups: 1, timeZone: 'UTC' });
    const options = { store, cluster, policy, orphanGraceMs: 0, graceMs: 0, now: () => bucket.nowMs };
    return (await applyCollection(await planCollection(options), options)).removed.length;
  };
  return { bucket, store, at, fulls, deltas, inspect, keys, collectGarbage, record };
}

describe.each(['marker', 'time', 'unrecorded'] as const)('with deletions recorded as: %s', (deletions) => {
  test('what retention removes, and records that are rewritten, are no change by others', async () => {
    const { store, inspect, collectGarbage, record } = await repository(deletions);
    expect(await collectGarbage()).toBeGreaterThan(1);
    await store.put(clusterRecordKey(cluster), encodeClusterRecord({ ...record, specAt: record.createdAt }));
    await store.put('prod/notes.txt', Buffer.from('not ours'));
    await store.delete(['prod/notes.txt']);
    expect(await inspect()).toMatchObject({ changes: [], hadBackups: true });
  });

  test('the records of standbys may be renewed and may move, but not be spoiled', async () => {
    const { store, inspect, keys } = await repository(deletions);
    const standby = { version: 1, kind: 'standby', host: 'cp2', member: '2', ttlMs: 600_000 } as const;
    for (const [generation, versions] of [
      [0, 0],
      [0, 1],
      [0, KEY_VERSIONS_MAX],
      [1, 1],
    ] as const) {
      await renewStandby(store, cluster, { ...standby, position: { generation, versions } }, AbortSignal.any([]));
    }
    expect((await inspect()).changes).toEqual([]);
    const key = (await keys()).find((one) => one.includes('/writer/'))!;
    await store.put(key, ENDED_RECORD);
    expect((await inspect()).changes).toEqual([]);
    await store.put(key, Buffer.from('encrypted for a ransom'));
    expect((await inspect()).changes).toMatchObject([{ key, kind: 'replaced' }]);
  });

  test('a repository that is deleted after a collection was last whole just before', async () => {
    const { store, at, inspect, keys, collectGarbage } = await repository(deletions);
    await collectGarbage();
    at(70);
    const all = await keys();
    await store.delete(all);
    const { changes, whole, newest } = await inspect();
    expect(changes.map(({ key }) => key)).toEqual(expect.arrayContaining(all));
    if (deletions !== 'unrecorded') {
      expect(changes).toEqual(all.map((key) => ({ key, kind: 'deleted', atMs: minute(70) })));
    }
    expect(whole).toEqual({ asOfMs: minute(70) - 1, head: { timeline: 1, revision: 50 } });
    expect(newest).toBeUndefined();
  });

  test('objects that are overwritten and then deleted count from the overwriting', async () => {
    const { store, at, inspect, keys } = await repository(deletions);
    const all = await keys();
    for (const key of all) await store.put(key, Buffer.from('scrambled'));
    at(61);
    await store.delete(all);
    const { changes, whole } = await inspect();
    expect(changes).toEqual(all.map((key) => ({ key, kind: 'replaced', atMs: minute(60) })));
    expect(whole).toEqual({ asOfMs: minute(60) - 1, head: { timeline: 1, revision: 50 } });
  });
});

test('objects that are deleted and then written over count from the deletion', async () => {
  const { store, at, inspect, deltas } = await repository();
  await store.delete([deltas[0]!]);
  at(61);
  await store.put(deltas[0]!, Buffer.from('scrambled'));
  expect((await inspect()).changes).toEqual([{ key: deltas[0], kind: 'replaced', atMs: minute(60) }]);
});

test('one changed bit is a replacement; the same bytes again are none, whatever their tag', async () => {
  const { bucket, store, inspect, deltas, fulls } = await repository();
  bucket.hasRandomTags = true;
  const [delta, full] = [await store.get(deltas[0]!), await store.get(fulls[0]!)];
  await store.put(deltas[0]!, delta);
  await store.put(fulls[0]!, full);
  expect((await inspect()).changes).toEqual([]);
  await store.put(deltas[0]!, delta.with(delta.length - 1, delta.at(-1)! ^ 1));
  await store.put(fulls[0]!, full.with(0, 0));
  expect((await inspect()).changes.map(({ key }) => key)).toEqual([deltas[0], fulls[0]]);
});

test('what was put back is not reported, nor what is older than an accepted time', async () => {
  const { store, at, inspect, deltas } = await repository();
  const [first, second] = [await store.get(deltas[0]!), await store.get(deltas[1]!)];
  await store.delete([deltas[0]!, deltas[2]!]);
  await store.put(deltas[1]!, Buffer.from('scrambled'));
  at(65);
  await store.put(deltas[0]!, first);
  await store.put(deltas[1]!, second);
  expect((await inspect()).changes.map(({ key }) => key)).toEqual([deltas[2]]);
  expect((await inspect(minute(61))).changes).toEqual([]);
});

test('an upload of a full that is repeated before its manifest is no replacement', async () => {
  const { store, at, inspect, fulls } = await repository();
  const key = fulls[1]!.replace('30-', '55-');
  await store.put(key, Buffer.from('the first attempt'));
  at(61);
  await store.put(key, Buffer.from('the second'));
  at(62);
  await store.put(manifestKey(key), Buffer.from('{}'));
  expect((await inspect()).changes).toEqual([]);
});

test('an old accident does not hide the newest state before a later one', async () => {
  const { store, at, inspect, keys, deltas } = await repository();
  await store.delete([deltas[0]!]);
  at(70);
  await putDelta(store, { first: 51, last: 70 });
  at(80);
  await store.delete(await keys());
  expect(await inspect()).toMatchObject({
    whole: { asOfMs: minute(60) - 1, head: { revision: 50 } },
    newest: { asOfMs: minute(80) - 1, head: { revision: 70 } },
  });
});

test('a mark does not excuse the deletion of the last full', async () => {
  const { store, at, inspect, keys, collectGarbage } = await repository();
  await collectGarbage();
  at(70);
  const all = await keys();
  const named = all.map((key) => key.slice('prod/'.length));
  const mark = {
    version: 1,
    kind: 'mark',
    cluster,
    markedAt: new Date(minute(70)).toISOString(),
    keys: named,
  } as const;
  await store.put(`prod/mark/${minute(70)}-0000abcd.json`, encodeMark(mark));
  await store.delete(all);
  expect((await inspect()).changes.map(({ key }) => key)).toEqual(all);
});

test('a lifecycle rule that removes a mark before the objects that it named raises no alarm', async () => {
  const { bucket, at, inspect, collectGarbage } = await repository();
  await collectGarbage();
  at(8 * DAY);
  bucket.expire((key) => key.includes('/mark/'));
  expect((await inspect()).changes).not.toEqual([]);
  bucket.facts.lifecycle = [{ id: 'old versions', prefix: '', expireVersionsAfterDays: 7 }];
  expect((await inspect()).changes).toEqual([]);
});
