import { checkRecipients, hostFilesKey, readInventory, sealHostFiles, type Inventory } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { compactSample, filesOf, RECIPIENT, sampleBackups } from '../restore/testing/sample-backups.ts';
import type { CompactRequest } from './compact-request.ts';

test('each compaction adds a full of the newest revision with the wanted history, and changes no object', async () => {
  await using scratch = tempDir();
  const backups = await sampleBackups(scratch.file('backups'));
  const before = filesOf(scratch.file('backups'));
  const next = async (request: CompactRequest) => {
    const inventory = await readInventory(backups.store, 'test');
    return await compactSample({ ...backups, inventory }, request);
  };
  expect(await next({})).toMatchObject({ revision: 5, compactRevision: 5, deltas: 2 });
  await expect(next({})).rejects.toMatchObject({ code: 'NOTHING_TO_DO' });
  await expect(next({ revision: 6 })).rejects.toMatchObject({ code: 'REVISION_NOT_RESTORABLE' });
  // The newest full snapshot does not have that history, so the previous snapshot is the base.
  expect(await next({ keepHistory: '1' })).toMatchObject({ revision: 5, compactRevision: 4, deltas: 2 });
  expect(filesOf(scratch.file('backups'))).toMatchObject(before);
  const { fulls } = (await readInventory(backups.store, 'test')).timelines[0]!;
  expect(fulls.map(({ manifest }) => `${manifest.cause} ${manifest.clusterId}`)).toEqual([
    'test 1',
    'compact 1',
    'compact 1',
  ]);
});

test('a new full is encrypted on request, and gets the files of the hosts', async () => {
  await using scratch = tempDir();
  const backups = await sampleBackups(scratch.file('backups'));
  const { store } = backups;
  const recipients = await checkRecipients([RECIPIENT]);
  const full = backups.inventory.timelines[0]!.fulls[0]!;
  await store.put(hostFilesKey({ ...full, cluster: 'test', host: 'cp1' }), await sealHostFiles([], recipients));
  const { key } = await compactSample(
    { ...backups, inventory: await readInventory(store, 'test') },
    {},
    { codec: 'none', recipients },
  );
  expect((await store.get(key)).toString('latin1')).toMatch(/^age-encryption/);
  expect((await readInventory(store, 'test')).timelines[0]!.fulls.at(-1)).toMatchObject({
    key,
    hostFiles: [{ host: 'cp1' }],
    // A plain digest would let anyone confirm a guessed value.
    manifest: { encryption: { format: 'age' }, lastRevisionDigest: expect.not.stringMatching(/^[\da-f]{64}$/) },
  });
});

const SPOILERS: Record<string, [code: string, spoil: (inventory: Inventory) => unknown]> = {
  'an encrypted full': [
    'USAGE',
    ({ timelines }) => (timelines[0]!.fulls[0]!.manifest.encryption = { format: 'age', recipients: ['a'] }),
  ],
  'an encrypted delta': ['USAGE', ({ timelines }) => Object.assign(timelines[0]!.deltas[0]!, { encryption: 'age' })],
  'a delta in doubt': [
    'PROOF_FAILED',
    (inventory) =>
      Object.assign(inventory, { doubts: [{ key: inventory.timelines[0]!.deltas[0]!.key, reason: 'it differs' }] }),
  ],
};

test.for(Object.entries(SPOILERS))('no plain full is made of %s', async ([, [code, spoil]]) => {
  await using scratch = tempDir();
  const backups = await sampleBackups(scratch.file('backups'));
  spoil(backups.inventory);
  await expect(compactSample(backups, {})).rejects.toMatchObject({ code });
});
