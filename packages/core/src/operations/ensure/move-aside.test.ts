import { mkdirSync, promises, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { inspectDataDir } from './inspect-data-dir.ts';
import { moveAside } from './move-aside.ts';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'etcd-ops-aside-'));
});

afterEach(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }));

test('a directory can be renamed twice in one second, and moved back', async () => {
  const path = join(directory, 'data');
  const options = { what: 'member', stamp: '20261120T060000Z' } as const;
  mkdirSync(path);
  writeFileSync(join(path, 'first'), '');
  const first = await moveAside(path, options);
  expect(first.to).toBe(`${path}.broken-20261120T060000Z`);
  mkdirSync(path);
  const second = await moveAside(path, options);
  expect(second.to).toBe(`${path}.broken-20261120T060000Z-1`);
  await first.undo();
  expect(readdirSync(path)).toEqual(['first']);
});

test.for([
  ['member', ['member'], ['lost+found', 'notes']],
  ['wal', ['0.wal', '1.tmp'], ['lost+found', 'wal.broken-20250101T000000Z']],
] as const)('of a mounted volume, only the %s moves aside, and back', async ([what, moved, kept]) => {
  const { rename } = promises;
  const busy = Object.assign(new Error('it is mounted'), { code: 'EBUSY' });
  const spy = vi
    .spyOn(promises, 'rename')
    .mockImplementation((from, to) => (from === directory ? Promise.reject(busy) : rename(from, to)));
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  for (const name of [...moved, ...kept]) mkdirSync(join(directory, name));

  const aside = await moveAside(directory, { what, stamp: '20261120T060000Z' });
  expect(readdirSync(directory)).toEqual([...kept, `${what}.broken-20261120T060000Z`].toSorted());
  expect(readdirSync(aside.to)).toEqual(what === 'wal' ? moved : []);
  await aside.undo();
  expect(readdirSync(directory)).toEqual(expect.arrayContaining([...moved, ...kept]));
});

test('classifies directories without opening a file', async () => {
  const state = async (path: string): Promise<string> => (await inspectDataDir({ dataDir: path })).kind;
  expect(await state(join(directory, 'nothing'))).toBe('missing');
  expect(await state(directory)).toBe('missing');
  for (const name of ['lost+found', 'member.broken-20261120T060000Z']) mkdirSync(join(directory, name));
  expect(await state(directory)).toBe('missing');
  mkdirSync(join(directory, 'member'));
  expect(await state(directory)).toBe('missing');
  mkdirSync(join(directory, 'member', 'snap'));
  expect(await state(directory)).toBe('broken');
  writeFileSync(join(directory, 'member', 'passwords.txt'), '');
  expect(await state(directory)).toBe('foreign');
  writeFileSync(join(directory, 'file'), '');
  expect(await state(join(directory, 'file'))).toBe('foreign');
});
