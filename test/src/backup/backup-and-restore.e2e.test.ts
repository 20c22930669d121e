import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { missingServers, runEtcdutl, skipFor, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  beforeSuite,
  Keys,
  runCli,
  startBackedUpEtcd,
  type CliResult,
  type Repository,
  type StoredKey,
} from '../fixture/index.ts';

const WRITES = 40;

describe('a cluster backed up by the daemon', skipFor(missingServers()), () => {
  let scratch: TempDir;
  let repository: Repository;
  let dump: StoredKey[];
  let second: CliResult;
  let status: CliResult;
  let ended: CliResult;

  beforeSuite(async (owned) => {
    const cluster = owned.use(await startBackedUpEtcd());
    const { etcd, keys, daemon, store } = cluster;
    ({ scratch, repository } = cluster);
    for (let index = 0; index < WRITES; index++) {
      await keys.put(`key-${index % 7}`, `value-${index}`);
      if (index === WRITES / 2) await store();
    }
    await keys.put('the-last', 'of-all');
    dump = await keys.list();

    second = await repository.run(['snapshot', '--endpoints', etcd.endpoint]);
    status = await repository.run(['status', '-o', 'json']);
    ended = await daemon.stop();
    await etcd.kill();
  });

  async function restoreTo(name: string, ...args: string[]): Promise<CliResult> {
    return await repository.run(['restore', '--data-dir', scratch.file(name), ...args]);
  }

  test('SIGTERM ends the daemon with exit code 0', () => {
    expect(ended.exitCode, ended.stderr).toBe(0);
  });

  test('a second daemon on the same state directory is refused', () => {
    expect(second.exitCode, second.stderr).toBe(12);
    expect(second.stderr).toContain('STATE_DIR_LOCKED');
    // Another state directory alone would lead two clusters into one repository.
    expect(second.stderr).toContain('--cluster-name');
  });

  test('the running daemon reports its status', () => {
    expect(status.exitCode, status.stderr).toBe(0);
    expect(JSON.parse(status.stdout)).toMatchObject({ clusters: [{ cluster: 'prod' }] });
  });

  test('SIGTERM flushes the last delta: the restored cluster contains the very last write, byte for byte', async () => {
    await using restored = await repository.boot();
    expect(await new Keys(restored).list()).toEqual(dump);
  });

  test('every stored full and every restored database pass the check of the official tool', async () => {
    const folder = scratch.file('backups', 'prod', 't00000001', 'full');
    const fulls = readdirSync(folder).filter((name) => name.endsWith('.db'));
    expect(fulls.length).toBeGreaterThan(0);
    for (const full of fulls) {
      await expect(runEtcdutl({}, 'snapshot', 'status', join(folder, full))).resolves.not.toBe('');
    }
    await restoreTo('checked');
    const database = join(scratch.file('checked'), 'member', 'snap', 'db');
    await expect(runEtcdutl({}, 'snapshot', 'status', database)).resolves.not.toBe('');
  });

  test('an earlier revision is restored exactly', async () => {
    await using restored = await repository.boot(['--revision', '9']);
    // Revision 2 was the first write, so 9 is the eighth: the first overwrite of key-0.
    expect(await new Keys(restored).values()).toMatchObject({ 'key-0': 'value-7', 'key-1': 'value-1' });
  });

  test('a plan transfers no data', async () => {
    const { exitCode, stdout } = await restoreTo('planned', '--plan', '-o', 'json');
    expect(exitCode).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ cluster: 'prod', timeline: 1, cutFull: false });
    expect(readdirSync(scratch.path)).not.toContain('planned');
  });

  test.each([
    {
      what: 'a revision beyond the head',
      args: ['--revision', '100000'],
      exitCode: 5,
      says: 'Revision 100000 cannot be restored',
    },
    {
      what: 'a time before the first backup',
      args: ['--time', '2020-01-01T00:00:00Z'],
      exitCode: 5,
      says: 'TIME_NOT_RESTORABLE',
    },
    { what: 'a revision that is no number', args: ['--revision', 'nine'], exitCode: 2, says: 'whole number' },
    { what: 'an ambiguous zone', args: ['--time', '2026-11-20 06:00 CST'], exitCode: 2, says: 'CST is ambiguous' },
    { what: 'an unknown flag', args: ['--revison', '9'], exitCode: 2, says: '--revision' },
    { what: 'an unknown full', args: ['--snapshot', 'nothing.db'], exitCode: 9, says: 'nothing.db' },
  ])('$what is refused with exit code $exitCode and leaves nothing behind', async ({ args, exitCode, says }) => {
    const before = readdirSync(scratch.path).toSorted();
    const result = await restoreTo('refused', ...args);
    expect(result.exitCode, result.stderr).toBe(exitCode);
    expect(result.stderr).toContain(says);
    expect(readdirSync(scratch.path).toSorted()).toEqual(before);
  });

  test('a directory with data is never changed', async () => {
    await using occupied = tempDir();
    writeFileSync(occupied.file('precious'), 'data');
    const result = await repository.run(['restore', '--data-dir', occupied.path]);
    expect(result.exitCode).toBe(7);
    expect(readFileSync(occupied.file('precious'), 'utf8')).toBe('data');
  });

  test('an empty repository has its own exit code', async () => {
    const result = await runCli(['list', '--bucket', scratch.file('backups'), '--cluster-name', 'nobody']);
    expect(result.exitCode).toBe(6);
    expect(result.stderr).toContain('NO_BACKUP');
  });

  test('one flipped byte in a delta is reported, and nothing is restored from it', async () => {
    const folder = scratch.file('backups', 'prod', 't00000001', 'delta');
    const name = readdirSync(folder).toSorted().at(-1)!;
    const sound = readFileSync(join(folder, name));
    const damaged = Buffer.from(sound);
    damaged[Math.floor(damaged.length / 2)]! ^= 1;
    writeFileSync(join(folder, name), damaged);
    try {
      const result = await restoreTo('damaged');
      expect(result.exitCode, result.stderr).toBe(4);
      expect(result.stderr).toContain(name);
      expect(readdirSync(scratch.path)).not.toContain('damaged');
    } finally {
      writeFileSync(join(folder, name), sound);
    }
  });
});
