import { afterAll, beforeAll, expect, test } from 'vitest';
import { forkedBackups, type ForkedBackups } from '../command-line/testing/forked-backups.ts';
import { typeCommand } from '../command-line/testing/type-command.ts';
import { pinCommand } from './pin-command.ts';
import { unpinCommand } from './unpin-command.ts';
import { pinSchema } from './retention-documents.ts';
import { diffCommand } from '../moments/diff-command.ts';
import { getCommand } from '../moments/get-command.ts';
import { restoreCommand } from '../restore/restore-command.ts';

let backups: ForkedBackups;
beforeAll(async () => void (backups = await forkedBackups()));
afterAll(() => backups[Symbol.asyncDispose]());

const pin = async (line: string) =>
  pinSchema.parse(JSON.parse(await typeCommand(pinCommand, ...line.split(' '), '--reason', 'test', ...backups.flags)));
const unpin = (...ids: string[]): Promise<string> => typeCommand(unpinCommand, ...ids, ...backups.flags);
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

test('unpin removes several pins, or none if one is mistyped', async () => {
  const before = await stored();
  const [first, second] = [await pin('3 --name first'), await pin('4')];
  await expect(unpin('first', 'secnod')).rejects.toThrow('has no pin secnod');
  expect(await stored()).toHaveLength(before.length + 2);
  expect(JSON.parse(await unpin('first', second.id, first.id))).toMatchObject({
    id: first.id,
    pins: [{ revision: 3 }, { revision: 4 }],
  });
  expect(await stored()).toEqual(before);
});

test('a name means the pinned revision of its own timeline, until it is released', async () => {
  await pin('25@1 --name Before-3.6');
  const restore = (name: string) => typeCommand(restoreCommand, '--plan', '--snapshot', name, ...backups.flags);
  const get = (...moment: string[]) => typeCommand(getCommand, '--prefix', '', ...moment, ...backups.flags);
  const diff = (from: string) => typeCommand(diffCommand, from, '30@1', '--values', ...backups.flags);
  expect(JSON.parse(await restore('before-3.6'))).toMatchObject({ revision: 25, timeline: 1 });
  expect(await get('--snapshot', 'before-3.6')).toBe(await get('--revision', '25@1'));
  expect(await diff('before-3.6')).toBe(await diff('25@1'));
  await expect(diff('before-3.7')).rejects.toMatchObject({ code: 'USAGE' });
  await expect(restore('before-3.7')).rejects.toThrow('; named pins: Before-3.6');
  await expect(pin('9 --name before-3.6')).rejects.toThrow('it has pinned revision 25');
  await unpin('before-3.6');
  expect(await pin('9 --name before-3.6')).toMatchObject({ name: 'before-3.6', revision: 9 });
});

test.for(['latest', 'LIVE', 'yesterday', 'monday', '昨天', '10m', '42', 'abcdef12', 'a/b', 'x'.repeat(64)])(
  'a pin cannot be named %s',
  async (name) => await expect(pin(`9 --name ${name}`)).rejects.toThrow('which is not valid'),
);

test.for(['升级前', 'v3.5.16', 'friday-upgrade', 'latest-good', 'before-full.move'])(
  'a pin can be named %s',
  async (name) => {
    await pin(`11 --name ${name}`);
    expect(await pin(name)).toMatchObject({ revision: 11 });
  },
);
