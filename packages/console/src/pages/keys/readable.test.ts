import { expect, test } from 'vitest';
import { lastNameOf, readableKey } from './readable.ts';

const asBytes = (...parts: (string | number)[]): string =>
  parts
    .flatMap((part) => (typeof part === 'number' ? [part] : [...new TextEncoder().encode(part)]))
    .map((byte) => `\\x${byte.toString(16).padStart(2, '0')}`)
    .join('');

test('one byte that is no text leaves the rest of a name readable', () => {
  expect(readableKey(asBytes('jobs/', 0xff, '欢迎\n', 0, '\u202E', 0xc3))).toBe(
    String.raw`jobs/\xff欢迎\n\x00⟨U+202E⟩\xc3`,
  );
  expect(lastNameOf(asBytes('jobs/a', 0x80))).toBe(String.raw`a\x80`);
  expect(readableKey(String.raw`plain\x41`)).toBe(String.raw`plain\x41`);
});

test('a space at either end of a key is marked', () => {
  expect([' ', '/app/ ', ' a b'].map(readableKey)).toEqual(['⟨U+0020⟩', '/app/⟨U+0020⟩', '⟨U+0020⟩a b']);
});
