import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { registerCache } from './cache-folders.ts';
import { blaming } from '../base/damaged-object.ts';
import { usePodLimits } from './pod-limits.ts';
import { requireMemory } from './require-memory.ts';
import { makeScratch, type ScratchDirectory } from './scratch-directory.ts';
import { SpaceGuard } from './space-guard.ts';
import { runAsPodJob } from './pod-jobs.ts';
import { fakeDisk } from './testing/fake-disk.ts';
import { workingFor } from './work-purpose.ts';

const MIB = 2 ** 20;
const { signal } = new AbortController();
let spool: string;

beforeEach(() => {
  const owned = new DisposableStack();
  const root = owned.adopt(mkdtempSync(join(tmpdir(), 'pod-limits-')), (path) => rmSync(path, { recursive: true }));
  spool = join(root, 'spool');
  owned.use(fakeDisk(() => 9_000 * MIB));
  const volume = { folder: spool, bytes: 10 * MIB, advice: { en: 'Raise the volume.', zh: '请调大卷。' } };
  const memory = { bytes: 1_000 * MIB, advice: { en: 'Raise the memory.', zh: '请调大内存。' } };
  owned.use(usePodLimits({ volume, memory }));
  return () => owned.dispose();
});

function write(scratch: ScratchDirectory, mib: number): void {
  scratch.require(mib * MIB);
  writeFileSync(scratch.file('db'), Buffer.alloc(mib * MIB, 1), { flag: 'a' });
}

/** Returns work that holds one scratch directory of each size. */
function writing(...sizes: number[]) {
  return vi.fn<() => Promise<void>>(async () => {
    await using resources = new AsyncDisposableStack();
    for (const mib of sizes) write(resources.use(await makeScratch(spool)), mib);
  });
}

test.for(['routine', 'repair', 'restore'] as const)('a %s beyond the volume fails once, and alone', async (purpose) => {
  await using other = await makeScratch(spool);
  write(other, 1);
  const work = writing(6, 6);
  await expect(workingFor(purpose, () => runAsPodJob(work, { signal }))).rejects.toMatchObject({
    message: expect.stringMatching(/needs at least 13 MB .* limited to 10 MB/),
    remedy: 'Raise the volume.',
    facts: { podLimitBytes: 10 * MIB },
  });
  expect(work).toHaveBeenCalledOnce();
  write(other, 8);
});

test('a folder beside the volume has no limit', async () => {
  await using scratch = await makeScratch(`${spool}-beside`);
  expect(() => scratch.require(100 * MIB)).not.toThrow();
});

test('a cache gives way, and other files count', async () => {
  const entry = join(registerCache(spool), `m-${'0'.repeat(32)}`);
  mkdirSync(entry, { recursive: true });
  for (const folder of [entry, spool]) writeFileSync(join(folder, 'db'), Buffer.alloc(4 * MIB, 1));
  await writing(5)();
  expect(existsSync(entry)).toBe(false);
  await expect(runAsPodJob(writing(6), { signal })).rejects.toThrow(/may use only 5\.\d MB/);
});

test('jobs that fit only one at a time all succeed', async () => {
  const works = [writing(3, 3, 3), writing(3, 3, 3), writing(3, 3, 3)];
  await Promise.all(works.map((work) => runAsPodJob(work, { signal })));
  expect(Math.max(...works.map(({ mock }) => mock.calls.length))).toBe(2);
});

test('a job waits for space that was promised to another, until it is cancelled', async () => {
  await using other = await makeScratch(spool);
  SpaceGuard.around(other.path)!.expect(6 * MIB);
  const [work, stop] = [writing(6), new AbortController()];
  const waiting = runAsPodJob(work, stop);
  await vi.waitUntil(() => work.mock.settledResults[0]?.type === 'rejected', 30_000);
  stop.abort();
  await expect(waiting).rejects.toMatchObject({ code: 'CANCELLED' });
  expect(work).toHaveBeenCalledOnce();
});

test('tables that exceed the memory together take turns, and one that does alone fails once', async () => {
  let usedMib = 100;
  using _ = vi.spyOn(process.memoryUsage, 'rss').mockImplementation(() => usedMib * MIB);
  const taking = (mib: number) =>
    vi.fn<() => Promise<void>>(async () => {
      requireMemory(mib * MIB, 0);
      usedMib += mib;
      await new Promise(setImmediate);
      usedMib -= mib;
    });
  const [first, second, huge] = [taking(600), taking(600), taking(900)];
  await Promise.all([first, second].map((work) => runAsPodJob(work, { signal })));
  // A refusal while a backup is read says nothing about that backup.
  await expect(blaming('full', () => runAsPodJob(huge, { signal }))).rejects.toMatchObject({
    code: 'MEMORY_FULL',
    remedy: 'Raise the memory.',
    retriable: false,
  });
  expect([first, second, huge].map(({ mock }) => mock.calls.length)).toEqual([1, 2, 1]);

  usedMib = 950;
  await expect(taking(1)()).resolves.toBeUndefined();
});
