import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { makeScratch } from './scratch-directory.ts';

const MARKER = 'etcd-ops-compact.json';
const MODULE = join(import.meta.dirname, 'scratch-directory.ts');
let root: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcd-ops-scratch-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true, maxRetries: 5 }));

/** Starts a process that creates a scratch directory and waits. */
async function other(): Promise<{ kill(): Promise<void> }> {
  const code = `import { makeScratch } from ${JSON.stringify(MODULE)}; await makeScratch(${JSON.stringify(root)}); console.log('made'); setInterval(() => {}, 1e6);`;
  const child = spawn(process.execPath, ['--input-type=module', '--eval', code], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(child.stdout, 'data');
  return {
    async kill() {
      child.kill('SIGKILL');
      await once(child, 'close');
    },
  };
}

test('the directory exists within the scope and is removed afterwards', async () => {
  {
    await using scratch = await makeScratch(join(root, 'deep', 'er'));
    writeFileSync(join(scratch.path, 'work'), 'x');
    expect(existsSync(scratch.path)).toBe(true);
  }
  expect(readdirSync(join(root, 'deep', 'er'))).toEqual([]);
});

test('the directory of a live process is kept, that of a killed one is removed', async () => {
  const live = await other();
  try {
    {
      await using _scratch = await makeScratch(root);
      expect(readdirSync(root)).toHaveLength(2);
    }
    expect(readdirSync(root)).toHaveLength(1);
  } finally {
    await live.kill();
  }
  expect(readdirSync(root)).toHaveLength(1);
  await using scratch = await makeScratch(root);
  expect(readdirSync(root).map((name) => join(root, name))).toEqual([scratch.path]);
});

test('a directory of another host is kept, although its marker looks hours old', async () => {
  const theirs = join(root, 'compact-00000000-0000-4000-8000-000000000000');
  mkdirSync(theirs);
  writeFileSync(join(theirs, MARKER), JSON.stringify({ pid: 1, start: '1', place: 'elsewhere' }));
  const before = new Date(Date.now() - 2 * 60 * 60_000);
  utimesSync(join(theirs, MARKER), before, before);
  await using _scratch = await makeScratch(root);
  expect(existsSync(theirs)).toBe(true);
});
