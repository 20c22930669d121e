import fs, { type StatsFs } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { judgeWrite, type Write } from './disk-reserve.ts';
import { readDiskSpaceSync } from './disk-space.ts';
import { EtcdOpsError } from '../base/errors.ts';
import { adviseOtherFolder, describeShortage } from './describe-shortage.ts';
import { systemFolderFor } from './temporary-folder.ts';
import { fakeHost } from './testing/fake-host.ts';

const MIB = 2 ** 20;
const TMPFS = 0x0102_1994;

beforeEach(() => void vi.stubEnv('ETCD_OPS_DISK_RESERVE_BYTES', ''));
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** Judges a write to a disk whose default reserve is 2,048 MiB. */
function judge(freeMib: number, mib: number, write: Partial<Write>, isInMemory = false) {
  const space = { freeBytes: freeMib * MIB, totalBytes: 20_480 * MIB, isInMemory };
  const usual = { folder: '/', kind: 'scratch', purpose: 'routine', existingBytes: () => 0 } as const;
  return judgeWrite(space, { ...usual, bytes: mib * MIB, ...write });
}

/** Returns the size of the largest write that passes. */
function largestMib(freeMib: number, write: Partial<Write> = {}, isInMemory = false): number {
  let mib = 0;
  while (mib < freeMib && judge(freeMib, mib + 1, write, isInMemory).shortage === undefined) mib++;
  return mib;
}

test.for([
  ['routine', 'scratch', 3_000, 952],
  ['routine', 'scratch', 2_100, 210],
  ['routine', 'scratch', 1_900, 190],
  ['routine', 'snapshot', 1_900, 190],
  ['routine', 'scratch', 64, 2],
  ['routine', 'scratch', 30, 3],
  ['routine', 'stored', 1_900, 190],
  ['routine', 'stored', 133, 5],
  ['routine', 'stored', 129, 1],
  ['routine', 'stored', 128, 0],
  ['repair', 'scratch', 1_900, 1_772],
  ['repair', 'snapshot', 300, 172],
  ['repair', 'stored', 300, 172],
  ['repair', 'scratch', 100, 10],
  ['restore', 'scratch', 100, 100],
  ['restore', 'stored', 300, 172],
] as const)('for %s, a %s file gets of %i MiB at most %i', ([purpose, kind, freeMib, mib]) => {
  expect(largestMib(freeMib, { purpose, kind })).toBe(mib);
});

test.for([
  [20_480, { etcd: { data: '8:1' } }, 128],
  [20_480, { hidesProcesses: true }, 128],
  [300, { etcd: { data: '8:1' } }, 128],
  [300, { hidesProcesses: true }, 75],
] as const)('on a disk of %i MiB of the host %j, many small objects leave %i MiB', ([totalMib, host, leftMib]) => {
  using _host = fakeHost(host);
  const space = { freeBytes: 150 * MIB, totalBytes: totalMib * MIB, isInMemory: false };
  const write = { folder: '/', bytes: MIB / 8, kind: 'stored', purpose: 'routine', existingBytes: () => 0 } as const;
  while (judgeWrite(space, write).shortage === undefined) space.freeBytes -= write.bytes;
  expect(space.freeBytes / MIB).toBe(leftMib);
});

test('the limit stays the same while our files grow', () => {
  const write = { existingBytes: () => 150 * MIB };
  expect(largestMib(1_750, write)).toBe(40);
  expect(judge(1_750, 30, write).leftBytes).toBe(10 * MIB);
});

test('a set reserve is exact for all but a restore, also on a disk without etcd', () => {
  using _host = fakeHost();
  vi.stubEnv('ETCD_OPS_DISK_RESERVE_BYTES', String(1_895 * MIB));
  const purposes = ['routine', 'repair', 'restore'] as const;
  expect(purposes.map((purpose) => largestMib(1_900, { purpose }))).toEqual([5, 5, 1_900]);
  expect(judge(1_000, 0, {}).shortage).toMatchObject({ usableBytes: 0 });
});

test.for([
  [{}, 200, 184],
  [{}, 10, 9],
  [{ etcd: { data: '8:1' } }, 200, 20],
  [{ hidesProcesses: true }, 200, 20],
] as const)('on the host %j, work gets of %i MiB at most %i', ([host, freeMib, mib]) => {
  using _host = fakeHost(host);
  expect(largestMib(freeMib)).toBe(mib);
});

test('temporary files take at most half of the available memory', () => {
  vi.spyOn(os, 'freemem').mockReturnValue(50 * MIB);
  syncBuiltinESMExports();
  expect(largestMib(3_000, {}, true)).toBe(25);
  expect(largestMib(3_000, { existingBytes: () => 10 * MIB }, true)).toBe(20);
  expect(largestMib(3_000, { kind: 'stored' }, true)).toBe(952);
  expect(judge(3_000, 26, {}, true).shortage).toMatchObject({ isMemoryLimited: true });
});

test('a refusal offers to turn the reserve off only if the work would fit then', () => {
  const refusalOf = (mib: number) =>
    new EtcdOpsError('DISK_FAILED', describeShortage('/a', judge(1_900, mib, {}).shortage!, adviseOtherFolder(['X'])));
  expect(refusalOf(500).message).toContain('524 MB but may use only 199 MB, because the disk has 2.0 GB free');
  expect(refusalOf(500).remedy).toContain('ETCD_OPS_DISK_RESERVE_BYTES=0');
  expect(refusalOf(2_000).remedy).toBe('Free up space there, or choose a directory on another disk with X.');
});

test.for([
  [{ bsize: MIB, frsize: 4_096, blocks: 100 }, 40_960],
  [{ bsize: 512, blocks: 100 }, 5_120],
  [{ bsize: 512, frsize: 512, blocks: 0 }, Infinity],
] as const)('ten free blocks of %j are %d bytes', ([stats, freeBytes]) => {
  vi.spyOn(fs, 'statfsSync').mockReturnValue({ ...stats, bavail: 10 } as unknown as StatsFs);
  syncBuiltinESMExports();
  expect(readDiskSpaceSync('/').freeBytes).toBe(freeBytes);
});

test.for<[string, string[], number, string]>([
  ['/tmp', [], 50, '/tmp'],
  ['/tmp', ['/tmp'], 9_000, '/var/tmp'],
  ['/tmp', ['/tmp', '/var/tmp'], 50, '/tmp'],
  ['/dev/shm', ['/dev/shm'], 9_000, '/dev/shm'],
  ['/dev/shm', ['/dev/shm'], 50, '/var/tmp'],
])('with TMPDIR=%s, %j in memory and %i MiB available, databases go to %s', ([given, inMemory, mib, folder]) => {
  vi.stubEnv('TMPDIR', given);
  vi.spyOn(os, 'freemem').mockReturnValue(mib * MIB);
  vi.spyOn(fs, 'accessSync').mockReturnValue();
  const read = (path: fs.PathLike) => ({ type: inMemory.includes(String(path)) ? TMPFS : 1 }) as StatsFs;
  vi.spyOn(fs, 'statfsSync').mockImplementation(read);
  syncBuiltinESMExports();
  expect([systemFolderFor('databases'), systemFolderFor('small files')]).toEqual([folder, given]);
});
