import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { skipFor, missingServers, startEtcd, tempDir, type TempDir, type TestEtcd } from '@etcd-ops/test-kit';
import { beforeEach, describe, expect, test } from 'vitest';
import { beforeSuite, expectFailure, runCli, type CliResult } from '../fixture/index.ts';
import { recordedSnapshots, storeChain } from '../restore/recorded-repository.ts';

/** Mounts a folder read-only onto itself in a separate mount namespace, and then executes the command. */
const READ_ONLY = ['-Urm', 'sh', '-c', 'mount --bind "$0" "$0" && mount -o remount,bind,ro "$0" && exec "$@"'];

const reason = missingServers() ?? whyNoReadOnlyMount();

function whyNoReadOnlyMount(): string | undefined {
  using scratch = disposable(tempDir());
  const probe = spawnSync('unshare', [...READ_ONLY, scratch.path, 'touch', join(scratch.path, 'x')], {
    encoding: 'utf8',
  });
  return /read-only/i.test(probe.stderr ?? '') ? undefined : 'no read-only mount can be made here (unshare, mount)';
}

function disposable(scratch: TempDir): TempDir & Disposable {
  return Object.assign(scratch, { [Symbol.dispose]: () => void scratch.remove() });
}

describe('a read-only mount', skipFor(reason), () => {
  let scratch: TempDir;
  let etcd: TestEtcd;
  let repository: string[];

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    await storeChain(scratch.file('bak'), await recordedSnapshots(), { revisionsEach: 200 });
    repository = ['--bucket', scratch.file('bak'), '--cluster-name', 'prod'];
    etcd = owned.use(await startEtcd());
  });

  beforeEach(() => mkdirSync(scratch.file('work'), { recursive: true }));

  const on = (readOnly: string, args: readonly string[]): Promise<CliResult> =>
    runCli(args, { through: ['unshare', ...READ_ONLY, readOnly] });
  const bucket = (): string => scratch.file('bak');
  const stored = (): string[] => readdirSync(bucket(), { recursive: true }).map(String).toSorted();

  test('as the target of a restore is reported as such, and no files are left', async () => {
    const result = await on(scratch.file('work'), [
      'restore',
      ...repository,
      '--data-dir',
      scratch.file('work', 'etcd'),
    ]);
    expectFailure(result, { code: 'DISK_FAILED', exitCode: 12, says: /work\/etcd/ });
    expect(result.stderr).toMatch(/why: .*EROFS|why: .*read-only/);
    expect(readdirSync(scratch.file('work'))).toEqual([]);
  });

  test('with the backups can be listed and restored from', async () => {
    const before = stored();
    expect((await on(bucket(), ['list', ...repository])).exitCode).toBe(0);
    const { exitCode, stderr } = await on(bucket(), ['restore', ...repository, '--data-dir', scratch.file('from-ro')]);
    expect(exitCode, stderr).toBe(0);
    expect(readdirSync(scratch.file('from-ro'))).toEqual(['member']);
    expect(stored()).toEqual(before);
  });

  test('as the home directory makes a backup name --state-dir, with which it works', async () => {
    const home = scratch.file('work');
    const backup = ['backup', '--bucket', scratch.file('new'), '--cluster-name', 'a', '--endpoints', etcd.endpoint];
    const options = { through: ['unshare', ...READ_ONLY, home], env: { HOME: home, XDG_STATE_HOME: '' } };
    expectFailure(await runCli(backup, options), { code: 'DISK_FAILED', exitCode: 12, remedy: /--state-dir/ });
    const moved = await runCli([...backup, '--state-dir', scratch.file('state')], options);
    expect(moved.exitCode, moved.stderr).toBe(0);
  });

  test('accepts no backup', async () => {
    const before = stored();
    const once = await on(bucket(), [
      'snapshot',
      '--once',
      ...repository,
      '--endpoints',
      etcd.endpoint,
      '--log-level',
      'error',
    ]);
    expectFailure(once, { code: 'STORE_FAILED', exitCode: 9, says: /EROFS/ });
    const compact = await on(bucket(), ['compact', ...repository]);
    expectFailure(compact, { code: 'STORE_FAILED', exitCode: 9, says: /EROFS/ });
    expect(stored()).toEqual(before);
  });
});
