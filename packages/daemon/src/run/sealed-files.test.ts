import { checkRecipients, EtcdOpsError, Identities, type HostFile } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { readSealedFiles, renewSealedFiles, sealFiles } from './sealed-files.ts';

const newRecipients = async () => await checkRecipients((await Identities.generate()).recipients);
const filesOf = (text: string, mtime: number): HostFile[] => [
  { path: Buffer.from('a'), type: 'file', mode: 0o600, uid: 0, gid: 0, mtime, content: Buffer.from(text) },
];

test('other content or other recipients make a new version, which is dated by the change', async () => {
  const recipients = await newRecipients();
  const first = await sealFiles(filesOf('a', 1), recipients, undefined, 2_000);
  expect(await sealFiles(filesOf('a', 3), recipients, first, 9_000)).toEqual({ ...first, checkedAtMs: 9_000 });
  expect(await sealFiles(filesOf('b', 3), recipients, first, 9_000)).toMatchObject({ changedAtMs: 3_000 });
  expect(await sealFiles(filesOf('a', 1), await newRecipients(), first, 9_000)).toMatchObject({ changedAtMs: 9_000 });
});

test('the daemon learns of a renewal that has failed, or is overdue', async () => {
  await using scratch = tempDir();
  const path = scratch.file('sealed');
  const sealed = await sealFiles(filesOf('a', 1), await newRecipients(), undefined, 2_000);
  await expect(
    renewSealedFiles(path, () =>
      Promise.reject(new EtcdOpsError('HOST_FILES_REFUSED', { message: 'sa.key is missing' })),
    ),
  ).rejects.toThrow('sa.key');
  await expect(readSealedFiles(path, 3_000)).rejects.toThrow('sa.key is missing');
  await renewSealedFiles(path, async () => sealed);
  expect(await readSealedFiles(path, 3_000)).toEqual(sealed);
  await expect(readSealedFiles(path, 3_600_000)).rejects.toThrow('has not renewed');
});
