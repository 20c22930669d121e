import { writeFileSync } from 'node:fs';
import { LocalStore } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { flushCaptured, growingBackups } from './flush-captured.ts';
import type { CapturedBy } from './request-flush.ts';

test('a daemon that has stopped leaves nothing to flush, unlike one that has died', async () => {
  await using dir = tempDir();
  const flush = (capturedBy?: CapturedBy) => {
    const options = { clusterName: 'prod', ...(capturedBy && { capturedBy }) };
    return growingBackups(new LocalStore(dir.path), options).flush({ kind: 'latest' });
  };
  for (const capturedBy of [undefined, {}, { stateDir: dir.path }]) expect(await flush(capturedBy)).toBeUndefined();
  writeFileSync(dir.file('nats.json'), '{}');
  expect(await flush({ stateDir: dir.path })).toMatchObject({ unreachable: dir.path });
});

test('a fleet that cannot be asked is named', async () => {
  await using dir = tempDir();
  // The missing file ends the attempt before anything is dialled.
  const nats = { nats: ['nats://nats.invalid:4222'], natsCreds: dir.file('missing.creds') };
  expect(await flushCaptured({ capturedBy: { nats }, clusterName: 'prod' }, {})).toMatchObject({
    unreachable: 'NATS',
    reason: expect.stringContaining('missing.creds'),
  });
});
