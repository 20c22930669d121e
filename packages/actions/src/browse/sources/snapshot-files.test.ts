import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import type { ClusterSource } from './cluster-source.ts';
import { SnapshotFiles } from './snapshot-files.ts';

const write = async (path: string): Promise<{ bytes: number }> => {
  await writeFile(path, 'database');
  return { bytes: 8 };
};
const source = { facts: { name: 'prod' }, snapshots: { write } } as unknown as ClusterSource;
const wanted = { source, moment: '5@1', safeBump: false };

test('keeps a file for an hour after the last answer about it', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const directory = await mkdtemp(join(tmpdir(), 'snapshot-files-'));
  try {
    await using files = new SnapshotFiles({ directory, bytesMax: 0, ageMsMax: 1 });
    expect(await files.state(wanted)).toMatchObject({ state: 'ready' });
    vi.advanceTimersByTime(50 * 60_000);
    expect(await files.state(wanted)).toMatchObject({ state: 'ready' });
    vi.advanceTimersByTime(50 * 60_000);
    (await files.open(wanted)).content.destroy();
    vi.advanceTimersByTime(11 * 60_000);
    await expect(files.open(wanted)).rejects.toMatchObject({ code: 'STORE_NOT_FOUND' });
  } finally {
    vi.useRealTimers();
    await rm(directory, { recursive: true, force: true });
  }
});

test('writes a file as soon as its directory can be made', async () => {
  const scratch = await mkdtemp(join(tmpdir(), 'snapshot-files-'));
  const directory = join(scratch, 'cache');
  await writeFile(directory, 'not a directory');
  try {
    await using files = new SnapshotFiles({ directory, bytesMax: 0, ageMsMax: 1 });
    const failure = { code: 'DISK_FAILED' };
    await vi.waitFor(async () => await expect(files.state(wanted)).rejects.toMatchObject(failure), 60_000);
    await rm(directory);
    await vi.waitFor(async () => expect(await files.state(wanted)).toMatchObject({ state: 'ready', bytes: 8 }), 60_000);
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
});
