import { expect, test } from 'vitest';
import { describeRanges } from './not-restorable.ts';

test('a range whose end has no known time, as that of a stale full, is named without times', () => {
  expect(describeRanges([{ timeline: 1, from: 4, to: 4, fromTimeMs: 1_000 }])).toMatch(/4 \(timeline 1\)$/);
});
