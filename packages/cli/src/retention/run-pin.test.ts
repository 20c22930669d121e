import { afterAll, beforeAll, expect, test } from 'vitest';
import { forkedBackups, type ForkedBackups } from '../command-line/testing/forked-backups.ts';
import { typeCommand } from '../command-line/testing/type-command.ts';
import { pinCommand } from '../commands/pin.ts';
import { unpinCommand } from '../commands/unpin.ts';
import { pinSchema } from './retention-documents.ts';

let backups: ForkedBackups;
beforeAll(async () => void (backups = await forkedBackups()));
afterAll(() => backups[Symbol.asyncDispose]());

const pin = async (line: string) =>
  pinSchema.parse(JSON.parse(await typeCommand(pinCommand, ...line.split(' '), '--reason', 'test', ...backups.flags)));
const unpin = (id: string): Promise<string> => typeCommand(unpinCommand, id, ...backups.flags);
const stored = async () => (await backups.repository.inventory()).retention!.pins.map(({ record }) => record);

test.for([
  ['latest', { revision: 26, timeline: 2 }],
  ['latest --timeline 1', { revision: 32, timeline: 1 }],
  ['25', { revision: 25, timeline: 2 }],
  ['25 --timeline 1', { revision: 25, timeline: 1 }],
  ['25@1', { revision: 25, timeline: 1 }],
  ['2026-01-01T17:00:00Z', { revision: 17, timeline: 1 }],
  ['2026-01-06T00:00:00Z', { revision: 24, timeline: 2 }],
  ['2026-01-06T00:00:00Z --timeline 1', { revision: 32, timeline: 1 }],
  ['9 --until 2099-01-01T00:00:00Z', { revision: 9, timeline: 1, until: '2099-01-01T00:00:00.000Z' }],
] as const)('pin %s stores %j', async ([line, expected]) => {
  const { id } = await pin(line);
  const { revision, timeline, until } = (await stored()).find((record) => record.id === id)!;
  expect({ revision, timeline, until }).toEqual(expected);
});

test('unpin removes the one pin that is named, by its id or the whole last part of it', async () => {
  const ids = async (): Promise<string[]> => (await stored()).map(({ id }) => id);
  const before = await ids();
  const [first, second] = [await pin('3'), await pin('4')];
  for (const part of [first.id.slice(-7), first.id.slice(0, -1)]) {
    await expect(unpin(part), part).rejects.toThrow('has no pin');
  }
  await unpin(first.id.slice(-8));
  expect(await ids()).toEqual([...before, second.id]);
  await unpin(second.id);
  expect(await ids()).toEqual(before);
});
