import { systemClock, type Clock } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import type { MirrorTarget } from '@etcd-ops/etcd-client/mirror-records';
import { expect, test } from 'vitest';
import { MirrorLeases } from './mirror-leases.ts';

function leasesOf(alive: Set<bigint>, records: Record<string, string> = {}, clock: Clock = systemClock): MirrorLeases {
  let granted = 0n;
  const keys = {
    grantLease: () => {
      alive.add(++granted);
      return Promise.resolve(granted);
    },
    renewLease: (id: bigint) => Promise.resolve(alive.has(id) ? 60 : 0),
    write: () => Promise.resolve({ outcome: 'done', revision: 1 }),
    keysOfLease: (id: bigint) => Promise.resolve(id === 1n ? [Buffer.from('a')] : []),
    countKeysOfLease: (id: bigint) => Promise.resolve(id === 1n ? 1 : 0),
    async *scan() {
      yield Object.entries(records).map(([source, id]) => ({
        key: Buffer.from(`/etcd-ops/mirror/m/lease/${source}`),
        value: Buffer.from(JSON.stringify({ id, ttlSeconds: 60 })),
      }));
    },
    read: (names: Buffer[]) => Promise.resolve(names.map((key) => ({ key, value: Buffer.from('1'), lease: 1n }))),
  } as unknown as EtcdKeys;
  const { signal } = new AbortController();
  return new MirrorLeases(keys, { name: 'm', mode: 'keep', clock, signal, onError: () => {} });
}

const ttlOf = (): Promise<number> => Promise.resolve(60);

test('transactions in parallel get the same lease', async () => {
  const alive = new Set<bigint>();
  const leases = leasesOf(alive);
  const ids = await Promise.all([7n, 7n, 8n, 7n].map(async (source) => await leases.idFor(source, ttlOf)));
  expect(ids).toEqual([ids[0], ids[0], ids[2], ids[0]]);
  expect(alive.size).toBe(2);
});

test('a lease that ran out is replaced and reported; the others stay', async () => {
  const alive = new Set<bigint>();
  const leases = leasesOf(alive);
  const first = await leases.idFor(7n, ttlOf);
  const second = await leases.idFor(8n, ttlOf);
  expect(await leases.checkLost()).toBe(false);
  alive.delete(first);
  expect(await leases.checkLost()).toBe(true);
  expect(await leases.idFor(8n, ttlOf)).toBe(second);
  expect(await leases.idFor(7n, ttlOf)).not.toBe(first);
});

test('an ID that the source granted again with another TTL gets a new lease, and its keys move to it', async () => {
  const leases = leasesOf(new Set());
  const written: unknown[] = [];
  const target: Pick<MirrorTarget, 'rewrite'> = {
    rewrite: (writes) => {
      written.push(...writes);
      return Promise.resolve('done');
    },
  };
  const move = async (): Promise<string> => await leases.moveRegranted(target);
  const before = await leases.idFor(7n, ttlOf);
  leases.learn(7n, 60);
  await move();
  expect(await leases.idFor(7n, ttlOf)).toBe(before);
  leases.learn(7n, 600);
  await move();
  const after = await leases.idFor(7n, ttlOf);
  expect(after).not.toBe(before);
  expect(written).toEqual([{ key: Buffer.from('a'), value: Buffer.from('1'), lease: after }]);
  await move();
  expect(written).toHaveLength(1);
});

test('keys that cannot be moved to a new lease are compared with the source', async () => {
  const leases = leasesOf(new Set());
  await leases.idFor(7n, ttlOf);
  leases.learn(7n, 600);
  const noAnswer = { rewrite: () => Promise.reject(new Error('no answer')) };
  await expect(leases.moveRegranted(noAnswer)).rejects.toThrow('no answer');
  expect([leases.mustMove, leases.takeLost()]).toEqual([true, false]);
  expect(await leases.moveRegranted({ rewrite: () => Promise.resolve('no-lease') })).toBe('done');
  expect([leases.mustMove, leases.takeLost()]).toEqual([false, true]);
});

test('a lease that was not used for long is given up only if it has no key', async () => {
  const clock = new ManualClock();
  const leases = leasesOf(new Set(), {}, clock);
  const [withKey, withoutKey] = [7n, 8n];
  for (const source of [withKey, withoutKey]) await leases.idFor(source, ttlOf);
  for (const [passedMs, kept] of [
    [599_000, [withKey, withoutKey]],
    [1_000, [withKey]],
  ] as const) {
    clock.skip(passedMs);
    await leases.checkLost();
    expect([...leases.sources]).toEqual(kept);
  }
});

test('a lease without keys is kept while they still have the one before', async () => {
  const clock = new ManualClock();
  const leases = leasesOf(new Set(), {}, clock);
  await leases.idFor(7n, ttlOf);
  leases.learn(7n, 600);
  // The mirror was paused in the middle.
  expect(await leases.moveRegranted({ rewrite: () => Promise.resolve('changed') })).toBe('changed');
  clock.skip(3_600_000);
  expect(await leases.checkLost()).toBe(false);
  expect([...leases.sources]).toEqual([7n]);
});

test('takes over the leases of another run, and notices where both granted one', async () => {
  const alive = new Set([0x70n, 0x80n]);
  const records: Record<string, string> = {};
  const leases = leasesOf(alive, records);
  const own = await leases.idFor(7n, ttlOf);
  records['8'] = '80';
  await leases.load();
  expect(leases.takeLost()).toBe(false);
  expect(await leases.idFor(8n, ttlOf)).toBe(0x80n);
  records['7'] = '70';
  await leases.load();
  expect(leases.takeLost()).toBe(true);
  expect([own, await leases.idFor(7n, ttlOf)]).toEqual([1n, 0x70n]);
});

test.for([
  { event: 'no change of the clock', stepMs: 0, afterMs: 20_000 },
  { event: 'a clock that was set back', stepMs: -3_600_000, afterMs: 20_000 },
  { event: 'a suspension, which only the wall clock shows', stepMs: 3_600_000, afterMs: 500 },
])('leases are renewed $afterMs ms after $event, and only an expired one is lost', async ({ stepMs, afterMs }) => {
  const [alive, clock, stop] = [new Set<bigint>(), new ManualClock(), new AbortController()];
  const leases = leasesOf(alive, {}, clock);
  await leases.idFor(7n, ttlOf);
  alive.delete(await leases.idFor(8n, ttlOf));
  const running = leases.run(stop.signal);
  clock.step(stepMs);
  await clock.advance(afterMs - 1);
  expect(leases.hasLost).toBe(false);
  await clock.advance(1);
  expect([leases.hasLost, ...leases.sources]).toEqual([true, 7n]);
  stop.abort();
  await running;
});
