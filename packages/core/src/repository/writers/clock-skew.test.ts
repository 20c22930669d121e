import { expect, test } from 'vitest';
import { skewAt, SkewMeter } from './clock-skew.ts';
import type { WriterRecord } from './writer-record.ts';

const MINUTE_MS = 60_000;

/** A host whose clock is `aheadMs` ahead of a store that cuts its dates to seconds. */
function hostWith(aheadMs: number) {
  const time = { storeMs: Date.UTC(2026, 0), aheadMs };
  const read = () => ({ wallMs: time.storeMs + time.aheadMs, monotonicMs: time.storeMs });
  const meter = new SkewMeter(read);
  const measure = ({ beforeMs = 10, afterMs = 10, stepMs = 0 } = {}): boolean => {
    time.storeMs += MINUTE_MS;
    const began = read();
    const storedMs = Math.floor((time.storeMs + beforeMs) / 1_000) * 1_000;
    time.storeMs += beforeMs + afterMs;
    time.aheadMs += stepMs;
    return meter.note(began, storedMs);
  };
  const at = (timeMs: number) =>
    skewAt([{ record: { host: 'cp1', ttlMs: 3 * MINUTE_MS, skew: meter.period } as WriterRecord }], timeMs);
  return { time, meter, measure, at };
}

test.each([
  [-90, {}, -90],
  [1_200, {}, 1_200],
  [55, {}, undefined],
  [-55, {}, undefined],
  [0, { beforeMs: 5 * MINUTE_MS }, undefined],
  [0, { afterMs: 5 * MINUTE_MS }, undefined],
  [300, { stepMs: -5 * MINUTE_MS }, undefined],
])('a clock that is %i s ahead, measured with %j, is reported as %s', (seconds, request, reported) => {
  const { meter, measure } = hostWith(seconds * 1_000);
  expect([measure(request), meter.aheadSeconds]).toEqual([reported !== undefined, reported]);
});

test('a slow answer does not end a known difference', () => {
  const { meter, measure } = hostWith(-90_000);
  measure();
  expect([measure({ afterMs: 2 * MINUTE_MS }), meter.aheadSeconds]).toEqual([false, -90]);
});

test('a corrected clock is no problem any more, and only the times of its period stay in doubt', () => {
  const { time, meter, measure, at } = hostWith(0);
  measure();
  expect(meter.isDue).toBe(false);
  time.aheadMs = -90_000;
  expect([meter.isDue, measure()]).toEqual([true, true]);
  const wrongMs = time.storeMs;
  time.aheadMs = 0;
  expect([meter.aheadSeconds, measure(), meter.isDue]).toEqual([undefined, true, false]);
  const doubts = [-5, 0, 5].map((minutes) => at(wrongMs + minutes * MINUTE_MS));
  expect(doubts).toEqual([undefined, { host: 'cp1', aheadSeconds: -90 }, undefined]);
});
