import { expect, test, vi } from 'vitest';
import type { KeyOwners } from './key-owner.ts';
import type { LiveEtcd } from './live-etcd.ts';
import { LeaseAdmin } from './live-leases.ts';

/** An etcd that fails while `isDown` is true. */
function etcdWithLeases(count: number) {
  const calls: string[] = [];
  const state = { isDown: false };
  const leaseClient = {
    leaseLeases: async () => ({ leases: Array.from({ length: count }, (_, index) => ({ ID: String(index + 16) })) }),
    leaseTimeToLive: async () => ({ TTL: '30', grantedTTL: '60', keys: [Buffer.from('a')] }),
    leaseGrant: async () => ({ ID: '18' }),
    leaseRevoke: async () => ({}),
  };
  const call = async (name: string, ask: (client: object, options: object) => Promise<unknown>): Promise<unknown> => {
    calls.push(name);
    if (state.isDown) throw new Error('no answer');
    return await ask({ leaseClient }, {});
  };
  const etcd = { canWrite: true, call } as unknown as LiveEtcd;
  return { leases: new LeaseAdmin(etcd, { ownerOf: async () => undefined } as unknown as KeyOwners), calls, state };
}

test('pages share a long listing of leases, until one of them changes a lease', async () => {
  vi.useFakeTimers({ toFake: ['Date', 'performance'], now: Date.parse('2026-12-20T03:12:00Z') });
  try {
    const { leases, calls } = etcdWithLeases(250);
    const [first, second] = await Promise.all([leases.list(), leases.list()]);
    expect(first).toMatchObject({ asOf: '2026-12-20T03:12:00.000Z', more: 0 });
    expect(first.leases[0]).toEqual({ id: '10', ttl: 30, granted: 60, keys: 1, examples: ['a'] });
    expect(second).toEqual(first);
    vi.advanceTimersByTime(9_000);
    await leases.list();
    expect(calls).toHaveLength(251);
    vi.advanceTimersByTime(2_000);
    expect(await leases.list()).toMatchObject({ asOf: '2026-12-20T03:12:11.000Z' });
    expect(calls).toHaveLength(2 * 251);
    await leases.act({ action: 'grant', ttl: 60 });
    await leases.list();
    expect(calls).toHaveLength(3 * 251 + 1);
  } finally {
    vi.useRealTimers();
  }
});

test('revokes a lease only while it has as many keys as were confirmed', async () => {
  const { leases, calls } = etcdWithLeases(1);
  await expect(leases.act({ action: 'revoke', id: '10', keys: 0 })).rejects.toMatchObject({ code: 'LEASE_CHANGED' });
  expect(calls).not.toContain('LeaseRevoke');
  expect(await leases.act({ action: 'revoke', id: '10', keys: 1 })).toEqual({ id: '10' });
  expect(calls).toContain('LeaseRevoke');
});

test('a short listing is read again for each request, and one that failed at once', async () => {
  const { leases, calls, state } = etcdWithLeases(0);
  state.isDown = true;
  await expect(leases.list()).rejects.toThrow('no answer');
  state.isDown = false;
  expect(await leases.list()).toMatchObject({ more: 0 });
  await leases.list();
  expect(calls).toHaveLength(3);
});
