import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';

const PROGRAM = `
  import { writeSync } from 'node:fs';
  import { exitProcess } from ${JSON.stringify(import.meta.resolve('./exit-process.ts'))};
  process.on('exit', () => writeSync(1, 'earlier listener\\n'));
  exitProcess(7);
`;

test.each([[['--expose-gc']], [[]]])(
  'collects garbage after the other listeners, and keeps the exit code: %j',
  (flags) => {
    const args = [...flags, '--trace-gc', '--input-type=module', '--eval', PROGRAM];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
    expect(status, stderr).toBe(7);
    expect(stdout).toMatch(/earlier listener\n.*Mark-Compact.*testing/s);
  },
);
