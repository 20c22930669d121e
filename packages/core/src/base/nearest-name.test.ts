import { expect, test } from 'vitest';
import { nearestName } from './nearest-name.ts';

test.each([
  ['lsit', 'list'],
  ['gte', 'get'],
  ['lis', 'list'],
  ['resotre', 'restore'],
  ['sanpshots', 'snapshot'],
  ['lock', undefined],
  ['x', undefined],
])('the name nearest to %s is %s', (typed, nearest) => {
  expect(nearestName(typed, ['gc', 'get', 'list', 'restore', 'snapshot'])).toBe(nearest);
});
