import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FairShare } from './fair-share.ts';

function share(fixture: { clusters: number; watchers: number; nowMs: number }): FairShare {
  return new FairShare({
    clusters: () => fixture.clusters,
    watchers: () => fixture.watchers,
    yieldPauseMs: 100,
    unownedMsMax: 1_000,
    monotonicMs: () => fixture.nowMs,
  });
}

describe('FairShare', () => {
  it('lets a watcher take its share, and no more while other watchers may', () => {
    const fixture = { clusters: 5, watchers: 2, nowMs: 0 };
    const own = share(fixture);
    for (const cluster of ['a', 'b', 'c']) {
      expect(own.mayAcquire(cluster)).toBe(true);
      own.acquired(cluster);
    }
    expect(own.mayAcquire('d')).toBe(false);
    fixture.watchers = 1;
    expect(own.mayAcquire('d')).toBe(true);
  });

  it('occasionally takes clusters that were free for long', () => {
    const fixture = { clusters: 2, watchers: 2, nowMs: 0 };
    const own = share(fixture);
    own.acquired('a');
    expect(own.mayAcquire('b')).toBe(false);
    fixture.nowMs = 999;
    expect(own.mayAcquire('b')).toBe(false);
    fixture.nowMs = 1_000;
    expect(own.mayAcquire('b')).toBe(true);
    expect(own.mayAcquire('b')).toBe(false);
  });

  it('releases clusters one after the other', () => {
    const fixture = { clusters: 4, watchers: 4, nowMs: 0 };
    const own = share(fixture);
    for (const cluster of ['a', 'b', 'c', 'd']) own.acquired(cluster);
    expect(own.mustYield()).toBe(true);
    own.released('d');
    expect(own.mustYield()).toBe(false);
    fixture.nowMs = 100;
    expect(own.mustYield()).toBe(true);
    own.released('c');
    fixture.nowMs = 200;
    expect(own.mustYield()).toBe(true);
    own.released('b');
    fixture.nowMs = 1_000;
    expect(own.mustYield()).toBe(false);
  });

  it('ends with every cluster owned and no watcher more than one above another, whatever the start', () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 5 }), fc.array(fc.nat(4), { maxLength: 20 }), (watchers, first) => {
        const fixture = { clusters: first.length, watchers, nowMs: 0 };
        const shares = Array.from({ length: watchers }, () => share(fixture));
        const owner = first.map((index) => index % watchers);
        owner.forEach((index, cluster) => shares[index]!.acquired(String(cluster)));
        for (let turn = 0; turn < 60; turn++) {
          fixture.nowMs += 100;
          owner.forEach((index, cluster) => {
            if (index < 0 || !shares[index]!.mustYield()) return;
            shares[index]!.released(String(cluster));
            owner[cluster] = -1;
          });
          owner.forEach((index, cluster) => {
            const taker = index < 0 ? shares.findIndex((one) => one.mayAcquire(String(cluster))) : -1;
            if (taker < 0) return;
            shares[taker]!.acquired(String(cluster));
            owner[cluster] = taker;
          });
        }
        const counts = shares.map((_, watcher) => owner.filter((index) => index === watcher).length);
        expect(counts.reduce((sum, count) => sum + count, 0)).toBe(first.length);
        expect(Math.max(...counts)).toBeLessThanOrEqual(Math.ceil(first.length / watchers));
      }),
    );
  });
});
