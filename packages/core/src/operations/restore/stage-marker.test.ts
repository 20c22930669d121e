import { statSync, utimesSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { processStart } from '../../base/process-start.ts';
import { StageLock, isAtWork, MARKER, readMarker } from './stage-marker.ts';

let work: string;
beforeEach(async () => {
  work = await mkdtemp(join(tmpdir(), 'etcd-ops-marker-'));
});
afterEach(async () => {
  vi.useRealTimers();
  await rm(work, { recursive: true });
});

const beatOf = (id: string | undefined) => join(work, `${MARKER}.${id}`);

test('a lock names its owner, and is lost to the next one', async () => {
  using first = new StageLock(work, 'r');
  expect(await first.isLost()).toBe(false);
  await first.take();
  await first.note({ inode: 7 });
  const marker = await readMarker(work);
  expect(marker).toMatchObject({ tool: 'etcd-ops', pid: process.pid, request: 'r', note: { inode: 7 } });
  expect([await first.isLost(), await isAtWork(work, marker)]).toEqual([false, false]);
  using second = new StageLock(work);
  await second.take();
  expect([await first.isLost(), await second.isLost()]).toEqual([true, false]);
  await rm(join(work, MARKER));
  expect(await second.isLost()).toBe(true);
});

test('has a heartbeat until it is disposed', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  using lock = new StageLock(work);
  await lock.take();
  utimesSync(beatOf(lock.id), 1, 1);
  vi.advanceTimersByTime(2_000);
  await vi.waitFor(() => expect(statSync(beatOf(lock.id)).mtimeMs).toBeGreaterThan(1_000), 60_000);
  lock[Symbol.dispose]();
  expect(vi.getTimerCount()).toBe(0);
});

test('a process elsewhere counts as alive while its heartbeat continues, even with a pid that is ours here', async () => {
  using lock = new StageLock(work);
  await lock.take();
  const marker = { ...(await readMarker(work)), place: 'elsewhere' };
  let beats = 0;
  const beating = setInterval(() => utimesSync(beatOf(lock.id), ++beats, beats), 10);
  expect(await isAtWork(work, marker)).toBe(true);
  clearInterval(beating);
  expect(await isAtWork(work, marker, { silenceMs: 30 })).toBe(false);
  // Known to be dead: not watched again.
  expect(await isAtWork(work, marker, { silenceMs: 2 ** 31 - 1 })).toBe(false);
});

test('the check stops when its signal is aborted', async () => {
  using lock = new StageLock(work);
  await lock.take();
  const marker = { ...(await readMarker(work)), place: 'elsewhere' };
  await expect(isAtWork(work, marker, { signal: AbortSignal.abort() })).rejects.toThrow(/abort/);
});

test('a marker of this PID namespace is judged by its process', async () => {
  using lock = new StageLock(work);
  await lock.take();
  const marker = { ...(await readMarker(work)), pid: process.ppid, processStart: processStart(process.ppid) };
  expect(await isAtWork(work, marker)).toBe(true);
  expect(await isAtWork(work, { ...marker, processStart: '1' })).toBe(false);
  expect(await isAtWork(work, {})).toBe(false);
});
