import { describe, expect, it } from 'vitest';
import { UnsettledLeases } from './unsettled-leases.ts';

describe('UnsettledLeases', () => {
  it('returns a revision below the oldest unsettled lease, in any order', () => {
    const leases = new UnsettledLeases();
    expect(leases.upTo(9)).toBe(9);
    leases.noteSeen(1n, 10);
    leases.noteSeen(2n, 12);
    leases.noteSeen(1n, 13);
    expect(leases.upTo(20)).toBe(9);
    leases.settled(2n);
    expect(leases.upTo(20)).toBe(9);
    leases.settled(1n);
    expect(leases.upTo(20)).toBe(20);
    leases.noteSeen(1n, 21);
    expect(leases.upTo(30)).toBe(20);
    expect(leases.upTo(15)).toBe(15);
  });

  it('stays below an uncertain revision until every missed lease is found and settled', () => {
    const leases = new UnsettledLeases();
    leases.markIncomplete(5);
    leases.markIncomplete(7);
    leases.settled(9n);
    expect(leases.upTo(20)).toBe(5);
    leases.found([1n, 2n]);
    leases.noteSeen(3n, 15);
    leases.settled(1n);
    expect(leases.upTo(20)).toBe(5);
    leases.settled(2n);
    expect(leases.upTo(20)).toBe(14);
    leases.markIncomplete(3);
    leases.found([]);
    leases.settled(3n);
    expect(leases.upTo(20)).toBe(20);
  });
});
