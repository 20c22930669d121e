import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fileDigest } from '../../file-io/file-digest.ts';
import { RECEIPT_NAME } from '../../formats/datadir/receipt.ts';
import { isBeingRestored } from '../restore/finish-killed.ts';
import { StageLock } from '../restore/stage-marker.ts';
import { finishKilledSnapshot, writeSignedSnapshot } from './signed-snapshot.ts';

let home: string;
let path: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'etcd-ops-signed-'));
  path = join(home, 'snapshot.db');
});
afterEach(async () => {
  await rm(home, { recursive: true });
});

async function write(id: string): Promise<Record<string, unknown>> {
  return await writeSignedSnapshot(path, {
    id,
    restore: async (dataDir) => {
      await mkdir(join(dataDir, 'member/snap'), { recursive: true });
      await writeFile(join(dataDir, 'member/snap/db'), Buffer.alloc(4096, id));
      return 7;
    },
    resultOf: (revision, file) => ({ revision, file }),
  });
}

test('the next attempt reports a complete file, and removes what is left beside it', async () => {
  const result = await write('request');
  expect(result).toEqual({ revision: 7, file: { bytes: 4096 + 32, sha256: await fileDigest(path) } });
  // As if the process had been killed right after the file appeared.
  await mkdir(`${path}.part`);
  using lock = new StageLock(`${path}.part`, 'request');
  await lock.take();
  expect(await finishKilledSnapshot(path, 'request')).toEqual(result);
  expect((await readdir(home)).toSorted()).toEqual([RECEIPT_NAME, 'snapshot.db']);

  expect(await finishKilledSnapshot(path, 'another')).toBeUndefined();
  await expect(write('another')).rejects.toMatchObject({ code: 'TARGET_OCCUPIED' });
  expect(await finishKilledSnapshot(path, 'request')).toEqual(result);
  await writeFile(path, 'of another program');
  expect(await finishKilledSnapshot(path, 'request')).toBeUndefined();
});

test('a failure of the file system is one of the disk, and leaves nothing', async () => {
  const failing = writeSignedSnapshot(path, {
    id: 'request',
    // The database is missing, as after a disk was unmounted.
    restore: () => Promise.resolve(7),
    resultOf: (revision, file) => ({ revision, file }),
  });
  await expect(failing).rejects.toMatchObject({ code: 'DISK_FAILED' });
  expect(await readdir(home)).toEqual([]);
});

test('a running attempt is found by its id; once it is killed, the next one starts again', async () => {
  const script = `
    import { writeSignedSnapshot } from ${JSON.stringify(join(import.meta.dirname, 'signed-snapshot.ts'))};
    await writeSignedSnapshot(${JSON.stringify(path)}, {
      id: 'request',
      restore: () => {
        console.log('restoring');
        return new Promise((resolve) => setTimeout(resolve, 2 ** 31 - 1));
      },
    });
  `;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const exited = once(child, 'exit');
  const targets = [{ member: 'm1', dataDir: path }];
  try {
    await Promise.race([once(child.stdout, 'data'), exited]);
    expect(await isBeingRestored(targets, 'request')).toBe(true);
    expect(await isBeingRestored(targets, 'another')).toBe(false);
    await expect(write('request')).rejects.toMatchObject({ code: 'TARGET_OCCUPIED' });
  } finally {
    child.kill('SIGKILL');
    await exited;
  }
  expect(await isBeingRestored(targets, 'request')).toBe(false);
  expect(await finishKilledSnapshot(path, 'request')).toBeUndefined();
  await write('request');
  expect((await readdir(home)).toSorted()).toEqual([RECEIPT_NAME, 'snapshot.db']);
});
