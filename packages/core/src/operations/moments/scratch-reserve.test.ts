import { existsSync, mkdirSync, writeFileSync, type StatsFs } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { tempDir } from '@etcd-ops/test-kit';
import { afterEach, expect, test, vi } from 'vitest';
import { collect } from '../../base/collect.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { fakeDisk } from '../../base/testing/fake-disk.ts';
import { registerCache } from '../../base/cache-folders.ts';
import { isCriticallyFull, makeRoom, requireRoom, roomOf, withinReserve } from '../../base/disk-reserve.ts';
import { WriteBehind } from '../../base/file-copy/copy-with-hash.ts';
import { makeScratch } from '../../base/scratch-directory.ts';
import { requireScratchRoom, scratchRoomStage, usingReserve } from '../../base/scratch-reserve.ts';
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
  'a download': (path) => collect(scratchRoomStage(path)(Readable.from([Buffer.from('rows')]))),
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

const refuse = (): EtcdOpsError => new EtcdOpsError('DISK_FAILED', { message: 'It is full' });
const GUARDS: Record<string, (chunks: AsyncIterable<Buffer>, path: string) => AsyncIterable<Buffer>> = {
  'a temporary file': (chunks, path) => scratchRoomStage(path)(chunks),
  'a stream': (chunks, path) => withinReserve(chunks, path, refuse),
};

test.for(Object.entries(GUARDS))(
  '%s ends exactly at a set reserve, and soon after others have filled the disk',
  async ([, guarded]) => {
    await using dir = tempDir();
    const chunk = Buffer.alloc(MIB / 4);
    const writtenMib = async (spareAfter: (writtenBytes: number) => number): Promise<number> => {
      await using scratch = await makeScratch(dir.path);
      let bytes = 0;
      using _disk = fakeDisk(() => 500 * MIB + spareAfter(bytes), { reserveBytes: 500 * MIB });
      const write = async (): Promise<void> => {
        for await (const { length } of guarded(Readable.from(Array(200).fill(chunk)), scratch.path)) bytes += length;
      };
      await expect(write()).rejects.toMatchObject({ code: 'DISK_FAILED' });
      return bytes / MIB;
    };
    for (const mib of [0.25, 0.75, 20]) expect(await writtenMib((bytes) => mib * MIB - bytes)).toBe(mib);
    expect(await writtenMib((bytes) => (bytes === 0 ? 1_000 * MIB : 0))).toBeLessThan(17);
  },
);

test.for<[string, (path: string, bytes: number) => unknown]>([
  ['a temporary file', requireScratchRoom],
  ['a backup', (path, bytes) => requireRoom(path, bytes, refuse)],
])('%s gets the room of the cache, but only if it needs that', async ([, require]) => {
  await using dir = tempDir();
  await using scratch = await makeScratch(dir.path);
  const entry = join(registerCache(dir.path), `m-${'0'.repeat(32)}`);
  mkdirSync(entry, { recursive: true });
  writeFileSync(join(entry, 'db'), 'rows'.repeat(9_000), { flush: true });
  using _disk = fakeDisk(() => (existsSync(entry) ? 3e12 : 4e12), { reserveBytes: 2e12 });
  await require(scratch.path, 1e12);
  expect(existsSync(entry)).toBe(true);
  await require(scratch.path, 2e12);
  expect(existsSync(entry)).toBe(false);
});

test.for([
  [60, 128, true],
  [97, 128, false],
  [60, 2_048, true],
  [513, 2_048, false],
  [1, 0, false],
] as const)('%i MiB of a reserve of %i are critical: %s', ([free, reserve, expected]) => {
  expect(isCriticallyFull({ freeBytes: free * MIB, reserveBytes: reserve * MIB })).toBe(expected);
});
