import { expect, test } from 'vitest';
import { checkpointKey, nameOfCheckpoint, ordersKey } from './checkpoint.ts';

test('a checkpoint shows the name of its mirror', () => {
  for (const name of ['prod', 'team/prod']) expect(nameOfCheckpoint(checkpointKey(name))).toBe(name);
  expect(nameOfCheckpoint(ordersKey('prod'))).toBeUndefined();
});
