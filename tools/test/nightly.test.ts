import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const ROOT = join(import.meta.dirname, '..', '..');
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');
const capture = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, word]) => word!);
const listParts = (): string => execFileSync(join(ROOT, 'bin', 'nightly'), ['--list'], { encoding: 'utf8' });

test('bin/nightly has each drill of bin/chaos', () => {
  const drills = capture(read('bin/chaos'), /^if \[ "\$\{1:-\}" = (\w+) \]/gm);
  expect(drills).toContain('hosts');
  expect(capture(listParts(), /bin\/chaos (\w+)/g)).toEqual(expect.arrayContaining(drills));
});

test('the nightly workflow runs each part of bin/nightly', () => {
  const workflow = read('.github/workflows/nightly.yml');
  expect(capture(workflow, /- bin\/nightly (\w+)/g)).toEqual(capture(listParts(), /^(\w+)/gm));
});
