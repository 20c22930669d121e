import { utimes } from 'node:fs/promises';
import { encodeWriter, LocalStore, readInventory, renewStandby, writerKey, type WriterRecord } from '@etcd-ops/core';
import { tempDir, type TempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { readLease } from './read-lease.ts';

const CLUSTER = 'prod';
const STOPPED = { state: 'ended', graceMs: 120_000 } as const;

/** Returns a repository with a standby, and the record of a daemon that was last renewed 200 s ago, by the store's clock. */
async function repository(dir: TempDir, storeAheadMs = 0) {
  const store = new LocalStore(dir.path);
  const renew = async (host: string, fields: Partial<WriterRecord>): Promise<string> => {
    const [writer, at] = [host.slice(-1).repeat(16), new Date().toISOString()];
    const key = writerKey({ cluster: CLUSTER, writer });
    const identity = { version: 1, kind: 'writer', cluster: CLUSTER, writer, host, clusterId: 'c1' } as const;
    const usual = { endpoints: [], timeline: 1, since: at, seenAt: at, silentMs: 0, ttlMs: 180_000 };
    await store.put(key, encodeWriter({ ...identity, ...usual, state: 'writes', ...fields }));
    return key;
  };
  const longAgo = new Date(Date.now() + storeAheadMs - 200_000);
  await utimes(dir.file(await renew('cp1', {})), longAgo, longAgo);
  const standby = { version: 1, kind: 'standby', host: 'cp3', member: 'a1', ttlMs: 600_000 } as const;
  await renewStandby(store, CLUSTER, standby, new AbortController().signal);
  return { store, renew, inventory: await readInventory(store, CLUSTER) };
}

test.for([
  ['has stopped since', 'cp1', STOPPED, { state: 'released', host: 'cp1', successors: ['cp3'] }],
  ['has been replaced since', 'cp2', {}, { state: 'held', host: 'cp2' }],
  ['has not written since', undefined, {}, { state: 'expired', host: 'cp1' }],
] as const)('the lease of a daemon that %s the inventory was listed', async ([, host, change, expected]) => {
  await using dir = tempDir();
  const { store, renew, inventory } = await repository(dir);
  if (host !== undefined) await renew(host, change);
  expect((await readLease(store, inventory, { clockAheadMs: 0 })).lease).toMatchObject(expected);
});

test.for([
  [190, 'held'],
  [10, 'expired'],
  [3_600, 'expired'],
] as const)('if the store says that this clock is %i s fast, a lease of 200 s ago is %s', async ([seconds, state]) => {
  await using dir = tempDir();
  const { store, inventory } = await repository(dir);
  const clockAheadMs = () => -seconds * 1_000;
  const { lease } = await readLease(Object.assign(store, { clockAheadMs }), inventory, { clockAheadMs: 0 });
  expect(lease.state).toBe(state);
});

test.for([100_000, 500_000])('a clock that is %i ms slow does not make an expired lease look valid', async (slowMs) => {
  await using dir = tempDir();
  const { store, inventory } = await repository(dir, slowMs);
  const clockAheadMs = () => slowMs;
  const { lease, writers } = await readLease(Object.assign(store, { clockAheadMs }), inventory, { clockAheadMs: 0 });
  expect(lease.state).toBe('expired');
  expect(writers[0]!.modifiedAtMs).toBeLessThan(Date.now() - 199_000);
});
