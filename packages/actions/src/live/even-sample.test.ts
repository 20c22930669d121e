import { expect, test } from 'vitest';
import { EvenSample } from './even-sample.ts';

test('stays even when it shrinks while items are added', () => {
  const sample = new EvenSample<number>(100);
  for (let item = 0; item < 80; item++) sample.add(item);
  sample.shrink(10);
  for (let item = 80; item < 160; item++) sample.add(item);
  expect(sample.list(100)).toEqual([0, 16, 32, 48, 64, 80, 96, 112, 128, 144]);
  expect(sample.count).toBe(160);
});
