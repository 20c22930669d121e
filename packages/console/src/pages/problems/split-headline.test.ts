import { expect, test } from 'vitest';
import { splitHeadline } from './split-headline.ts';

const REFUSED =
  '10.0.0.1:2379: connect ECONNREFUSED (try 2); 10.0.0.2:2379: connect ECONNREFUSED; 10.0.0.3:2379: timed out';

test.each([
  [`No endpoint responds (${REFUSED}), so nothing is saved.`, 'No endpoint responds, so nothing is saved.', REFUSED],
  [`The copy (far: 2) of "a: b" failed: ${REFUSED}`, 'The copy (far: 2) of "a: b" failed', REFUSED],
  [`副本（远端：2）失败，无法连接：${REFUSED}`, '副本（远端：2）失败，无法连接', REFUSED],
  [`No endpoint responds (${REFUSED}`, `No endpoint responds (${REFUSED}`, ''],
  ['It failed: no space.', 'It failed: no space.', ''],
])('never splits inside brackets or quotes: %s', (message, headline, cause) => {
  expect(splitHeadline(message)).toEqual([headline, cause]);
});
