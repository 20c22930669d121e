import { getEventListeners } from 'node:events';
import { expect, onTestFinished, test, vi } from 'vitest';
import { systemClock } from './clock.ts';
import { endsWithin, pollUntil, readUntil, repeatEvery, withTimeout } from './waiting.ts';

test.for([-3_600_000, 3_600_000])('a poll keeps its timeout when the clock is set by %i ms', async (stepMs) => {
  let elapsedMs = 0;
  const sleep = async (ms: number): Promise<void> => void (elapsedMs += ms);
  const clock = { now: () => elapsedMs && elapsedMs + stepMs, monotonic: () => elapsedMs, sleep };
  const calls: number[] = [];
  const pacing = { everyMs: 400, timeoutMs: 1_000, clock };
  expect(await pollUntil(() => calls.push(elapsedMs) > 9, pacing)).toBeUndefined();
  expect(calls).toEqual([0, 400, 800, 1_000]);
  expect(await pollUntil(() => 0, pacing)).toBe(0);
});

/** Returns a clock whose sleeps end at once, and their lengths. */
function hastyClock() {
  const pauses: number[] = [];
  const sleep = async (ms: number): Promise<void> => void pauses.push(ms);
  return { pauses, clock: { now: () => pauses.reduce((sum, ms) => sum + ms, 0), sleep } };
}

test('a counted poll returns its last reading, with no pause after it', async () => {
  const { pauses, clock } = hastyClock();
  const polling = { everyMs: (elapsedMs: number) => 10 + elapsedMs, attemptsMax: 3, clock };
  expect(await readUntil(clock.now, () => false, polling)).toBe(30);
  expect(pauses).toEqual([10, 20]);
  expect(await pollUntil(clock.now, { ...polling, pausesFirst: true })).toBe(40);
});

test('an interrupted poll says that its command continues only if that is so', async () => {
  const polling = { everyMs: 1, attemptsMax: 2, signal: AbortSignal.abort() };
  await expect(pollUntil(() => false, polling)).rejects.toThrow('was cancelled');
  await expect(pollUntil(() => false, { ...polling, isResumable: true })).rejects.toThrow('run it again to continue');
});

test.for([
  { atOnce: true, expected: [0, 10] },
  { atOnce: false, expected: [10, 20] },
])('a repetition with atOnce $atOnce runs at $expected, and not after its end', async ({ atOnce, expected }) => {
  const { clock } = hastyClock();
  const stop = new AbortController();
  const calls: number[] = [];
  const work = () => calls.push(clock.now()) === 2 && stop.abort();
  const pacing = { everyMs: 10, atOnce, signal: stop.signal, clock };
  await repeatEvery(work, pacing);
  await repeatEvery(work, pacing);
  expect(calls).toEqual(expected);
});

test.for([{}, { clock: systemClock }])('a timeout leaves no timer or listener, however it ends (%#)', async (given) => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const stop = new AbortController();
  const options = { ...given, signal: stop.signal };
  const { promise: never } = Promise.withResolvers<never>();
  const late = endsWithin(never, 10, options);
  vi.advanceTimersByTime(10);
  expect(await late).toBe(false);
  expect(await endsWithin(Promise.resolve(), 10, options)).toBe(true);
  await expect(withTimeout(Promise.reject(new Error('failed')), 10, options)).rejects.toThrow('failed');
  const waiting = withTimeout(never, Infinity, options);
  await vi.advanceTimersByTimeAsync(5);
  stop.abort();
  await expect(waiting).rejects.toMatchObject({ code: 'CANCELLED' });
  await expect(withTimeout(never, 10, options)).rejects.toMatchObject({ code: 'CANCELLED' });
  expect(vi.getTimerCount()).toBe(0);
  expect(getEventListeners(stop.signal, 'abort')).toEqual([]);
});
