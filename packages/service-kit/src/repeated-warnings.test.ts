import { expect, test } from 'vitest';
import { createLogger } from './logger.ts';
import { RepeatedWarnings } from './repeated-warnings.ts';

test('the first line of the next minute counts those that were left out', () => {
  const warnings = new RepeatedWarnings();
  const admit = (nowMs: number) => warnings.admit('Failed', { error: new Error('away'), delayMs: nowMs }, nowMs);
  expect([0, 1, 2, 3, 4, 5, 6, 60_000, 60_001].map(admit)).toEqual([0, 0, 0, 0, 0, undefined, undefined, 2, 0]);
});

test('a logger folds the warnings of each cluster by themselves, and no errors', () => {
  const lines: string[] = [];
  const logger = createLogger({ level: 'info', name: 'test', stream: { write: (line) => void lines.push(line) } });
  for (let turn = 0; turn < 20; turn++) {
    for (const cluster of ['a', 'b']) logger.child({ cluster }).warn('owner-not-renewed', { reason: 'away' });
    logger.error('failed', { error: 'away' });
  }
  const count = (text: string): number => lines.filter((line) => line.includes(text)).length;
  expect(['"cluster":"a"', '"cluster":"b"', '"failed"'].map(count)).toEqual([5, 5, 20]);
});
