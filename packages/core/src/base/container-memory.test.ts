import { expect, test } from 'vitest';
import { containerMemoryLimit } from './container-memory.ts';

test('neither 0 nor the largest value of a cgroup is a limit', () => {
  expect([0, 2 ** 29, 2 ** 64].map((bytes) => containerMemoryLimit(bytes))).toEqual([undefined, 2 ** 29, undefined]);
});
