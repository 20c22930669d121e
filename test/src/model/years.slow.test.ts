import { test } from 'vitest';
import { BY_DAEMONS, simulateAtRandom, simulateDays } from './simulate.ts';
import { DAY_MS } from './site.ts';

test('the operations agree in many random sequences', () => simulateAtRandom(150));

test('the operations agree while keys are rotated', () => simulateAtRandom(8, { rotatesKeys: true }));

test('a year with a window, daily fulls and weekly proofs levels off', () =>
  simulateDays(365, { keepLast: 1, keepDaily: 30, pointInTimeWindowMs: 7 * DAY_MS }, (day) => day % 7 === 0));

test('a year after the only proof levels off', () => simulateDays(365, { keepLast: 3 }, (day) => day === 0));

test('daemons remove nothing wanted in many random sequences', () => simulateAtRandom(150, { mix: BY_DAEMONS }));
