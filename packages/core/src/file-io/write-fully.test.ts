import type { FileHandle } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { writePartsFully } from './write-fully.ts';

test.each([0, 2, 3, 5, 9])('writes the rest when the system takes only %i bytes of several parts', async (taken) => {
  const content = Buffer.alloc(11, '.');
  const file = {
    writev: async (parts: Buffer[], at: number) => ({ bytesWritten: Buffer.concat(parts).copy(content, at, 0, taken) }),
    write: async (bytes: Buffer, from: number, _length: number, at: number) => ({
      bytesWritten: bytes.copy(content, at, from, from + 1),
    }),
  } as unknown as FileHandle;
  const parts = ['abc', '', 'defg', 'hi'].map((text) => Buffer.from(text));
  await writePartsFully(file, parts, 1);
  expect(content.toString()).toBe('.abcdefghi.');
});
