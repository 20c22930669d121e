import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SLEEP_MS_MAX, systemClock } from './clock.ts';
import { answerWithin, responseTimeout, ResponseTimer, sleepForResponse, stretched } from './response-timer.ts';

useRealTimeouts();

const FACTOR = 'ETCD_OPS_TEST_TIMEOUT_FACTOR';
const LIMITS: [string, (ms: number, expire: () => void) => unknown][] = [
  ['a timer', (ms, expire) => new ResponseTimer(expire, ms)],
  ['a signal', (ms, expire) => responseTimeout(ms).addEventListener('abort', expire)],
  ['a sleep', (ms, expire) => sleepForResponse(systemClock, ms).then(expire)],
  ['a race', (ms, expire) => answerWithin(new Promise(() => undefined), ms).then(expire)],
];

test.each(LIMITS)('%s outlasts five stalls of its whole length, and still expires', async (_, start) => {
  const expired = Promise.withResolvers<void>();
  const expire = vi.fn<() => void>(expired.resolve);
  start(20, expire);
  for (let turn = 0; turn < 5; turn++) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 21);
    await nextTurn();
  }
  expect(expire).not.toHaveBeenCalled();
  await expired.promise;
});

test('without stalls it expires on time, counted from the last refresh', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const expire = vi.fn<() => void>();
  const timer = new ResponseTimer(expire, 1_000);
  vi.advanceTimersByTime(900);
  timer.refresh();
  vi.advanceTimersByTime(999);
  expect(expire).not.toHaveBeenCalled();
  vi.advanceTimersByTime(2);
  expect(expire).toHaveBeenCalledOnce();
});

test('a refresh does not revive a cleared timer', async () => {
  const expire = vi.fn<() => void>();
  const timer = new ResponseTimer(expire, 1);
  timer.clear();
  timer.refresh();
  await delay(5);
  await nextTurn();
  expect(expire).not.toHaveBeenCalled();
});

test.each(LIMITS)('the factor stretches %s once', async (_, start) => {
  vi.stubEnv(FACTOR, '3');
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers().unstubAllEnvs());
  const expire = vi.fn<() => void>();
  start(1_000, expire);
  await vi.advanceTimersByTimeAsync(2_999);
  expect(expire).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(2);
  expect(expire).toHaveBeenCalledOnce();
});

test.each([undefined, '', 'five', '0', '-2', '0.5', '101', 'Infinity'])('the factor %j changes no limit', (factor) => {
  vi.stubEnv(FACTOR, factor);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(stretched(1_000)).toBe(1_000);
});

test('a stretched limit is a whole number that a timer can count', () => {
  vi.stubEnv(FACTOR, '1.5');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect([0, 3, SLEEP_MS_MAX].map(stretched)).toEqual([0, 5, SLEEP_MS_MAX]);
});

test('an answer or a failure that comes in time is passed on, and leaves no timer', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  expect(await answerWithin(Promise.resolve('yes'), 1_000)).toBe('yes');
  await expect(answerWithin(Promise.reject(new Error('no')), 1_000)).rejects.toThrow('no');
  expect(vi.getTimerCount()).toBe(0);
});
