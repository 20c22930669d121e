import { spawn } from 'node:child_process';
import { once } from 'node:events';
import fs, { existsSync, readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect, onTestFinished, test, vi } from 'vitest';
import { pidNamespaceId, processStart, processState } from './process-start.ts';

test('a process has the same start until it ends', async () => {
  const child = spawn('sleep', ['600']);
  const starts = [processStart(child.pid!), processStart(child.pid!)];
  child.kill('SIGKILL');
  await once(child, 'exit');
  expect([...starts, processStart(child.pid!)]).toEqual([expect.any(String), starts[0], undefined]);
});

test('a zombie has no start time', async (context) => {
  if (!existsSync('/proc/self')) context.skip('only /proc tells a zombie');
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

test.for(['EMFILE', 'EACCES', 'ENOENT'])('a process whose entry in /proc gives %s is not dead', (code, { skip }) => {
  if (!existsSync('/proc/self')) skip('needs /proc');
  const owner = { pid: process.pid, start: processStart(process.pid), place: pidNamespaceId() };
  expect([processState(owner), processState({ ...owner, start: '1' })]).toEqual(['running', 'dead']);
  const realRead = readFileSync;
  onTestFinished(syncBuiltinESMExports);
  using _read = vi.spyOn(fs, 'readFileSync').mockImplementation((path, options) => {
    if (String(path).endsWith('/stat')) throw Object.assign(new Error(code), { code });
    return realRead(path, options);
  });
  syncBuiltinESMExports();
  expect([processState(owner), processState({ ...owner, pid: 2 ** 30 })]).toEqual(['unknown', 'dead']);
});
