import type { ShownValue } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { contentOf, putOf } from './edit-content.ts';

const facts = { modRevision: 2, createRevision: 2, version: 1, isCut: false } as const;
const binary: ShownValue = { ...facts, bytes: 3, stored: 'binary', hex: '00ff2f' };

test('edits text as it is, and binary values as digits', () => {
  expect(contentOf({ ...facts, bytes: 2, stored: 'text', text: 'a\r\n', hex: '610d0a' })).toEqual({
    text: 'a\r\n',
    isHex: false,
  });
  const content = contentOf(binary);
  expect(content).toEqual({ text: '00 ff 2f', isHex: true });
  expect(putOf(content)).toEqual({ base64: 'AP8v' });
  expect(putOf({ text: '', isHex: true })).toEqual({ base64: '' });
});

test('refuses half a byte', () => {
  expect(putOf({ text: '00 f', isHex: true })).toBeUndefined();
  expect(putOf({ text: 'xy', isHex: true })).toBeUndefined();
});

test('edits a large binary value as a whole', () => {
  const content = contentOf({ ...binary, bytes: 300_000, hex: '00ff2f'.repeat(100_000) });
  expect(putOf(content)).toEqual({ base64: 'AP8v'.repeat(100_000) });
});
