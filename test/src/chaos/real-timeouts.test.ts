import { stretched } from '@etcd-ops/core';
import { expect, test } from 'vitest';

test('a drill has the limits that users have, without asking for them', () => {
  expect(stretched(3_000)).toBe(3_000);
});
