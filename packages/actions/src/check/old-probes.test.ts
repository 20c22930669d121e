import { EtcdOpsError, type ObjectInfo, type ObjectStore } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { listOldProbes, removeOldProbes } from './old-probes.ts';

const HOUR_MS = 3_600_000;
const ID = '0123456789abcdef';

/** Returns a store with objects of these ages in hours, which refuses to delete one that is younger than its lock. */
function storeOf(ages: Record<string, number>, lockHours: number) {
  const objects = new Map(
    Object.entries(ages).map(([key, hours]): [string, ObjectInfo] => [
      key,
      { key, bytes: 1, modifiedAtMs: Date.now() - hours * HOUR_MS },
    ]),
  );
  const endOf = (key: string): number => objects.get(key)!.modifiedAtMs + lockHours * HOUR_MS;
  const store = {
    list: () => ReadableStream.from(objects.values()),
    objectLock: (key: string) => Promise.resolve({ retainUntilMs: endOf(key), legalHold: false }),
    delete: (keys: string[]) => {
      for (const key of keys) if (endOf(key) <= Date.now()) objects.delete(key);
      const isRefused = keys.some((key) => objects.has(key));
      return isRefused ? Promise.reject(new EtcdOpsError('STORE_DENIED', { message: 'locked' })) : Promise.resolve();
    },
  } as unknown as ObjectStore;
  const tidy = async () =>
    await removeOldProbes(store, await listOldProbes(store, 'prod', new AbortController().signal));
  return { objects, tidy };
}

test('old probes are deleted, but neither that of a running check nor a file of the user', async () => {
  const kept = { [`prod/check-f${ID.slice(1)}`]: 0, 'prod/check-list.txt': 99, 'prod/cluster.json': 99 };
  const { objects, tidy } = storeOf({ [`prod/check-${ID}`]: 1, [`prod/check-${ID}/read/object`]: 2, ...kept }, 0);
  expect(await tidy()).toBe(false);
  expect([...objects.keys()]).toEqual(Object.keys(kept));
});

test('a store that keeps probes locked gets a new one only after a day', async () => {
  const locked = storeOf({ [`prod/check-${ID}`]: 300, [`prod/check-${ID}-2`]: 23 }, 240);
  expect(await locked.tidy()).toBe(true);
  expect(locked.objects.size).toBe(1);
  expect(await storeOf({ [`prod/check-${ID}`]: 25 }, 240).tidy()).toBe(false);
});
