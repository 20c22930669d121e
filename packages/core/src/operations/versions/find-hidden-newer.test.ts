import { describe, expect, test, vi } from 'vitest';
import { EtcdOpsError } from '../../base/errors.ts';
import { manifestKey } from '../../repository/keys/object-key.ts';
import { planRestore } from '../../repository/planning/plan-restore.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import { encodeMark } from '../../repository/retention-records.ts';
import { minute, putDelta, putFull, SAMPLE_CLUSTER as cluster } from '../../repository/testing/repository-samples.ts';
import { storeAsOf } from '../../storage/common/store-as-of.ts';
import { MemoryVersions } from '../../storage/testing/memory-versions.ts';
import { applyCollection } from '../retention/apply-collection.ts';
import { planCollection } from '../retention/collect.ts';
import { retentionPolicyOf } from '../retention/policy.ts';
import { findHiddenNewer, type HiddenNewer } from './find-hidden-newer.ts';

const NONE = { kind: 'none' };

/** Stores full snapshots at revisions 10 and 25, and deltas from 11 to 50. An object that ends at revision n is stored in minute n. */
async function repository(deletions: 'marker' | 'time' | 'unrecorded' = 'marker') {
  const bucket = new MemoryVersions(deletions, minute(0));
  const { store } = bucket;
  const at = (minutes: number): void => void (bucket.nowMs = minute(minutes));
  const deltas: string[] = [];
  for (const revision of [10, 20, 25, 30, 40, 50]) {
    at(revision);
    if (revision === 10 || revision === 25) await putFull(store, { revision, compact: revision });
    else deltas.push((await putDelta(store, { first: revision - 9, last: revision })).key);
  }
  at(60);
  const listings = vi.spyOn(bucket, 'listVersionsPage');
  const inspect = async ({ view = store, only = false } = {}): Promise<HiddenNewer> => {
    const inventory = await readInventory(view, cluster);
    listings.mockClear();
    return await findHiddenNewer(view, inventory, planRestore(inventory, { kind: 'latest' }), { only });
  };
  const wipe = async (prefix: string): Promise<void> =>
    await store.delete((await Array.fromAsync(store.list(prefix))).map(({ key }) => key));
  return { bucket, store, at, deltas, listings, inspect, wipe };
}

describe.each(['marker', 'time', 'unrecorded'] as const)('with deletions recorded as: %s', (deletions) => {
  test('the newest deltas are found, with a time that restores them', async () => {
    const { store, deltas, inspect } = await repository(deletions);
    await store.delete(deltas.slice(2));
    expect(await inspect()).toMatchObject({
      kind: 'hidden',
      timeline: 1,
      revision: 50,
      changes: { whole: { head: { revision: 50 } } },
    });
  });

  test('a merge and a collection hide nothing, and cost one request', async () => {
    const { bucket, store, listings, inspect } = await repository(deletions);
    await putDelta(store, { first: 21, last: 50 });
    const policy = retentionPolicyOf({ maxBackups: 1, timeZone: 'UTC' });
    const options = { store, cluster, policy, orphanGraceMs: 0, graceMs: 0, now: () => bucket.nowMs };
    expect((await applyCollection(await planCollection(options), options)).removed.length).toBeGreaterThan(2);
    expect(await inspect()).toEqual(NONE);
    expect(listings).toHaveBeenCalledTimes(1);
  });
});

test('a delta that began before the newest full is found', async () => {
  const { bucket, store, deltas, inspect } = await repository();
  await store.delete(deltas.slice(1));
  bucket.expire((key) => deltas.slice(2).includes(key));
  expect(await inspect()).toMatchObject({ kind: 'hidden', revision: 30 });
});

test('a newer full is found, but not one that was never finished', async () => {
  const { bucket, store, inspect } = await repository();
  const { key } = await putFull(store, { revision: 60, compact: 60 });
  await store.delete([key, manifestKey(key)]);
  expect(await inspect()).toMatchObject({ kind: 'hidden', revision: 60 });
  bucket.expire((one) => one === manifestKey(key));
  expect(await inspect()).toEqual(NONE);
});

test('a newer timeline is found behind pages of other keys, unless a timeline was named', async () => {
  const { bucket, store, listings, inspect, wipe } = await repository();
  for (let index = 0; index < 40; index++) {
    for (const folder of ['t00000001/facts', 't00000001/lease', 'writer']) {
      await store.put(`prod/${folder}/${index}`, Buffer.alloc(1));
    }
  }
  bucket.pageVersions = 6;
  expect(await inspect()).toEqual(NONE);
  expect(listings).toHaveBeenCalledTimes(3);
  await putFull(store, { timeline: 2, revision: 15, compact: 15, createdAtMs: minute(60) });
  await wipe('prod/t00000002/');
  expect(await inspect()).toMatchObject({ kind: 'hidden', timeline: 2, revision: 15 });
  expect(await inspect({ only: true })).toEqual(NONE);
});

test('deltas beyond a gap that retention marked and removed are not hidden', async () => {
  const { store, inspect } = await repository();
  const { key } = await putDelta(store, { first: 55, last: 58 });
  const markedAt = new Date(minute(60)).toISOString();
  const mark = encodeMark({ version: 1, kind: 'mark', cluster, markedAt, keys: [key.slice('prod/'.length)] });
  await store.put(`prod/mark/${minute(60)}-0000abcd.json`, mark);
  await store.delete([key]);
  expect(await inspect()).toEqual(NONE);
});

test('a folder that was emptied and used again does not miss its earlier cluster', async () => {
  const { bucket, store, at, listings, inspect, wipe } = await repository();
  await wipe('prod/');
  at(70);
  await putFull(store, { revision: 3, compact: 3, createdAtMs: minute(70) });
  expect(await inspect()).toEqual(NONE);
  expect(listings).toHaveBeenCalledTimes(1);
  bucket.pageVersions = 3;
  expect(await inspect()).toEqual({ kind: 'unknown', code: 'LIMIT_EXCEEDED' });
  expect(listings).toHaveBeenCalledTimes(4);
});

test('a view of the past misses only what had been deleted by then', async () => {
  const { store, deltas, inspect } = await repository();
  await store.delete(deltas.slice(2));
  expect(await inspect({ view: await storeAsOf(store, minute(45)) })).toEqual(NONE);
  expect(await inspect({ view: await storeAsOf(store, minute(59)) })).toEqual(NONE);
  expect(await inspect({ view: await storeAsOf(store, minute(61)) })).toMatchObject({ kind: 'hidden', revision: 50 });
});

test.each([
  ['STORE_DENIED', 'on', 'unknown'],
  ['STORE_DENIED', undefined, 'unknown'],
  ['STORE_DENIED', 'off', 'none'],
  ['STORE_REFUSED', undefined, 'none'],
] as const)('a listing that fails with %s, where versioning is %s, gives: %s', async (code, versioning, kind) => {
  const { bucket, listings, inspect } = await repository();
  bucket.facts = { unreadable: [], ...(versioning === undefined ? {} : { versioning }) };
  listings.mockRejectedValue(new EtcdOpsError(code, { message: 'No' }));
  expect(await inspect()).toMatchObject({ kind });
});
