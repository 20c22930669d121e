import type { FileHandle } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { currentPace, DiskPace, paced } from './disk-pace.ts';
import { isSyncedBehind, SyncBehind } from '../file-io/sync-behind.ts';
import { readFully } from '../file-io/read-fully.ts';
import { workingFor } from './work-purpose.ts';
import { fakeHost, type FakeHostOptions } from './testing/fake-host.ts';

const MIB = 1024 * 1024;

/** A disk of this many MB/s, with a clock that only its transfers and the rests advance. */
function simulate(megabytes: number) {
  let [nowMs, dirty, blocksRead] = [0, 0, 0];
  const syncsMs: number[] = [];
  const pace = new DiskPace({ now: () => nowMs, sleep: async (ms) => void (nowMs += ms) }, () => blocksRead);
  /** Reads 16 MiB, and returns the sizes of the single reads. */
  const read = async (from: 'disk' | 'cache'): Promise<number[]> => {
    const sizes: number[] = [];
    const readOnce = async (_: Buffer, __: number, bytesRead: number) => {
      sizes.push(bytesRead);
      if (from === 'disk') {
        nowMs += bytesRead / (megabytes * 1_000);
        blocksRead += bytesRead / 512;
      }
      return { bytesRead };
    };
    await paced(() => readFully({ fd: 9, read: readOnce } as FileHandle, Buffer.alloc(16 * MIB), 0), pace);
    return sizes;
  };
  const datasync = async (): Promise<void> => {
    syncsMs.push(dirty / (megabytes * 1_000));
    nowMs += syncsMs.at(-1)!;
    dirty = 0;
  };
  const write = async (): Promise<void> => {
    await using syncing = new SyncBehind({ fd: 9, datasync } as FileHandle);
    for (let position = MIB; position <= 128 * MIB; position += MIB) {
      dirty += MIB;
      await syncing.reached(position);
    }
  };
  return { pace, write, read, syncsMs, restedShare: () => pace.restedMs / nowMs };
}

test.each([30, 125])('a disk of %i MB/s gets short pieces, and is left alone half of the time', async (rate) => {
  const { pace, write, syncsMs, restedShare } = simulate(rate);
  await paced(write, pace);
  expect(Math.max(...syncsMs)).toBeLessThan(40);
  expect(restedShare()).toBeGreaterThan(0.45);
  expect(restedShare()).toBeLessThan(0.65);
});

test.each([
  ['a fast disk', 1_000, false],
  ['a hurried job', 30, true],
])('%s has large pieces and no rests', async (_, rate, isHurried) => {
  const { pace, write, syncsMs } = simulate(rate);
  pace.isHurried = () => isHurried;
  await paced(write, pace);
  expect(pace.restedMs).toBe(0);
  expect(syncsMs.length).toBeLessThan(25);
});

test('a few syncs that find nothing to write do not lead to a long one', async () => {
  const { pace } = simulate(30);
  for (let count = 0; count < 3; count++) await pace.sync({ datasync: async () => undefined }, pace.pieceBytes);
  expect(pace.pieceBytes).toBeLessThan(2 * MIB);
});

test('reads from the disk are small and earn rests', async () => {
  const { read, restedShare } = simulate(30);
  expect(Math.max(...(await read('disk')))).toBe(MIB / 8);
  expect(restedShare()).toBeGreaterThan(0.45);
});

test('reads from the page cache soon become large, until one reaches the disk', async () => {
  const { pace, read } = simulate(30);
  expect((await read('cache')).slice(-12)).toEqual(Array.from({ length: 12 }, () => MIB));
  expect(pace.restedMs).toBe(0);
  expect((await read('disk')).filter((size) => size === MIB)).toHaveLength(1);
});

test('a job that a recovery starts is not paced', () => {
  expect(paced(currentPace)).toBeDefined();
  expect(workingFor('repair', () => paced(currentPace))).toBeUndefined();
});

test('a failed sync of a piece fails the file', async () => {
  const syncing = paced(() => new SyncBehind({ datasync: () => Promise.reject(new Error('EIO')) } as FileHandle));
  await syncing.reached(MIB);
  await syncing.reached(2 * MIB);
  await expect(syncing.finish()).rejects.toThrow('EIO');
});

test.for<[string, FakeHostOptions, boolean]>([
  ['on a host without etcd', {}, false],
  ['beside an etcd on another disk', { etcd: { data: '0:51' } }, false],
  ["on etcd's disk", { etcd: { data: '0:50' } }, true],
  ["on the disk of etcd's WAL", { etcd: { data: '0:51', wal: '0:50' } }, true],
  ['in a container', { hidesProcesses: true }, true],
])('whether work %s rests', async ([, options, expected]) => {
  using host = fakeHost({ mounts: { work: '0:50' }, files: { 'proc/self/fdinfo/9': 'mnt_id: 2' }, ...options });
  const [writer, reader] = [simulate(30), simulate(30)];
  await paced(writer.write, writer.pace);
  await reader.read('disk');
  expect([writer.pace.restedMs > 0, reader.pace.restedMs > 0]).toEqual([expected, expected]);
  expect(paced(() => isSyncedBehind(host.path('work/scratch'), { isDurable: false }))).toBe(expected);
});
