import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { systemClock } from '../../base/clock.ts';
import { readFreeSpace } from '../../disk/disk-reserve.ts';
import { openStore } from '../open-store.ts';
import { makeScratch } from '../../disk/scratch-directory.ts';
import { fakeDisk } from '../../disk/testing/fake-disk.ts';

const BODY = Buffer.from('rows');
let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'reserve-'));
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(directory, { recursive: true, force: true });
});

const reserve = (text: string) => vi.stubEnv('ETCD_OPS_DISK_RESERVE_BYTES', text);
const WHOLE_DISK = '9'.repeat(15);

test('a local store refuses data in the reserve, but takes the records by which retention frees space', async () => {
  const store = await openStore({ provider: 'Local', bucket: join(directory, 'store') });
  await writeFile(join(directory, 'file'), BODY);
  const writes = [
    () => store.put('c/a.delta', BODY),
    () => store.putFile('c/b.db', join(directory, 'file')),
    () => store.putStream('c/c.db', Readable.from([BODY])),
  ];
  reserve(WHOLE_DISK);
  for (const write of writes) {
    await expect(write()).rejects.toMatchObject({ code: 'STORE_FAILED', message: expect.stringContaining('reserve') });
  }
  await store.put('c/mark.json', BODY);
  expect(await readdir(join(directory, 'store', 'c'))).toEqual(['mark.json']);
  reserve('0');
  for (const write of writes) await write();
});

test('inside the default reserve, a local store takes deltas, but no stream beyond a tenth of the space', async () => {
  const store = await openStore({ provider: 'Local', bucket: directory });
  const chunks = (count: number) => Readable.from(Array(count).fill(Buffer.alloc(1e6)));
  using _disk = fakeDisk(() => 150e6);
  await store.put('c/a.delta', BODY);
  await store.putStream('c/b.db', chunks(14));
  await expect(store.putStream('c/c.db', chunks(18))).rejects.toMatchObject({ code: 'STORE_FAILED' });
  expect(await readdir(join(directory, 'c'))).toEqual(['a.delta', 'b.db']);
});

test('a full that is moved into a local store leaves the space for two WAL files', async () => {
  const store = await openStore({ provider: 'Local', bucket: directory });
  const spooled = join(directory, 'spooled');
  await writeFile(spooled, Buffer.alloc(2e6));
  let freeMib = 127;
  using _disk = fakeDisk(() => freeMib * 2 ** 20);
  await expect(store.putFile('c/a.db', spooled, { move: true })).rejects.toMatchObject({ code: 'STORE_FAILED' });
  freeMib = 128;
  await store.putFile('c/a.db', spooled, { move: true });
});

test('scratch work ends when the disk reaches the reserve', async () => {
  reserve('0');
  await using scratch = await makeScratch(directory);
  const work = scratch.watch(new AbortController().signal, async (signal) => {
    reserve(WHOLE_DISK);
    await systemClock.sleep(600_000, signal);
  });
  await expect(work).rejects.toMatchObject({ code: 'DISK_FAILED' });
});

test('there is a reserve by default, and a wrong setting is named', async () => {
  reserve('');
  expect((await readFreeSpace(directory)).reserveBytes).toBeGreaterThan(0);
  reserve('much');
  await expect(readFreeSpace(directory)).rejects.toMatchObject({ code: 'CONFIG_INVALID' });
});
