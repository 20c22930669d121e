import { setImmediate as nextTurn, setTimeout as delay } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { systemClock } from './clock.ts';
import { responseTimeout, ResponseTimer, sleepForResponse } from './response-timer.ts';

test.each<[string, (ms: number, expire: () => void) => unknown]>([
  ['a timer', (ms, expire) => new ResponseTimer(expire, ms)],
  ['a signal', (ms, expire) => responseTimeout(ms).addEventListener('abort', expire)],
  ['a sleep', (ms, expire) => sleepForResponse(systemClock, ms).then(expire)],
])('%s outlasts five stalls of its whole length, and still expires', async (_, start) => {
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
