import { ManualClock } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { Pace } from './pace.ts';

test('admits the first caller at once, and the others one per interval, also after an idle period', async () => {
  const clock = new ManualClock(0);
  const pace = new Pace({ periodMs: 100, clock, monotonicMs: () => clock.now(), isSaturated: () => false });
  const through: number[] = [];
  const come = async (signal?: AbortSignal): Promise<void> => {
    await pace.turn(signal);
    through.push(clock.now());
  };
  const impatient = new AbortController();
  const all = [come(), come(), come(impatient.signal), come()];
  await clock.advance(100);
  impatient.abort();
  await expect(all[2]).rejects.toMatchObject({ code: 'CANCELLED' });
  await clock.advance(100);
  await clock.advance(100);
  await Promise.all([all[0], all[1], all[3]]);
  expect(through).toEqual([0, 100, 200]);
  await clock.advance(1_000);
  await come();
  expect(through.at(-1)).toBe(1_300);
});

test('callers that wait already are admitted less often while the process is saturated, and as before afterwards', async () => {
  const clock = new ManualClock(0);
  const isSaturated = (): boolean => clock.now() >= 100 && clock.now() < 1_000;
  const pace = new Pace({ periodMs: 100, clock, monotonicMs: () => clock.now(), isSaturated });
  const times = Promise.all(Array.from({ length: 5 }, () => pace.turn().then(() => clock.now())));
  await clock.advance(2_000);
  expect(await times).toEqual([0, 100, 900, 1_700, 1_800]);
});

test('keeps no timer after the last caller has given up, and admits the next one in time', async () => {
  const clock = new ManualClock(0);
  const pace = new Pace({ periodMs: 100, clock, monotonicMs: () => clock.now(), isSaturated: () => false });
  await pace.turn();
  const stop = new AbortController();
  const stopped = pace.turn(stop.signal);
  stop.abort();
  expect(clock.sleeping).toBe(0);
  const next = pace.turn().then(() => clock.now());
  await expect(stopped).rejects.toMatchObject({ code: 'CANCELLED' });
  await clock.advance(100);
  expect(await next).toBe(100);
});
