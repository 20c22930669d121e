import { existsSync, mkdirSync, writeFileSync, type StatsFs } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { tempDir } from '@etcd-ops/test-kit';
import { afterEach, expect, test, vi } from 'vitest';
import { registerCache } from '../../base/cache-folders.ts';
import { makeRoom, roomOf } from '../../base/disk-reserve.ts';
import { WriteBehind } from '../../base/file-copy/copy-with-hash.ts';
import { makeScratch } from '../../base/scratch-directory.ts';
import { requireScratchRoom, usingReserve } from '../../base/scratch-reserve.ts';
import { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import { packChunks } from '../../repository/packing.ts';
import { AppendFile } from './append-file.ts';

const MIB = 2 ** 20;
const reserveWholeDisk = () => vi.stubEnv('ETCD_OPS_DISK_RESERVE_BYTES', '9'.repeat(15));
afterEach(() => void vi.unstubAllEnvs());

const WRITERS: Record<string, (path: string) => Promise<unknown>> = {
  async 'a copy'(path) {
    await using file = await WriteBehind.create(path);
    await file.write(Buffer.from('rows'));
  },
  async 'a database'(path) {
    using file = BoltWriter.create(path);
    file.commit();
  },
  async 'an index'(path) {
    using file = new AppendFile(path);
    file.append(Buffer.from('rows'));
    file.flush();
  },
  'a packed full': (target) =>
    packChunks(Readable.from([Buffer.from('rows')]), {
      target,
      packing: { codec: 'gzip' },
      signal: new AbortController().signal,
      hasRuns: false,
    }),
};

test.for(Object.entries(WRITERS))(
  '%s uses the reserve only in a recovery, or outside scratch space',
  async ([, write]) => {
    await using dir = tempDir();
    await using scratch = await makeScratch(dir.path);
    await write(join(scratch.path, 'with-room'));
    reserveWholeDisk();
    await expect(write(join(scratch.path, 'refused'))).rejects.toMatchObject({
      code: 'DISK_FAILED',
      remedy: expect.stringContaining('--temp-dir'),
    });
    await usingReserve(() => write(join(scratch.path, 'recovered')));
    await write(dir.file('restored'));
  },
);

test('cached moments give way only when room is short, and other files never', async () => {
  await using dir = tempDir();
  const cache = registerCache(dir.path);
  await using scratch = await makeScratch(cache);
  const folders = [`m-${'0'.repeat(32)}`, 'other'].map((name) => join(cache, name));
  for (const folder of folders) {
    mkdirSync(folder);
    writeFileSync(join(folder, 'db'), 'rows');
  }
  await makeRoom(dir.path, 1);
  expect(folders.map(existsSync)).toEqual([true, true]);
  reserveWholeDisk();
  expect(() => requireScratchRoom(scratch.path, 1)).toThrow(
    expect.objectContaining({ remedy: expect.stringContaining('--cache-dir') }),
  );
  expect(folders.map(existsSync)).toEqual([false, true]);
});

test.for([
  [64, 16],
  [600, 128],
  [10_000, 1_000],
  [500_000, 2_048],
] as const)('a disk of %d MiB has a reserve of %d', ([blocks, reserve]) => {
  vi.stubEnv('ETCD_OPS_DISK_RESERVE_BYTES', '');
  expect(roomOf({ blocks, bavail: 0, bsize: MIB } as StatsFs).reserveBytes).toBe(reserve * MIB);
});

test('a snapshot has a smaller reserve only on a small disk', () => {
  vi.stubEnv('ETCD_OPS_DISK_RESERVE_BYTES', '');
  const reserves = [200, 600, 10_000].map((blocks) => roomOf({ blocks, bavail: 0, bsize: MIB } as StatsFs, 'snapshot'));
  expect(reserves.map(({ reserveBytes }) => reserveBytes / MIB)).toEqual([25, 64, 1_000]);
});
