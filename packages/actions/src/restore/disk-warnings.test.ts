import { join } from 'node:path';
import { expect, test } from 'vitest';
import { diskWarnings } from './disk-warnings.ts';

const path = import.meta.dirname;
const membersOf = (count: number): string[] =>
  Array.from({ length: count }, (_, member) => join(path, 'not', 'there', `m${member}`));

test.each([
  [1, 3e15],
  [5, 5e15],
])('%i members on one disk need the larger of all their files, and one beside the full', async (count, neededBytes) => {
  const warnings = await diskWarnings({ bytes: 1e15, unpackedBytes: 2e15 }, membersOf(count));
  expect(warnings).toMatchObject([{ id: 'diskTooSmall', facts: { path, neededBytes } }]);
});

test('says nothing about a disk with space', async () => {
  expect(await diskWarnings({ bytes: 1, unpackedBytes: 1 }, membersOf(3))).toEqual([]);
});
