import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  decodeCommentedLines,
  decodeLines,
  decodePassword,
  decodeText,
  decodeToken,
  NotTextError,
  readBounded,
} from './text-file.ts';

const TEXT = 'name: José 张伟\nbucket: /var\n';

function utf16(text: string, { bigEndian = false, mark = true } = {}): Buffer {
  const bytes = Buffer.from(`${mark ? '\uFEFF' : ''}${text}`, 'utf16le');
  return bigEndian ? bytes.swap16() : bytes;
}

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\uFEFF${TEXT}`)],
  ['UTF-16 of Windows', utf16(TEXT)],
  ['UTF-16, big endian', utf16(TEXT, { bigEndian: true })],
])('%s decodes to the same text', (_, bytes) => {
  expect(decodeText(bytes)).toBe(TEXT);
});

test('line ends of all systems are unified, and byte-order marks of concatenated files are removed', () => {
  expect(decodeLines(Buffer.from('a\r\nb\rc\n\uFEFFd'))).toBe('a\nb\nc\nd');
});

test.each([
  ['a code page', Buffer.from('name: x\nowner: Jos\xe9\n', 'latin1'), 2, /neither valid UTF-8 nor UTF-16/],
  ['a binary file', Buffer.from('a\nb\0\0\0c'), 2, /zero byte/],
  ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 1, /zero byte/],
  ['UTF-16 without a mark', utf16(TEXT, { mark: false }), 1, /without a byte-order mark/],
  ['UTF-16, big endian, without a mark', utf16('#ab', { bigEndian: true, mark: false }), 1, /without a byte-order/],
  ['UTF-16 without a mark that begins like a comment', utf16('#ab', { mark: false }), 1, /without a byte-order/],
  ['half a letter of UTF-16', Buffer.concat([utf16('ab'), Buffer.from([0x61])]), 1, /neither valid/],
  ['half a surrogate pair', utf16('a\n\uD83Db'), 2, /neither valid/],
])('%s is refused with the line number', (_, bytes, line, message) => {
  for (const decode of [decodePassword, decodeToken, decodeCommentedLines]) {
    expect(() => decode(bytes)).toThrow(NotTextError);
    expect(() => decode(bytes)).toThrow(
      expect.objectContaining({ line, message: expect.stringMatching(message) as string }),
    );
  }
});

test('a comment may be in a code page, but a secret has no comments', () => {
  const bytes = Buffer.from('# \xB1\xB8\xB7\xDD\r\nvalue # Z\xFCrich\r\n', 'latin1');
  expect(decodeCommentedLines(bytes)).toMatch(/^#.*\nvalue #.*\n$/);
  expect(() => decodePassword(bytes)).toThrow(NotTextError);
  expect(() => decodeToken(bytes)).toThrow(NotTextError);
  expect(() => decodeCommentedLines(Buffer.from('https://a/#Z\xFCrich', 'latin1'))).toThrow(NotTextError);
});

test('a password loses a byte-order mark and one line end, and nothing else', () => {
  for (const end of ['', '\n', '\r\n', '\r']) {
    expect(decodePassword(Buffer.from(`\uFEFF "p w" ${end}`))).toBe(' "p w" ');
  }
  expect(decodePassword(Buffer.from('pw\n\n'))).toBe('pw\n');
  expect(decodePassword(utf16('geheim\r\n'))).toBe('geheim');
});

test('text survives encoding and decoding in every supported form', () => {
  const line = fc.string({ unit: 'grapheme' }).filter((text) => !/[\0\uFEFF]/.test(text) && text.isWellFormed());
  fc.assert(
    fc.property(line, (text) => {
      expect(decodeText(Buffer.from(text))).toBe(text);
      expect(decodeText(utf16(text))).toBe(text);
    }),
    { seed: 7, numRuns: 300 },
  );
});

test('a device that never ends is read only up to the limit', async () => {
  await expect(readBounded('/dev/zero', 100_000)).rejects.toMatchObject({ code: 'EFBIG' });
  expect(await readBounded('/dev/null', 10)).toHaveLength(0);
});
