import { expect, test } from 'vitest';
import { checkpointKey, nameOfCheckpoint, requestsKey } from './checkpoint.ts';

test('a checkpoint shows the name of its mirror', () => {
  for (const name of ['prod', 'team/prod']) expect(nameOfCheckpoint(checkpointKey(name))).toBe(name);
  expect(nameOfCheckpoint(requestsKey('prod'))).toBeUndefined();
});
