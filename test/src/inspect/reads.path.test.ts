import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { missingServers, skipFor, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, knownHistory, runCli, type KnownHistory } from '../fixture/index.ts';

describe('reading the past', skipFor(missingServers()), () => {
  let history: KnownHistory;
  beforeSuite(async () => (history = await knownHistory()));

  test('list names the restorable revisions', async () => {
    const to = history.moments.head.revision;
    expect(await history.repository.json(['list'])).toMatchObject({ restorable: [{ from: 1, to }] });
  });

  test.for(['updated', 'deleted'] as const)('get prints the keys that etcd had at the moment %s', async (name) => {
    const { revision, keys } = history.moments[name];
    const { stdout } = await history.repository.run(['get', '--prefix', '/', '--revision', String(revision)]);
    expect(stdout).toBe(keys.map(({ key, value }) => `${key}\n${value}\n`).join(''));
  });

  test('get reads a data directory without a sound database from its log, and says so', async () => {
    await using scratch = tempDir();
    const dataDir = scratch.file('etcd');
    await using etcd = await history.startEtcd(dataDir);
    await etcd.stop();
    await writeFile(join(dataDir, 'member', 'snap', 'db'), Buffer.alloc(65_536, 'x'));
    const { exitCode, stdout, stderr } = await runCli(['get', '--prefix', '/', '--data-dir', dataDir]);
    expect(exitCode, stderr).toBe(0);
    expect(stdout).toBe(history.moments.head.keys.map(({ key, value }) => `${key}\n${value}\n`).join(''));
    expect(stderr).toContain(dataDir);
  });

  test('history has each change of a key', async () => {
    const { stdout } = await history.repository.run(['history', '/config/colour', '--diff']);
    expect(stdout).toMatch(/\+ ?red\b.*\+ ?green\b.*\+ ?blue\b.*\+ ?black\b/s);
    // Without its milliseconds, a time would select an earlier revision.
    expect(stdout).toMatch(/\d\d:\d\d:\d\d\.\d{3}Z +put/);
  });

  test('diff names what changed between two moments', async () => {
    const { stdout } = await history.repository.run(['diff', String(history.moments.deleted.revision), 'latest']);
    expect(stdout.match(/\/\w+\/\S+/g)).toEqual(['/config/colour', '/config/new']);
  });

  test('a key that never existed has the empty answer, and a hint', async () => {
    expect(await history.repository.run(['get', '/config/color'])).toMatchObject({
      exitCode: 0,
      stdout: '',
      stderr: expect.stringContaining('Did you mean /config/colour?') as string,
    });
  });
});
