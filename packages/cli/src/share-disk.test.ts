import { join } from 'node:path';
import { makeScratch, orError, requireScratchRoom } from '@etcd-ops/core';
import { fakeDisk } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sharingDisk } from './share-disk.ts';

test.for([
  ['restore', {}, true],
  ['restore', { plan: false }, true],
  ['recover', {}, true],
  ['ensure', {}, true],
  ['restore', { plan: true }, false],
  ['verify', {}, false],
] as const)('%s with %j may take half of the reserve: %s', async ([command, options, expected]) => {
  await using dir = tempDir();
  await using scratch = await makeScratch(dir.path);
  // A full disk empties the cache, which must not be that of the user.
  for (const name of ['XDG_CACHE_HOME', 'HOME']) vi.stubEnv(name, dir.path);
  onTestFinished(() => void vi.unstubAllEnvs());
  using _disk = fakeDisk(() => 1e9);
  const write = async () => requireScratchRoom(join(scratch.path, 'db'), 5e8);
  const failure: unknown = await orError(() => sharingDisk(command, options, write));
  expect(failure).toEqual(expected ? undefined : expect.objectContaining({ code: 'DISK_FAILED' }));
});
