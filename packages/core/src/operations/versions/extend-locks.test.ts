import { expect, test } from 'vitest';
import { EtcdOpsError } from '../../base/errors.ts';
import { manifestKey } from '../../repository/keys/object-key.ts';
import { planRestore } from '../../repository/planning/plan-restore.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import {
  putDelta,
  putFull,
  SAMPLE_CLUSTER as cluster,
  SAMPLE_START_MS,
} from '../../repository/testing/repository-samples.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { storeAsOf } from '../../storage/common/store-as-of.ts';
import { MemoryVersions } from '../../storage/testing/memory-versions.ts';
import { createPin } from '../retention/pin.ts';
import { extendLocks, lockFailure, planLocks, type LockPlanOptions } from './extend-locks.ts';
import { readProtection } from './locked-points.ts';

const DAY_MS = 86_400_000;
/** Day 0 begins at midnight, UTC. */
const day = (days: number): number => SAMPLE_START_MS - 6 * 3_600_000 + days * DAY_MS;
const daysOf = (timeMs: number | undefined): number | undefined => timeMs && (timeMs - day(0)) / DAY_MS;

/**
 * Creates a repository with 10-day locks. Full snapshots are at revisions 10 (day 0.5) and 35 (day 6.5). Deltas end at revisions 20, 30, 40
 * and 50, on days 2.5 to 8.5.
 */
async function repository() {
  const bucket = new MemoryVersions('marker', day(0.5));
  bucket.facts.objectLock = { enabled: true, defaultMode: 'compliance', defaultDays: 10 };
  const { store } = bucket;
  const old = await putFull(store, { revision: 10, compact: 10 });
  for (const last of [20, 30, 40, 50]) {
    bucket.nowMs += 2 * DAY_MS;
    await putDelta(store, { first: last - 9, last });
    if (last === 40) await putFull(store, { revision: 35, compact: 35 });
  }
  const protection = async (from: ObjectStore = store): Promise<string[]> => {
    const found = await readProtection(from, await readInventory(from, cluster), { nowMs: bucket.nowMs });
    if (found.kind !== 'read') return [found.kind];
    return found.ranges.map((range) => `${range.from}-${range.to}: ${daysOf(range.untilMs) ?? 'none'}`);
  };
  const plan = async (options: Partial<LockPlanOptions> = {}, from: ObjectStore = store) =>
    await planLocks(from, await readInventory(from, cluster), { nowMs: bucket.nowMs, ...options });
  return { bucket, store, old, protection, plan };
}

test('a revision is protected only as long as its full, also while its own delta is locked', async () => {
  const { bucket, protection } = await repository();
  expect(await protection()).toEqual(['10-34: 10.5', '35-50: 16.5']);
  bucket.nowMs = day(11);
  expect(await protection()).toEqual(['10-34: none', '35-50: 16.5']);
});

test('extending gives each revision the lock of its newest object, and then finds nothing more to do that day', async () => {
  const { bucket, store, protection, plan } = await repository();
  bucket.nowMs += 60_000;
  expect(lockFailure(await extendLocks(store, await plan()))).toBeUndefined();
  // The delta from 31 to 40 serves both chains.
  expect(await protection()).toEqual(['10-34: 17', '35-50: 19']);
  const again = await extendLocks(store, await plan());
  bucket.nowMs += 3_600_000;
  await putDelta(store, { first: 51, last: 60 });
  expect(again.extended.length + (await plan()).changes.length).toBe(0);
});

test('old chains are released in the end, while the newest state and pins stay locked', async () => {
  const { bucket, store, protection, plan } = await repository();
  const target = { kind: 'revision', revision: 15 } as const;
  await createPin(store, { cluster, target, reason: 'an upgrade', nowMs: bucket.nowMs, untilMs: day(40) });
  const runUntil = async (end: number): Promise<void> => {
    for (; bucket.nowMs < day(end); bucket.nowMs += DAY_MS) await extendLocks(store, await plan());
  };
  await runUntil(25);
  expect(await protection()).toEqual(['10-20: 35', '21-34: none', '35-50: 35']);
  await runUntil(45);
  expect(await protection()).toEqual(['10-34: none', '35-50: 55']);
});

test('a named point gets exactly its time, and nothing else is touched', async () => {
  const { store, protection, plan } = await repository();
  const point = planRestore(await readInventory(store, cluster), { kind: 'revision', revision: 25 });
  const { extended } = await extendLocks(store, await plan({ point: { plan: point, untilMs: day(100.25) } }));
  expect(extended).toHaveLength(4);
  expect(await protection()).toEqual(['10-30: 100.25', '31-50: 16.5']);
});

test('as of an earlier time, the hidden versions are locked, not what covers them', async () => {
  const { bucket, store, old, protection, plan } = await repository();
  bucket.nowMs = day(9);
  await store.delete([manifestKey(old.key)]);
  await store.put(old.key, Buffer.from('scrambled'));
  const past = await storeAsOf(store, day(8.75));
  const point = planRestore(await readInventory(past, cluster), { kind: 'revision', revision: 10 });
  await extendLocks(past, await plan({ point: { plan: point, untilMs: day(50) } }, past));
  expect((await protection(past))[0]).toBe('10-10: 50');
  expect(daysOf((await store.objectLock!(old.key))?.retainUntilMs)).toBe(19);
});

test('a lock that the store accepts but does not show is a failure, and so is a refusal', async () => {
  const { bucket, store, plan } = await repository();
  const planned = await plan();
  bucket.extendLock = async () => {};
  expect(lockFailure(await extendLocks(store, planned))?.message).toContain('does not report the new date');
  bucket.extendLock = () => Promise.reject(new EtcdOpsError('STORE_DENIED', { message: 'denied' }));
  const report = await extendLocks(store, planned);
  expect(report.extended).toEqual([]);
  expect(lockFailure(report)?.code).toBe('STORE_DENIED');
});

test('locks that cannot be read are unknown, not absent', async () => {
  const { bucket, protection } = await repository();
  bucket.objectLock = async () => undefined;
  expect(await protection()).toEqual(['unknown']);
  bucket.facts.objectLock = { enabled: false };
  expect(await protection()).toEqual(['unlocked']);
});
