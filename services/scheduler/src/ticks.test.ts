import { ManualClock } from '@etcd-ops/core/testing';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { cronSchedule, dueTick, partOfPeriod, periodSchedule } from '@etcd-ops/service-kit/schedules';
import { ticks, type TicksOptions } from './ticks.ts';

function follow(options: Partial<TicksOptions> & { clock: ManualClock }, schedule = periodSchedule(1_000)) {
  const stop = new AbortController();
  const seen: { tick: number; at: number }[] = [];
  const ended = (async () => {
    for await (const tick of ticks(schedule, { afterMs: options.clock.now(), signal: stop.signal, ...options })) {
      seen.push({ tick, at: options.clock.now() });
    }
  })();
  return { seen, stop, ended };
}

describe('ticks', () => {
  it('returns each tick when it is due, after its delay, and ends with the signal', async () => {
    const clock = new ManualClock(500);
    const { seen, stop, ended } = follow({ clock, delayMs: () => 200 });
    await clock.advance(2_600);
    expect(seen).toEqual([
      { tick: 1_000, at: 1_200 },
      { tick: 2_000, at: 2_200 },
    ]);
    stop.abort();
    await ended;
  });

  it('searches its schedule no more often for a tick that is far away', async () => {
    const clock = new ManualClock(0);
    const hourly = periodSchedule(3_600_000);
    let searches = 0;
    const next = (afterMs: number): number | undefined => (searches++, hourly.next(afterMs));
    const { seen, stop, ended } = follow({ clock }, { ...hourly, next });
    await clock.advance(3_600_000);
    expect({ seen, searches }).toEqual({ seen: [{ tick: 3_600_000, at: 3_600_000 }], searches: 2 });
    stop.abort();
    await ended;
  });

  it('merges missed ticks into the newest', async () => {
    const clock = new ManualClock(10_300);
    const { seen, stop, ended } = follow({ clock, afterMs: 2_000 });
    await clock.advance(800);
    expect(seen.map(({ tick }) => tick)).toEqual([10_000, 11_000]);
    stop.abort();
    await ended;
  });

  it('continues after the clock was set back by an hour, and repeats no tick after a small step', async () => {
    const clock = new ManualClock(7_200_000);
    const { seen, stop, ended } = follow({ clock }, periodSchedule(60_000));
    await clock.advance(60_000);
    clock.step(-30_000);
    await clock.advance(60_000);
    expect(seen.splice(0).map(({ tick }) => tick)).toEqual([7_260_000]);
    clock.step(-3_600_000);
    await clock.advance(120_000);
    expect(seen.map(({ tick }) => tick)).toEqual([3_720_000, 3_780_000]);
    stop.abort();
    await ended;
  });

  it('pauses no repeatable tick after a small step back', async () => {
    const clock = new ManualClock(100_000);
    const { seen, stop, ended } = follow({ clock, mayRepeat: true });
    clock.step(-90_000);
    await clock.advance(3_000);
    expect(seen.map(({ tick }) => tick)).toEqual([12_000, 13_000]);
    stop.abort();
    await ended;
  });

  it('is the same for two schedulers whose clocks and starts differ', async () => {
    const schedule = cronSchedule('*/20 * * * *');
    const start = Date.parse('2026-11-20T09:03:00Z');
    const clocks = [new ManualClock(start), new ManualClock(start + 1_700)];
    const runs = clocks.map((clock) => follow({ clock }, schedule));
    for (const clock of clocks) await clock.advance(3_600_000);
    expect(runs[0]!.seen.map(({ tick }) => tick)).toEqual(runs[1]!.seen.map(({ tick }) => tick));
    expect(runs[0]!.seen).toHaveLength(3);
    for (const { stop, ended } of runs) {
      stop.abort();
      await ended;
    }
  });

  it('ends when the schedule has no more ticks', async () => {
    const { ended } = follow({ clock: new ManualClock(0) }, { next: () => undefined, last: () => undefined });
    await ended;
  });
});

it('dueTick returns the newest tick in the interval', () => {
  const schedule = periodSchedule(10);
  expect(dueTick(schedule, 0, 35)).toBe(30);
  expect(dueTick(schedule, 30, 35)).toBeUndefined();
  expect(dueTick(schedule, 29, 30)).toBe(30);
});

it('a fraction of a period divides it evenly, and is the shortest that is long enough', () => {
  expect([1_000, 3_000, 7_000].map((msMin) => partOfPeriod(10_000, msMin))).toEqual([1_000, 5_000, 10_000]);
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 50_000 }), fc.integer({ min: 1, max: 100_000 }), (periodMs, msMin) => {
      const part = partOfPeriod(periodMs, msMin);
      const enough = Math.min(periodMs, msMin);
      const shorter = Array.from({ length: part - enough }, (_, index) => enough + index);
      expect([periodMs % part, part >= enough]).toEqual([0, true]);
      expect(shorter.filter((ms) => periodMs % ms === 0)).toEqual([]);
    }),
  );
});
