import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { execChild, spawnChild, spawnChildSync } from './hang-up.ts';

/** The child sends SIGHUP to itself, and exits with the code in its environment if it survives. */
const HANG_UP = ['-c', 'kill -HUP $$; exit "$CODE"'];
const OPTIONS = { env: { PATH: '/usr/bin:/bin', CODE: '7' } };

function ignoreHangUp(): void {
  const listener = (): void => undefined;
  process.on('SIGHUP', listener);
  onTestFinished(() => void process.off('SIGHUP', listener));
}

test('a child ignores SIGHUP only if this process does', async () => {
  expect(spawnChildSync('sh', HANG_UP, OPTIONS).signal).toBe('SIGHUP');
  ignoreHangUp();
  expect(spawnChildSync('sh', HANG_UP, OPTIONS).status).toBe(7);
  expect(await once(spawnChild('sh', HANG_UP, OPTIONS), 'exit')).toEqual([7, null]);
  expect(await new Promise((resolve) => void execChild('sh', HANG_UP, OPTIONS, resolve))).toMatchObject({ code: 7 });
});

test("a program that is not in the child's PATH fails with ENOENT, and not with the exit code of a shell", () => {
  ignoreHangUp();
  expect(spawnChildSync('sh', { env: { PATH: '/nonexistent' } }).error).toMatchObject({ code: 'ENOENT' });
});
