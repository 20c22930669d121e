import { listProofs } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { forkedBackups, type ForkedBackups } from '../command-line/testing/forked-backups.ts';
import { readCall } from '../command-line/testing/read-call.ts';
import { tryCommand, typeCommand } from '../command-line/testing/type-command.ts';
import { verifyCommand } from './verify-command.ts';
import { setCurrentCall } from '../options/call.ts';

/** Returns the code of the failure, or `sound`. */
async function verify({ flags }: ForkedBackups, ...line: string[]): Promise<unknown> {
  const { error } = await tryCommand(verifyCommand, ...line, ...flags);
  return error === undefined ? 'sound' : 'code' in error ? error.code : error;
}

test('verify fails exactly if the damage lies in what it was asked to read', async () => {
  await using backups = await forkedBackups();
  const { store } = backups.repository;
  const { fulls, deltas } = (await backups.repository.inventory()).timelines[0]!;
  const { key, bytes } = deltas.at(-1)!;
  await store.put(key, Buffer.alloc(bytes));
  const outcomes = {
    '--witnesses 1': 'OBJECT_DAMAGED',
    '--quick': 'sound',
    '--newest': 'sound',
    '--timeline 2': 'sound',
    '--timeline 1': 'OBJECT_DAMAGED',
    '--revision 30 --timeline 1': 'OBJECT_DAMAGED',
    '--revision 5': 'sound',
    [`--snapshot ${fulls[2]!.key}`]: 'OBJECT_DAMAGED',
  };
  for (const [line, outcome] of Object.entries(outcomes)) {
    expect(await verify(backups, ...line.split(' ')), line).toBe(outcome);
  }
  await store.delete([key, deltas.at(-2)!.key, deltas[0]!.key]);
  expect(await verify(backups, '--quick')).toBe('REVISION_NOT_RESTORABLE');
});

test('a proof is stored only with --record', async () => {
  await using backups = await forkedBackups();
  const storedBy = async (...line: string[]): Promise<number> => {
    expect(await verify(backups, '--prove', '--timeline', '2', ...line)).toBe('sound');
    return (await listProofs(backups.repository.store, 'test')).length;
  };
  expect([await storedBy(), await storedBy('--record')]).toEqual([0, 1]);
});

test.each(['--quick', '--revision 5', '--prove --timeline 2'])(
  'verify %s prints the command that records',
  async (flags) => {
    await using backups = await forkedBackups();
    const line = [...flags.split(' '), ...backups.flags, '-o', 'table'];
    setCurrentCall(await readCall(['verify', ...line]));
    const [, advised] = /^ {2}etcd-ops verify (.*)$/m.exec(await typeCommand(verifyCommand, ...line))!;
    expect(await typeCommand(verifyCommand, ...advised!.split(' '))).not.toContain('--record');
    expect(await listProofs(backups.repository.store, 'test')).not.toEqual([]);
  },
);
