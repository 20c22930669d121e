import { describe, expect, it } from 'vitest';
import type { LeaseLimits } from './lease-limits.ts';
import { LeaseTracker } from './lease-tracker.ts';
import type { LeaseSource } from './lease-source.ts';

const LIMITS = { leaseAsksMax: 2, leaseAsksPerSecondMax: 1_000, leasesKnownMax: 4, leaseListPeriodMs: 1_000 };

/** Live leases with their TTLs, and a clock that advances with each listing. */
function fixture(options: { listingMs?: number; failing?: boolean } & Partial<LeaseLimits> = {}) {
  let failing = options.failing ?? false;
  const live = new Map<bigint, number>();
  const asked: bigint[] = [];
  let now = 0;
  let open = 0;
  let openMax = 0;
  let listings = 0;
  const source: LeaseSource = {
    async leaseTimeToLive(id) {
      asked.push(id);
      openMax = Math.max(openMax, ++open);
      await new Promise((resolve) => setImmediate(resolve));
      open--;
      if (failing) throw new Error('no answer');
      const ttl = live.get(id);
      return { grantedTtlSeconds: ttl ?? 0, ttlSeconds: ttl ?? -1, revision: 9 };
    },
    leases() {
      listings++;
      now += options.listingMs ?? 0;
      return Promise.resolve([...live.keys()]);
    },
  };
  const errors: unknown[] = [];
  const tracker = new LeaseTracker({
    ...LIMITS,
    ...options,
    source,
    now: () => now,
    onRecord: () => undefined,
    onError: (error) => errors.push(error),
  });
  const settle = async () => {
    while (tracker.pendingCount > 0) await new Promise((resolve) => setImmediate(resolve));
  };
  return {
    live,
    asked,
    tracker,
    settle,
    errors,
    listings: () => listings,
    openMax: () => openMax,
    heal: () => (failing = false),
    advance: (ms: number) => (now += ms),
  };
}

/** Waits until a number has not changed for some turns of the event loop. */
async function eventuallyStill(read: () => number): Promise<void> {
  for (let turns = 0, last = -1; turns < 20; turns++) {
    await new Promise((resolve) => setImmediate(resolve));
    if (read() !== last) turns = 0;
    last = read();
  }
}

