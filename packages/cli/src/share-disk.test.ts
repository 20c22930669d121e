import { dirname } from 'node:path';
import { makeScratch, orError } from '@etcd-ops/core';
import { fakeDisk } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { sharingDisk } from './share-disk.ts';
import { findCommand } from './commands/find-command.ts';

/** Asks for scratch space as a command, inside the reserve of a disk with 1 GB free. */
async function refusalOf(command: string, given: object, bytes: number) {
  await using dir = tempDir();
  // A full disk empties the cache, which must not be that of the user.
  for (const name of ['XDG_CACHE_HOME', 'HOME']) vi.stubEnv(name, dir.path);
  onTestFinished(() => void vi.unstubAllEnvs());
  using _disk = fakeDisk(() => 1e9);
  const options = { ...given, tempDir: dir.path };
  const write = async (): Promise<undefined> => {
    await using scratch = await makeScratch();
    expect(dirname(scratch.path)).toBe(dir.path);
    scratch.require(bytes);
  };
  return await orError(async () => await sharingDisk(await findCommand(command), { options, watched: options }, write));
}

test.for([
  ['restore', {}, 1e9],
  ['restore', { plan: false }, 1e9],
  ['recover', {}, 1e9],
  ['ensure', {}, 1e9],
  ['undelete', {}, 5e8],
  ['rollback', {}, 5e8],
  ['restore', { plan: true }, 1e7],
  ['verify', {}, 1e7],
] as const)('%s with %j gets %d bytes, in the folder of --temp-dir', async ([command, options, most]) => {
  for (const bytes of [1e7, 5e8, 1e9]) {
    expect((await refusalOf(command, options, bytes))?.code).toBe(bytes > most ? 'DISK_FAILED' : undefined);
  }
});

test.for([
  ['verify', '--temp-dir'],
  ['undelete', '--temp-dir and --cache-dir'],
  ['copy', 'TMPDIR'],
] as const)('a refusal of %s names %s', async ([command, settings]) => {
  expect((await refusalOf(command, {}, 2e9))?.remedy).toContain(`with ${settings}.`);
});
