import { expect, test } from 'vitest';
import { destinationsOf, parseNamedHost } from './destinations.ts';

test.each([
  ['admin@cp1', 'https://10.0.0.2:2380', ['admin@cp2', 'admin@10.0.0.2']],
  ['10.0.0.1', 'https://[fd00::2]:2380', ['fd00::2']],
  ['m1=me@corp@first:2222', 'https://[fd00::2]:2380', ['ssh://me@corp@[fd00::2]:2222']],
  ['first', 'https://-v:2380', []],
])('after %s, the member at %s is sought at %j', (word, url, expected) => {
  const first = { ...parseNamedHost(word), name: 'cp1' };
  expect(destinationsOf({ name: 'cp2', peerUrls: [url] }, first)).toEqual(expected);
});

test.each(['', '-v', 'admin@', 'cp1 -p 22', 'admin:secret@cp1', '=cp1', 'a;b'])('%j is no host', (word) => {
  expect(() => parseNamedHost(word)).toThrow('not a valid host');
});
