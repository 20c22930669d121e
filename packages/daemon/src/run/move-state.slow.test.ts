import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { FILES, readFiles, stateUser, writeFiles } from './testing/former-state.ts';

const KILLED_MOVE = join(import.meta.dirname, 'testing', 'killed-move.ts');

test('a move to another file system loses nothing if it is killed at any step', async () => {
  await using scratch = tempDir();
  const home = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'etcd-ops-home-'));
  using _ = { [Symbol.dispose]: () => rmSync(home, { recursive: true }) };
  for (let step = 0; ; step++) {
    const bucket = scratch.file(`store-${step}`);
    const user = stateUser({ provider: 'Local', bucket }, { XDG_STATE_HOME: home, ETCD_OPS_SYSTEM_ROOT: scratch.path });
    writeFiles(user.former, { ...FILES, 'nats/jetstream/0.blk': 'uploaded later' });
    const { signal, status, stderr } = spawnSync(
      process.execPath,
      [KILLED_MOVE, user.former, user.target, String(step)],
      { env: { NODE_COMPILE_CACHE: scratch.file('cache') } },
    );
    expect(readFiles(user.find()), `step ${step}`).toMatchObject(FILES);
    // The previous version may run again before the next attempt, and change the directory that is still valid.
    rmSync(join(user.find(), 'nats/jetstream/0.blk'));

    expect(await user.claim()).toBe(user.target);
    expect(readFiles(user.target), `step ${step}`).toEqual(FILES);
    expect(readFiles(bucket)).toEqual({});
    if (signal === 'SIGKILL') continue;
    expect([status, String(stderr), readdirSync(bucket), step > 10]).toEqual([0, '', [], true]);
    return;
  }
});
