import { join } from 'node:path';
import { makeScratch } from '@etcd-ops/core';
import { fakeDisk } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { rehearseRecovery } from './rehearse-recovery.ts';
import { spawnScratchEtcd } from './scratch-etcd.ts';

test.for([
  [{}, false],
  [{ isRequired: false }, false],
  [{ isRequired: true }, true],
  [{ check: {} }, true],
] as const)('with %j, a proof is incomplete without its test etcd: %s', ([options, isRequired]) => {
  expect(rehearseRecovery(options as never)).toMatchObject({ isRequired });
});

test('a test etcd is not started for a database that no memory holds', () => {
  const plan = { full: { manifest: { plainBytes: 1e15, storedBytes: 1 } } };
  expect(rehearseRecovery({} as never).obstacle(plan as never)).toContain('no test etcd was started');
});

test('a test etcd is not started if its two log files would take from the reserve', async () => {
  await using dir = tempDir();
  await using scratch = await makeScratch(dir.path);
  using _disk = fakeDisk(() => 1_127e6, { reserveBytes: 1_000e6 });
  const address = { access: { endpoints: ['http://127.0.0.1:1'] }, peerUrl: 'http://127.0.0.1:1' };
  const data = { dataDir: join(scratch.path, 'data'), quotaBytes: 1 };
  await expect(spawnScratchEtcd(dir.file('no-etcd'), address, data)).rejects.toMatchObject({ code: 'DISK_FAILED' });
});
