import { randomBytes } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { tempDir } from '@etcd-ops/test-kit';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { fakeDisk } from '../../disk/testing/fake-disk.ts';
import { registerCache } from '../../disk/cache-folders.ts';
import { isCriticallyFull, freeUpSpace, withReserve } from '../../disk/disk-reserve.ts';
import { WriteBehind } from '../../file-io/copy-with-hash.ts';
import { makeScratch } from '../../disk/scratch-directory.ts';
import { BoltWriter } from '../../formats/bolt/bolt-writer.ts';
import { packChunks } from '../../repository/packing.ts';
import { AppendFile } from './append-file.ts';
import { newFileSink } from '../../file-io/new-file-sink.ts';
import { workingFor } from '../../disk/work-purpose.ts';
import { registerSpool, SpaceGuard } from '../../disk/space-guard.ts';
import { requireObjectSpace, withinFreeSpace } from '../../storage/local/local-space.ts';

const MIB = 2 ** 20;
const reserveWholeDisk = () => vi.stubEnv('ETCD_OPS_DISK_RESERVE_BYTES', '9'.repeat(15));
// The scratch directories of other tests must not count.
beforeEach(() => {
  const dir = tempDir();
  vi.stubEnv('TMPDIR', dir.path);
  return () => dir[Symbol.asyncDispose]();
});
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
  'a download': async (path) => await pipeline(Readable.from([Buffer.from('rows')]), await newFileSink(path)),
  'a packed full': (target) =>
    packChunks(Readable.from([Buffer.from('rows')]), {
      target,
      packing: { codec: 'gzip' },
      signal: new AbortController().signal,
      hasRuns: false,
    }),
};

test.for(Object.entries(WRITERS))(
  '%s uses a set reserve only in a restore, or outside scratch space',
  async ([, write]) => {
    await using dir = tempDir();
    await using scratch = await makeScratch(dir.path);
    await using earlier = await makeScratch(dir.path);
    await write(earlier.file('with-room'));
    reserveWholeDisk();
    await expect(write(join(scratch.path, 'refused'))).rejects.toMatchObject({
      code: 'DISK_FAILED',
      remedy: expect.stringContaining('TMPDIR'),
    });
    await using ofRestore = await workingFor('restore', () => makeScratch(dir.path));
    await write(ofRestore.file('recovered'));
    await write(dir.file('restored'));
  },
);

test('cached moments give way only when space is short, and other files never', async () => {
  await using dir = tempDir();
  const cache = registerCache(dir.path);
  await using scratch = await makeScratch(cache);
  const folders = [`m-${'0'.repeat(32)}`, 'other'].map((name) => join(cache, name));
  for (const folder of folders) {
    mkdirSync(folder);
    writeFileSync(join(folder, 'db'), 'rows');
  }
  await freeUpSpace(dir.path, 1);
  expect(folders.map(existsSync)).toEqual([true, true]);
  reserveWholeDisk();
  expect(() => scratch.require(1)).toThrow(`not enough space in ${cache}`);
  expect(folders.map(existsSync)).toEqual([false, true]);
});

test.for([
  [64, 16],
  [600, 128],
  [10_000, 1_000],
  [500_000, 2_048],
] as const)('a disk of %d MiB has a reserve of %d', ([blocks, reserve]) => {
  vi.stubEnv('ETCD_OPS_DISK_RESERVE_BYTES', '');
  expect(withReserve({ totalBytes: blocks * MIB, freeBytes: 0, isInMemory: false }, '/').reserveBytes).toBe(
    reserve * MIB,
  );
});

test('a snapshot has a smaller reserve only on a small disk', () => {
  vi.stubEnv('ETCD_OPS_DISK_RESERVE_BYTES', '');
  const reserves = [200, 600, 10_000].map((blocks) =>
    withReserve({ totalBytes: blocks * MIB, freeBytes: 0, isInMemory: false }, '/', 'snapshot'),
  );
  expect(reserves.map(({ reserveBytes }) => reserveBytes / MIB)).toEqual([25, 64, 1_000]);
});

const GUARDS: Record<string, (chunks: AsyncIterable<Buffer>, path: string) => AsyncIterable<Uint8Array>> = {
  async *'a temporary file'(chunks, path) {
    for await (const chunk of chunks) {
      SpaceGuard.around(path)!.take(chunk.length);
      yield chunk;
    }
  },
  'a stream': (chunks, folder) => withinFreeSpace(chunks, { key: 'full', folder }),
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
      await expect(write()).rejects.toMatchObject({ facts: { reserveBytes: 500 * MIB } });
      return bytes / MIB;
    };
    for (const mib of [0.25, 0.75, 20]) expect(await writtenMib((bytes) => mib * MIB - bytes)).toBe(mib);
    expect(await writtenMib((bytes) => (bytes === 0 ? 1_000 * MIB : 0))).toBeLessThan(17);
  },
);

test.for<[string, (path: string, bytes: number) => unknown]>([
  ['a temporary file', (path, bytes) => SpaceGuard.around(path)!.require(bytes)],
  ['a backup', (folder, bytes) => requireObjectSpace({ key: 'full', folder }, bytes)],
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

test('jobs share the tenth from the moment at which one announces its file', async () => {
  await using dir = tempDir();
  await using second = await makeScratch(dir.file('second'));
  using _disk = fakeDisk(() => 900e6);
  {
    await using first = await makeScratch(dir.file('first'));
    const spaceGuard = SpaceGuard.around(first.file('db'))!;
    spaceGuard.expect(60e6);
    spaceGuard.require(60e6);
    second.require(29e6);
    expect(() => second.require(31e6)).toThrow('needs at least 91 MB but may use only 90 MB');
    // The fake disk does not see these bytes, so only the rest of the promise counts.
    spaceGuard.take(10e6);
    spaceGuard.wrote(10e6);
    second.require(49e6);
    expect(() => second.require(51e6)).toThrow('needs at least 91 MB');
  }
  second.require(89e6);
});

test.for([
  ['compact-of-another-process', true],
  ['spool/uploader', true],
  ['spool/compact-of-the-daemon', true],
  ['cache/etcd-ops-moments/compact-of-a-read', true],
  ['of-another-program', false],
] as const)('a file in %s counts towards the tenth: %s', async ([folder, counts]) => {
  await using dir = tempDir();
  registerSpool(dir.file('spool'));
  registerCache(dir.file('cache'));
  await using scratch = await makeScratch(dir.path);
  await using _inSpool = await makeScratch(dir.file('spool'));
  mkdirSync(dir.file(folder), { recursive: true });
  writeFileSync(join(dir.file(folder), 'db'), randomBytes(2e6), { flush: true });
  using _disk = fakeDisk(() => 100e6);
  const fittingBytes = counts ? 8e6 : 9.8e6;
  scratch.require(fittingBytes);
  expect(() => scratch.require(fittingBytes + 0.4e6)).toThrow('not enough space');
});
