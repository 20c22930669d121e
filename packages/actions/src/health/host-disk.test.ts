import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { judgeDisk, readHostDisk, type HostDisk } from './host-disk.ts';

const GB = 1e9;
const DISK = { path: '/state', totalBytes: 50 * GB, reserveBytes: 2 * GB, spooledBytes: 0, evictionPercent: 10 };

test.for<[string, Partial<HostDisk> & Pick<HostDisk, 'freeBytes'>, object[]]>([
  ['has room', { freeBytes: 7.2 * GB }, []],
  ['would cross the eviction threshold', { freeBytes: 7 * GB }, [{ id: 'disk-low', facts: { evictionPercent: 10 } }]],
  ['holds a running proof', { freeBytes: 5.2 * GB, spooledBytes: 2 * GB }, []],
  ['is 92 % full', { freeBytes: 4 * GB }, [{ id: 'disk-low' }]],
  ['has a reserve that the user has set', { freeBytes: 4.2 * GB, evictionPercent: 0 }, []],
  ['is too small for a proof', { freeBytes: 4 * GB, evictionPercent: 0 }, [{ facts: { neededBytes: 4_128e6 } }]],
  ['is almost full', { freeBytes: 0.4 * GB, spooledBytes: 9 * GB }, [{ id: 'disk-full' }]],
  ['has no reserve', { freeBytes: 1, reserveBytes: 0 }, []],
  ['is full without a reserve', { freeBytes: 0, reserveBytes: 0 }, [{ id: 'disk-full' }]],
])('judges a disk that %s', ([, disk, problems]) => {
  expect(judgeDisk({ ...DISK, ...disk }, GB)).toMatchObject(problems);
});

test('reads the disk of a directory that is not made yet, with the reserve of its daemon', async () => {
  await using dir = tempDir();
  const path = dir.file('not', 'yet');
  expect(await readHostDisk(path, 7)).toMatchObject({ path, reserveBytes: 7, evictionPercent: 0, spooledBytes: 0 });
});
