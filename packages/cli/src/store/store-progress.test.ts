import { expect, test } from 'vitest';
import { ProgressLine } from '../output/progress-line.ts';
import { StoreProgress } from './store-progress.ts';

function watch({ isTTY = false } = {}) {
  const written: string[] = [];
  const [output, clock] = [{ isTTY, write: (text: string) => written.push(text) }, { nowMs: 0 }];
  const progress = new StoreProgress(output, 'auto', () => clock.nowMs);
  const readFor = (ms: number): void => {
    progress.began();
    clock.nowMs += ms;
    progress.operated('get', 'ok', { bytes: 30_000 });
  };
  return { written, clock, readFor, other: new ProgressLine(output, 'auto', () => clock.nowMs) };
}

test('reads show progress from their second second on', () => {
  const { written, readFor } = watch();
  readFor(1_900);
  expect(written).toEqual([]);
  readFor(100);
  expect(written).toEqual(['reading from the store: 60 kB, 30 kB/s\n']);
});

test('a terminal is left clean for the result', () => {
  const { written, readFor } = watch({ isTTY: true });
  readFor(3_000);
  expect(written).toEqual(['\r\u001B[Kreading from the store: 30 kB, 10 kB/s', '\r\u001B[K']);
});

test('short reads with pauses show nothing', () => {
  const { written, clock, readFor } = watch({ isTTY: true });
  for (; clock.nowMs < 60_000; clock.nowMs += 15_000) readFor(500);
  expect(written).toEqual([]);
});

test('work that has its own progress keeps the line', () => {
  const { written, readFor, other } = watch({ isTTY: true });
  for (let step = 0; step < 5; step++) {
    readFor(1_000);
    other.update('full', step, 5);
  }
  expect(written.map((text) => text.includes('reading the full snapshot: '))).toEqual([true, true, true, true, true]);
});
