import { expect, test } from 'vitest';
import { PlanMemory } from './plan-memory.ts';

const MIB = 1024 ** 2;

test('plans made at the same time share one limit, and what one frees serves the next', () => {
  const memory = new PlanMemory(10 * MIB);
  using first = memory.begin();
  first.take(6 * MIB);
  {
    using second = memory.begin();
    second.take(4 * MIB);
    expect(() => second.take(1)).toThrow(
      expect.objectContaining({
        code: 'PLANS_BUSY',
        message: expect.stringContaining('of the shared 10 MiB') as string,
      }),
    );
  }
  using third = memory.begin();
  expect(() => third.take(4 * MIB)).not.toThrow();
  first[Symbol.dispose]();
  // Disposed twice, it frees its memory once.
  first[Symbol.dispose]();
  expect(() => third.take(6 * MIB)).not.toThrow();
  expect(() => third.take(1)).toThrow(expect.objectContaining({ code: 'LIMIT_EXCEEDED' }));
});
