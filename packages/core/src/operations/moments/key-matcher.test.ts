import { expect, test } from 'vitest';
import { keyMatcher } from './key-matcher.ts';

const KEYS = ['/app', '/app/', '/app/a', '/app/\xff', '/app0', '/app0a'];
const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

test('a range has its first key and not its end, and a selection narrows it', () => {
  const limits = [undefined, ...KEYS];
  for (const [from, to] of limits.flatMap((one) => limits.map((other) => [one, other]))) {
    const range = { ...(from && { from: bytesOf(from) }), ...(to && { to: bytesOf(to) }) };
    const inRange = KEYS.filter((key) => key >= (from ?? '') && (to === undefined || key < to));
    for (const isSelected of [undefined, (key: string) => key.endsWith('a')]) {
      const matches = keyMatcher(range, isSelected);
      const matched = KEYS.filter((key) => matches(bytesOf(`<${key}>`), 1, key.length + 1));
      expect(matched, `from ${from} to ${to}`).toEqual(inRange.filter(isSelected ?? Boolean));
    }
  }
});
