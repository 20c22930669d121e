import { expect, test } from 'vitest';
import { memoryObstacle } from './memory-obstacle.ts';

const FULL = { plainBytes: 500e6, keys: 100_000 };

test('a test etcd starts where it fits beside the member', () => {
  expect(memoryObstacle(FULL, { hostBytes: 1_200e6, containerBytes: Infinity })).toBeUndefined();
  expect(memoryObstacle(FULL, { hostBytes: 8e9, containerBytes: 600e6 })).toBeUndefined();
});

test.each([
  { hostBytes: 900e6, containerBytes: Infinity },
  { hostBytes: 8e9, containerBytes: 400e6 },
])('it is skipped with %o', (memory) => {
  expect(memoryObstacle(FULL, memory)).toContain('needs about 594 MB of memory and only 400 MB is available');
});
