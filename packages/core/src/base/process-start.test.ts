import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { processStart } from './process-start.ts';

test('a process that has ended has no start time, even as a zombie', async () => {
  // The shell is replaced by `sleep`, which never collects the exit status of its child.
  const parent = spawn('/bin/sh', ['-c', 'sleep 600 & echo $!; exec sleep 600'], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  try {
    const [line] = (await once(parent.stdout, 'data')) as [Buffer];
    const child = Number(line.toString());
    // The shell itself would collect it.
    await vi.waitFor(() => expect(readFileSync(`/proc/${parent.pid}/comm`, 'latin1')).toBe('sleep\n'), 60_000);
    process.kill(child, 'SIGKILL');
    await vi.waitFor(() => expect(readFileSync(`/proc/${child}/stat`, 'latin1')).toMatch(/\) Z /), 60_000);
    expect(processStart(child)).toBeUndefined();
    expect(processStart(parent.pid!)).toMatch(/^\d+$/);
  } finally {
    parent.kill('SIGKILL');
  }
});
