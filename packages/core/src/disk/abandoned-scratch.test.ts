import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { pidNamespaceId, processStart } from '../base/process-start.ts';
import { MARKER_FILE, removeAbandoned } from './abandoned-scratch.ts';

const NAME = 'compact-00000000-0000-4000-8000-000000000000';
const ELSEWHERE = JSON.stringify({ pid: 1, start: '1', place: 'elsewhere' });
const HERE = { pid: process.pid, start: processStart(process.pid), place: pidNamespaceId() };
let root: string;
let theirs: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcd-ops-scratch-'));
  theirs = join(root, NAME);
  mkdirSync(theirs);
  vi.useFakeTimers({ toFake: ['hrtime'] });
  // The machine has been up for a day, so that an instant cannot pass for a duration.
  vi.advanceTimersByTime(86_400_000);
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(root, { recursive: true, force: true });
});

/** Starts a job after this time, and returns whether the other directory is still there. */
async function staysAfter(ms: number): Promise<boolean> {
  vi.advanceTimersByTime(ms);
  await removeAbandoned(root);
  return existsSync(theirs);
}

test.for([ELSEWHERE, JSON.stringify({ ...HERE, start: '' }), '', 'null', undefined])(
  'a directory with the marker %s is deleted after two silent heartbeats, whatever its age',
  async (marker) => {
    if (marker !== undefined) writeFileSync(join(theirs, MARKER_FILE), marker);
    utimesSync(marker === undefined ? theirs : join(theirs, MARKER_FILE), 0, 0);
    expect([await staysAfter(0), await staysAfter(59_000), await staysAfter(1_000)]).toEqual([true, true, false]);
  },
);

test('each heartbeat starts the wait again, even from a clock that goes backwards', async () => {
  writeFileSync(join(theirs, MARKER_FILE), ELSEWHERE);
  for (const seconds of [300, 200, 100]) {
    utimesSync(join(theirs, MARKER_FILE), seconds, seconds);
    expect(await staysAfter(3_600_000)).toBe(true);
  }
  expect(readdirSync(theirs)).toHaveLength(2);
  expect(await staysAfter(60_000)).toBe(false);
});

test("another machine's sighting does not count", async () => {
  await staysAfter(0);
  const [own = ''] = readdirSync(theirs);
  renameSync(join(theirs, own), join(theirs, own.replace(/_\w{16}_/, '_0000000000000000_')));
  expect(await staysAfter(60_000)).toBe(true);
});

test('a process that can be checked needs no heartbeat', async () => {
  writeFileSync(join(theirs, MARKER_FILE), JSON.stringify(HERE));
  expect([await staysAfter(0), await staysAfter(3_600_000)]).toEqual([true, true]);
  writeFileSync(join(theirs, MARKER_FILE), JSON.stringify({ ...HERE, pid: 2 ** 30 }));
  expect(await staysAfter(0)).toBe(false);
});

test('an unreadable marker is no sign of a dead job', async () => {
  mkdirSync(join(theirs, MARKER_FILE));
  expect([await staysAfter(0), await staysAfter(60_000)]).toEqual([true, true]);
});

test('a process that keeps running deletes the directory without another job', async () => {
  vi.useRealTimers();
  vi.useFakeTimers({ toFake: ['hrtime', 'setTimeout'] });
  await removeAbandoned(root);
  vi.advanceTimersByTime(61_000);
  await vi.waitFor(() => expect(existsSync(theirs)).toBe(false), 60_000);
});

test('other files, directories and links are never touched', async () => {
  const link = NAME.replace(/0$/, '1');
  mkdirSync(join(root, 'compact-mine'));
  symlinkSync(join(root, 'compact-mine'), join(root, link));
  writeFileSync(join(root, 'precious'), 'data');
  await staysAfter(0);
  await staysAfter(60_000);
  expect(readdirSync(root, { recursive: true, encoding: 'utf8' }).toSorted()).toEqual([
    link,
    'compact-mine',
    'precious',
  ]);
});
