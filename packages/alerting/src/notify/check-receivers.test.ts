import { writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { checkReceivers } from './check-receivers.ts';

test('a receiver is unusable until its file or program is there', async () => {
  await using dir = tempDir();
  const urlFile = dir.file('url');
  const files = { webhook: { urlFile }, heartbeat: { urlFile } };
  expect(await checkReceivers({ ...files, command: ['no-such-program'] })).toEqual([
    { channel: 'webhook', reason: expect.stringContaining(urlFile) },
    { channel: 'command', reason: expect.stringContaining('no-such-program') },
    { channel: 'heartbeat', reason: expect.stringContaining(urlFile) },
  ]);
  writeFileSync(urlFile, 'https://hooks.invalid/secret\n');
  expect(await checkReceivers({ ...files, command: ['sh'] })).toEqual([]);
});
