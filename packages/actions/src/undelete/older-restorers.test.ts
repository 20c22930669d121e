import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { idForOlderRestorer } from './older-restorers.ts';

const refusal = (ending: string) =>
  EtcdOpsError.relayed('USAGE', {
    message: 'The backups have no deletion',
    remedy: `They look like 48213-a3f9${ending}`,
  });
const listAt =
  (...seconds: number[]) =>
  () =>
    Promise.resolve(
      seconds.map((at) => ({
        id: `${at}-16f5`,
        time: new Date(at * 1_000).toISOString(),
        revision: at,
        lastRevision: at + 1,
      })),
    );

test('an accident of one deletion is undone by the id of that deletion', async () => {
  expect(await idForOlderRestorer('35-16f5-all', refusal('.'), listAt(35, 90))).toBe('35-16f5');
});

test('a part is not passed off as the whole accident', async () => {
  await expect(idForOlderRestorer('35-16f5-all', refusal('.'), listAt(35, 38))).rejects.toMatchObject({
    remedy: expect.stringContaining('--deletion 35-16f5,'),
  });
});

test('the refusal of a restorer that knows accidents stands', async () => {
  const error = refusal(', or 48213-a3f9-all for a group of related deletions.');
  await expect(idForOlderRestorer('35-16f5-all', error, listAt(35))).rejects.toBe(error);
});
