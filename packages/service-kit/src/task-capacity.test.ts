import { expect, test } from 'vitest';
import { capacityOf } from './task-capacity.ts';

const MIB = 2 ** 20;

test('the restores of small databases leave space for their read caches', () => {
  const { bytesMax, needOf } = capacityOf('restore', undefined, 400 * MIB).memory!;
  const running = Math.floor(bytesMax / needOf(20_000));
  expect(running).toBeGreaterThan(1);
  expect(running * 32 * MIB).toBeLessThan(200 * MIB);
});

test('memory limits no tasks without a limit, or with a configured concurrency', () => {
  expect(capacityOf('restore', undefined, undefined).memory).toBeUndefined();
  expect(capacityOf('restore', 20, 400 * MIB)).toEqual(expect.not.objectContaining({ memory: expect.anything() }));
});