describe('LeaseTracker', () => {
  it('queries each lease once at first sight, with bounded concurrency', async () => {
    const { live, asked, tracker, settle, openMax } = fixture();
    for (const id of [1n, -2n, 3n]) live.set(id, 60);
    for (const id of [1n, -2n, 1n, 3n, -2n]) tracker.observe(id);
    await settle();
    expect(asked).toEqual([1n, -2n, 3n]);
    expect(openMax()).toBe(2);
    expect(tracker.take(2)).toEqual([
      { id: 1n, grantedTtlSeconds: 60, askedAtRevision: 9, source: 'ttl' },
      { id: -2n, grantedTtlSeconds: 60, askedAtRevision: 9, source: 'ttl' },
    ]);
    expect(tracker.recordCount).toBe(1);
  });

  it('queries an id again that was gone, because ids are reused', async () => {
    const { live, tracker, settle } = fixture();
    tracker.observe(5n);
    await settle();
    expect(tracker.take(9)).toEqual([{ id: 5n, grantedTtlSeconds: 0, askedAtRevision: 9, source: 'gone' }]);
    live.set(5n, 7);
    tracker.observe(5n);
    await settle();
    expect(tracker.take(9)).toEqual([{ id: 5n, grantedTtlSeconds: 7, askedAtRevision: 9, source: 'ttl' }]);
  });

  it('records unknown when there is no answer', async () => {
    const { tracker, settle, errors, asked } = fixture({ failing: true });
    tracker.observe(5n);
    await settle();
    expect(asked).toHaveLength(3);
    expect(errors).toHaveLength(1);
    expect(tracker.take(9)).toEqual([{ id: 5n, grantedTtlSeconds: 0, askedAtRevision: 0, source: 'unknown' }]);
  });

  it('lists only after tombstones, and marks as gone only leases that the TTL answer confirms', async () => {
    const { live, tracker, settle, listings, advance } = fixture();
    live.set(1n, 60).set(2n, 60);
    tracker.observe(1n);
    tracker.observe(2n);
    await settle();
    tracker.take(9);
    live.delete(2n);
    advance(1_000);
    await tracker.listIfDue();
    expect(listings()).toBe(0);
    tracker.tombstone();
    await tracker.listIfDue();
    await settle();
    expect(listings()).toBe(1);
    expect(tracker.take(9)).toEqual([{ id: 2n, grantedTtlSeconds: 0, askedAtRevision: 9, source: 'gone' }]);
  });

  it('spends at most a hundredth of the time on listings', async () => {
    const { live, tracker, settle, listings, advance } = fixture({ listingMs: 50 });
    live.set(1n, 60);
    tracker.observe(1n);
    await settle();
    advance(1_000);
    for (let ms = 0; ms < 10_000; ms += 500) {
      tracker.tombstone();
      await tracker.listIfDue();
      advance(500);
    }
    expect(listings()).toBe(2);
  });

  it('drops the oldest above its limit', async () => {
    const { live, asked, tracker, settle } = fixture();
    for (const id of [1n, 2n, 3n, 4n, 5n]) live.set(id, 60);
    for (const id of [1n, 2n, 3n, 4n, 4n, 1n]) tracker.observe(id);
    await settle();
    for (const id of [5n, 5n, 2n]) tracker.observe(id);
    await settle();
    expect(asked).toEqual([1n, 2n, 3n, 4n, 5n, 2n]);
  });

  it('repeats queries without an answer, and corrects the record', async () => {
    const { live, tracker, settle, heal, advance } = fixture({ failing: true });
    live.set(5n, 60);
    tracker.observe(5n);
    await settle();
    expect(tracker.take(9)).toMatchObject([{ source: 'unknown' }]);
    advance(4_000);
    await tracker.listIfDue();
    expect(tracker.pendingCount).toBe(0);
    // The recheck returned the same TTL, so nothing is recorded, and the next recheck comes later.
    advance(2_000);
    await tracker.listIfDue();
    await settle();
    expect(tracker.take(9)).toEqual([]);
    heal();
    advance(9_000);
    await tracker.listIfDue();
    expect(tracker.pendingCount).toBe(0);
    advance(2_000);
    await tracker.listIfDue();
    await settle();
    expect(tracker.take(9)).toEqual([{ id: 5n, grantedTtlSeconds: 60, askedAtRevision: 9, source: 'ttl' }]);
  });

  it('detects an id that was granted again between two listings, when it is seen again', async () => {
    const { live, asked, tracker, settle, advance } = fixture();
    live.set(1n, 60);
    live.set(2n, 60);
    for (const id of [1n, 2n]) tracker.observe(id);
    await settle();
    tracker.take(9);
    // Revoked, which took its keys, and granted again.
    live.set(1n, 7);
    tracker.tombstone();
    advance(1_000);
    await tracker.listIfDue();
    expect(asked).toEqual([1n, 2n]);
    for (const id of [1n, 1n, 2n]) tracker.observe(id);
    await settle();
    expect(asked).toEqual([1n, 2n, 1n, 2n]);
    // The other one is as it was: nothing to record.
    expect(tracker.take(9)).toEqual([{ id: 1n, grantedTtlSeconds: 7, askedAtRevision: 9, source: 'ttl' }]);
  });

  it('asks at once about an id that is seen again after a deletion, but about few in a second', async () => {
    const { live, asked, tracker, settle } = fixture({ leasesKnownMax: 100, leaseAsksPerSecondMax: 100_000 });
    const ids = Array.from({ length: 30 }, (_, index) => BigInt(index + 1));
    for (const id of ids) live.set(id, 140);
    for (const id of ids) tracker.observe(id);
    await settle();
    tracker.take(99);
    live.set(1n, 3_600);
    tracker.tombstone();
    for (const id of ids) tracker.observe(id);
    await settle();
    expect(tracker.take(99)).toEqual([{ id: 1n, grantedTtlSeconds: 3_600, askedAtRevision: 9, source: 'ttl' }]);
    expect(asked).toHaveLength(50);
  });

  it('asks only once a second about an id whose answer stays the same, and still notices a new TTL', async () => {
    const { live, asked, tracker, settle, advance } = fixture({ leaseAsksPerSecondMax: 100_000 });
    live.set(1n, 60);
    const putAfterDeletion = async (): Promise<void> => {
      tracker.tombstone();
      tracker.observe(1n);
      await settle();
    };
    for (let put = 0; put < 30; put++) {
      await putAfterDeletion();
      advance(100);
    }
    expect(asked).toHaveLength(21);
    tracker.take(9);
    live.set(1n, 3_600);
    await putAfterDeletion();
    await tracker.listIfDue();
    await settle();
    expect(tracker.take(9)).toMatchObject([{ id: 1n, grantedTtlSeconds: 3_600 }]);
  });

  it('detects it also when its last key was written before the next listing', async () => {
    const { live, asked, tracker, settle, advance } = fixture();
    live.set(1n, 60).set(2n, 60);
    // Without a deletion in between, a second key of a lease is no reason to ask.
    for (const id of [1n, 2n, 2n]) tracker.observe(id);
    await settle();
    tracker.take(9);
    live.set(1n, 7);
    tracker.tombstone();
    for (const id of [1n, 1n]) tracker.observe(id);
    for (let listing = 0; listing < 2; listing++) {
      advance(1_000);
      await tracker.listIfDue();
      await settle();
      tracker.tombstone();
    }
    expect(asked).toEqual([1n, 2n, 1n]);
    expect(tracker.take(9)).toEqual([{ id: 1n, grantedTtlSeconds: 7, askedAtRevision: 9, source: 'ttl' }]);
  });

  it('leaves the question about such an id to the next tracker when it stops', async () => {
    const { live, tracker, settle } = fixture();
    live.set(1n, 60);
    tracker.observe(1n);
    await settle();
    tracker.take(9);
    tracker.tombstone();
    tracker.observe(1n);
    expect(tracker.stop()).toEqual([1n]);
  });

  it('keeps its rate, and its queue within its limit', async () => {
    const { live, asked, tracker, settle } = fixture({ leaseAsksPerSecondMax: 100, leasesKnownMax: 10 });
    for (let id = 1n; id <= 15n; id++) {
      live.set(id, 60);
      tracker.observe(id);
    }
    // One is on its way, ten wait.
    expect(tracker.pendingCount).toBe(11);
    expect(tracker.skippedCount).toBe(4);
    // The clock stands: only what may be asked at once is.
    await eventuallyStill(() => asked.length);
    expect(asked.length).toBe(2);
    const left = tracker.stop();
    expect([...asked, ...left]).toEqual(expect.arrayContaining([1n, 5n, 11n]));
    await settle();
  });

  it('reports the revision up to which all were queried, and the answers taken', async () => {
    const { live, tracker, settle } = fixture();
    live.set(1n, 60).set(2n, 60);
    tracker.observe(1n, 10);
    tracker.observe(2n, 11);
    expect(tracker.askedTo(20)).toBe(9);
    await settle();
    expect(tracker.askedTo(20)).toBe(9);
    tracker.take(1);
    expect(tracker.askedTo(20)).toBe(10);
    tracker.take(1);
    expect(tracker.askedTo(20)).toBe(20);
  });

  it('does not treat silence as an answer', async () => {
    const { live, tracker, settle, heal, advance } = fixture({ failing: true });
    live.set(5n, 60);
    tracker.observe(5n, 10);
    await settle();
    expect(tracker.take(9)).toMatchObject([{ source: 'unknown' }]);
    expect(tracker.askedTo(20)).toBe(9);
    heal();
    advance(31_000);
    await tracker.listIfDue();
    await settle();
    tracker.take(9);
    expect(tracker.askedTo(20)).toBe(20);
  });

  it('queries the leases that a previous watcher missed: by id, or all live ones', async () => {
    const { live, asked, tracker, settle, listings } = fixture();
    for (const id of [1n, 2n, 3n]) live.set(id, 60);
    tracker.markIncomplete(5);
    tracker.observe(3n, 30);
    tracker.missed([1n, 3n]);
    await settle();
    expect(asked).toEqual([3n, 1n]);
    expect(tracker.askedTo(40)).toBe(5);
    expect(tracker.take(9)).toHaveLength(2);
    expect(tracker.askedTo(40)).toBe(40);
    tracker.markIncomplete(6);
    tracker.askAll();
    await tracker.listIfDue();
    await settle();
    expect(listings()).toBe(1);
    expect(asked).toEqual([3n, 1n, 2n]);
    expect(tracker.askedTo(40)).toBe(6);
    tracker.take(9);
    expect(tracker.askedTo(40)).toBe(40);
  });

  it('lists the live leases at once when all are wanted, so that a short capture ends without doubt', async () => {
    const { tracker, settle } = fixture();
    tracker.markIncomplete(6);
    tracker.askAll();
    await settle();
    expect(tracker.askedTo(40)).toBe(40);
  });

  it('finds leases that did not fit into its queue among the live ones', async () => {
    const { live, asked, tracker, settle, advance } = fixture({ leasesKnownMax: 8, leaseAsksPerSecondMax: 100_000 });
    for (let id = 1n; id <= 12n; id++) live.set(id, 60);
    for (let id = 1n; id <= 12n; id++) tracker.observe(id, Number(id));
    expect(tracker.skippedCount).toBeGreaterThan(0);
    // The clock of the tracker stands, and moves on so that it may ask.
    const answered = async () => {
      while (tracker.pendingCount > 0) {
        advance(10);
        tracker.take(99);
        await new Promise((resolve) => setImmediate(resolve));
      }
    };
    await answered();
    expect(new Set(asked).size).toBeLessThan(12);
    advance(1_000);
    await tracker.listIfDue();
    await answered();
    await settle();
    expect(new Set(asked).size).toBe(12);
    tracker.take(99);
    expect(tracker.askedTo(40)).toBe(40);
  });

  it('reports nothing after it was stopped', async () => {
    const { live, tracker, settle } = fixture();
    live.set(1n, 60);
    tracker.observe(1n);
    tracker.stop();
    await settle();
    expect(tracker.recordCount).toBe(0);
  });
});
