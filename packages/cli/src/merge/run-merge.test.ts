import { writeFileSync } from 'node:fs';
import { Identities } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { forkedBackups, keysIn, restorableIn, VALUE } from '../command-line/testing/forked-backups.ts';
import { typeCommand } from '../command-line/testing/type-command.ts';
import { compactCommand } from '../compact/compact-command.ts';
import { mergeCommand } from './merge-command.ts';

test('merge and compact only add objects, and never store in clear what is encrypted', async () => {
  await using backups = await forkedBackups();
  const { repository, scratch } = backups;
  const identities = await Identities.generate();
  writeFileSync(scratch.file('identity'), identities.keyFileText());
  const flags = [...backups.flags, '--identity-file', scratch.file('identity'), '--temp-dir', scratch.path];
  const encrypted = ['--encryption-recipients', identities.recipients[0]!, ...flags];
  const before = await keysIn(repository);

  await typeCommand(mergeCommand, '--dry-run', ...flags);
  await expect(typeCommand(mergeCommand, '--settle', '36500d', ...flags)).rejects.toThrow('no completed time window');
  expect(await keysIn(repository)).toEqual(before);

  await typeCommand(mergeCommand, ...encrypted);
  await expect(typeCommand(mergeCommand, '--windows', '30d', ...flags)).rejects.toThrow(
    'no recipient (public key) is set',
  );
  await expect(typeCommand(compactCommand, ...flags)).rejects.toThrow('would be stored unencrypted');
  await typeCommand(compactCommand, '--revision', '24', ...encrypted);
  // The newest full snapshot is now encrypted, so the next one is too.
  expect(await typeCommand(compactCommand, '--revision', '25', ...flags)).toContain('.db.age');

  const after = await keysIn(repository);
  expect(after).toEqual(expect.arrayContaining(before));
  for (const key of after.filter((one) => !before.includes(one))) {
    expect((await repository.store.get(key)).includes(VALUE), key).toBe(false);
  }
  const { manifest } = (await repository.inventory()).timelines[1]!.fulls.at(-1)!;
  expect(manifest).toMatchObject({ revision: 26, compactRevision: 25, cause: 'compact' });
  expect(manifest.lastRevisionDigest).toMatch(/^scrypt:/);
  expect(await restorableIn(repository)).toBe('2-32@1 22-26@2');
});
