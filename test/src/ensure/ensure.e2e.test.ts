import { spawnSync } from 'node:child_process';
import {
  closeSync,
  cpSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import {
  etcdReleases,
  etcdVersions,
  initialClusterOf,
  missingBinary,
  missingServers,
  planMembers,
  startEtcd,
  tempDir,
  type EtcdMemberPlan,
  type TempDir,
} from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Keys, runCli, type CliResult } from '../fixture/index.ts';

const TOKEN = 'ensured';

describe.for(etcdReleases('3.4', '3.5'))('ensure before etcd %s', (release) => {
  const version = etcdVersions().findLast((found) => found.startsWith(`${release}.`));
  const reason = version === undefined ? missingBinary('etcd', release) : missingServers();
  let scratch: TempDir;
  let plan: EtcdMemberPlan;
  let flags: string[];
  let copies = 0;
  let whileRunning: CliResult;

  /** Data left by SIGKILL of an etcd with 25 writes, 19 of which were backed up. */
  beforeAll(async () => {
    if (reason !== undefined) return;
    scratch = tempDir();
    [plan] = (await planMembers(1, scratch.file('source'))) as [EtcdMemberPlan];
    const members = ['--name', 'm1', '--initial-cluster', initialClusterOf([plan]), '--initial-cluster-token', TOKEN];
    flags = ['--bucket', scratch.file('backups'), '--cluster-name', 'prod', ...members];
    await using etcd = await startEtcd({ version: version!, members: [plan], token: TOKEN });
    for (let index = 0; index < 7; index++) await new Keys(etcd).put(`key-${index}`, `first-${index}`);
    await etcd.stop();
    copyData(plan.dataDir, scratch.file('old'));
    await etcd.restart();
    for (let index = 0; index < 12; index++) await new Keys(etcd).put(`key-${index}`, `second-${index}`);
    const once = ['snapshot', '--once', '--endpoints', etcd.endpoint, ...flags.slice(0, 4), '--log-level', 'warn'];
    const saved = await runCli(once);
    if (saved.exitCode !== 0) throw new Error(saved.stderr);
    for (let index = 0; index < 6; index++) await new Keys(etcd).put(`later-${index}`, 'x');
    whileRunning = await ensure(plan.dataDir);
    await etcd.kill();
  });

  afterAll(async () => {
    await scratch?.remove();
  });

  function copyData(from: string, to: string): string {
    cpSync(from, to, { recursive: true });
    return to;
  }

  function freshCopy(): string {
    return copyData(plan.dataDir, scratch.file(`copy-${copies++}`));
  }

  async function ensure(dataDir: string, ...more: string[]): Promise<CliResult> {
    return await runCli(['ensure', '--data-dir', dataDir, ...flags, '-o', 'json', ...more]);
  }

  async function bootsWith(dataDir: string, expected: Record<string, string | undefined>): Promise<void> {
    await using etcd = await startEtcd({ version: version!, members: [{ ...plan, dataDir }], token: TOKEN });
    for (const [key, value] of Object.entries(expected)) {
      expect((await etcd.etcdctl('get', key, '--print-value-only')).trim()).toBe(value ?? '');
    }
    expect(etcd.log()).not.toMatch(/"level":"(error|panic|fatal)"/);
  }

  const wal = (dataDir: string): string => join(dataDir, 'member', 'wal', '0000000000000000-0000000000000000.wal');
  const database = (dataDir: string): string => join(dataDir, 'member', 'snap', 'db');
  const backedUp = { 'key-11': 'second-11', 'key-5': 'second-5', 'later-5': undefined };
  const allWrites = { ...backedUp, 'later-5': 'x' };

  test('a running etcd is detected, and nothing is changed', (context) => {
    if (reason !== undefined) return context.skip(reason);
    expect(whileRunning.exitCode, whileRunning.stderr).toBe(7);
    expect(whileRunning.stderr).toContain('DATA_DIR_IN_USE');
  });

  test('data left by SIGKILL is intact, stays unchanged, and boots with every write', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const dataDir = freshCopy();
    const before = readFileSync(database(dataDir));
    const result = await ensure(dataDir);
    expect(result.exitCode, result.stderr).toBe(0);
    expect(JSON.parse(result.stdout)).toMatchObject({ action: 'left', found: { kind: 'healthy' }, movedTo: [] });
    expect(readFileSync(database(dataDir)).equals(before)).toBe(true);
    await bootsWith(dataDir, { 'key-11': 'second-11', 'later-5': 'x' });
  });

  test('a log whose last record is incomplete is left for etcd to repair', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const dataDir = freshCopy();
    const last = listWalOffsets(wal(dataDir)).at(-1)!;
    truncateSync(wal(dataDir), last + 12);
    const result = await ensure(dataDir);
    expect(result.exitCode, result.stderr).toBe(0);
    const report = JSON.parse(result.stdout) as { action: string; warnings: string[] };
    expect(report.action).toBe('left');
    expect(report.warnings.join()).toContain('only partly written');
    await bootsWith(dataDir, { 'key-11': 'second-11' });
  });

  test('a log damaged in the middle: confirmed, moved aside, restored, boots', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const dataDir = freshCopy();
    const offsets = listWalOffsets(wal(dataDir));
    overwrite(wal(dataDir), offsets[Math.floor(offsets.length / 2)]! + 20, Buffer.from([0xff, 0x5a]));
    const check = await ensure(dataDir, '--check');
    expect(check.exitCode, check.stderr).toBe(4);
    const unasked = await ensure(dataDir);
    expect(unasked.exitCode, unasked.stderr).toBe(2);
    expect(unasked.stderr).toContain('--yes');
    expect(readdirSync(scratch.path).filter((name) => name.includes('.broken-'))).toEqual([]);

    const result = await ensure(dataDir, '--yes');
    expect(result.exitCode, result.stderr).toBe(0);
    const report = JSON.parse(result.stdout) as { action: string; reason: string; movedTo: string[] };
    expect(report).toMatchObject({ action: 'restored', salvaged: { isUsed: true, revision: 26, backupsRevision: 20 } });
    expect(report.reason).toContain('CRC');
    expect(report.movedTo[0]).toMatch(/\.broken-\d{8}T\d{6}Z$/);
    expect(readdirSync(report.movedTo[0]!)).toContain('member');
    await bootsWith(dataDir, allWrites);
  });

  // Tests that do not depend on the release run with one of them.
  if (release !== '3.5') return;

  test.for(['missing', 'empty'])(
    'a %s directory is restored from the newest backup and boots',
    async (kind, context) => {
      if (reason !== undefined) return context.skip(reason);
      const dataDir = scratch.file(`${kind}-dir`);
      if (kind === 'empty') mkdirSync(dataDir);
      const result = await ensure(dataDir);
      expect(result.exitCode, result.stderr).toBe(0);
      expect(JSON.parse(result.stdout)).toMatchObject({ action: 'restored', restored: { deltas: 0 } });
      if (kind === 'missing') await bootsWith(dataDir, backedUp);
      const again = await ensure(dataDir);
      expect(JSON.parse(again.stdout)).toMatchObject({ action: 'left' });
    },
  );

  test('a database with a page of zeros is moved aside and restored', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const dataDir = freshCopy();
    // Pages 0 and 1 are the meta pages: either one may be lost.
    overwrite(database(dataDir), 2 * 4096, Buffer.alloc(readFileSync(database(dataDir)).length - 2 * 4096));
    const result = await ensure(dataDir, '--yes');
    expect(result.exitCode, result.stderr).toBe(0);
    expect(JSON.parse(result.stdout)).toMatchObject({ action: 'restored', found: { kind: 'broken' } });
  });

  test('a directory that proves less than the backups gives way to them, and both revisions are named', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const dataDir = copyData(scratch.file('old'), scratch.file('old-and-broken'));
    truncateSync(database(dataDir), 0);
    const result = await ensure(dataDir, '--yes');
    expect(JSON.parse(result.stdout)).toMatchObject({
      restored: { revision: 20 },
      salvaged: { isUsed: false, revision: 8, backupsRevision: 20, source: 'log' },
    });
  });

  test('a log that ends before the database is broken: etcd would silently lose writes', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const dataDir = freshCopy();
    const offsets = listWalOffsets(wal(dataDir));
    truncateSync(wal(dataDir), offsets[Math.floor(offsets.length / 2)]);
    const result = await ensure(dataDir, '--check');
    expect(result.exitCode, result.stderr).toBe(4);
    expect(result.stderr).toContain('the log ends at');
  });

  test('watchers of the lost etcd notice the restore, and the next start leaves the restored data unchanged', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const dataDir = scratch.file('raised');
    const result = await ensure(dataDir);
    expect(result.exitCode, result.stderr).toBe(0);
    const { restored } = JSON.parse(result.stdout) as { restored: { revision: number; bumped: { revision: number } } };
    {
      await using etcd = await startEtcd({ version: version!, members: [{ ...plan, dataDir }], token: TOKEN });
      expect((await etcd.etcdctl('get', 'key-5', '--print-value-only')).trim()).toBe('second-5');
      // Six writes came after the backup, and watchers may have seen them.
      for (const seen of [restored.revision, restored.revision + 6, restored.bumped.revision - 1]) {
        await expect(etcd.etcdctl('get', 'key-5', `--rev=${seen}`)).rejects.toThrow(/has been compacted/);
      }
    }
    const again = await ensure(dataDir, '--safe-bump');
    expect(JSON.parse(again.stdout)).toMatchObject({ action: 'left', found: { kind: 'healthy' } });
  });

  test('a mounted volume stays in place: damaged data is moved aside within it', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const dataDir = freshCopy();
    if (spawnSync('mount', ['--bind', dataDir, dataDir]).status !== 0) context.skip('this user may not mount');
    try {
      truncateSync(database(dataDir), 4096);
      const result = await ensure(dataDir, '--yes');
      expect(result.exitCode, result.stderr).toBe(0);
      const report = JSON.parse(result.stdout) as { action: string; movedTo: string[] };
      expect(report).toMatchObject({ action: 'restored' });
      expect(report.movedTo[0]).toContain(join(dataDir, 'member.broken-'));
      expect(readdirSync(dataDir).toSorted()).toEqual(['member', basename(report.movedTo[0]!)]);
      await bootsWith(dataDir, allWrites);
    } finally {
      spawnSync('umount', [dataDir]);
    }
  });

  test('a single member behind its own backup is an old disk: restored', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const dataDir = copyData(scratch.file('old'), scratch.file('old-copy'));
    const result = await ensure(dataDir, '--yes');
    expect(result.exitCode, result.stderr).toBe(0);
    expect(JSON.parse(result.stdout)).toMatchObject({
      action: 'restored',
      reason: expect.stringContaining('newest backup'),
    });
  });

  test('a single member that diverged after a restore is not an old disk, however long its log has grown', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const dataDir = scratch.file('own-way');
    const restored = await runCli(['restore', '--data-dir', dataDir, ...flags, '--revision', '3', '--no-bump']);
    expect(restored.exitCode, restored.stderr).toBe(0);
    {
      await using etcd = await startEtcd({ version: version!, members: [{ ...plan, dataDir }], token: TOKEN });
      await etcd.etcdctl('put', 'key-0', 'another');
      // Adds log entries without a revision.
      for (let index = 0; index < 5; index++) await etcd.etcdctl('lease', 'grant', '1000');
      await etcd.stop();
    }
    const result = await ensure(dataDir, '--yes');
    expect(result.exitCode, result.stderr).toBe(0);
    expect(JSON.parse(result.stdout)).toMatchObject({
      action: 'left',
      warnings: [expect.stringContaining('has diverged since')],
    });
  });

  test('data of another cluster, and a directory without etcd data, are refused and not changed', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const [other] = (await planMembers(1, scratch.file('other'))) as [EtcdMemberPlan];
    await (await startEtcd({ version: version!, members: [other], token: 'somebody-else' })).stop();
    const foreign = await ensure(other.dataDir, '--yes');
    expect(foreign.exitCode, foreign.stderr).toBe(7);
    expect(foreign.stderr).toContain('DATA_DIR_FOREIGN');
    expect(readdirSync(other.dataDir)).toEqual(['member']);

    mkdirSync(scratch.file('photos'));
    writeFileSync(scratch.file('photos', 'cat.jpg'), 'meow');
    const photos = await ensure(scratch.file('photos'), '--yes');
    expect(photos.exitCode, photos.stderr).toBe(7);
    expect(readdirSync(scratch.file('photos'))).toEqual(['cat.jpg']);
  });

  test('an unavailable store does not block an intact etcd, and a damaged one is not reported as missing', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    // No file system accepts names of this length: each access fails.
    const away = ['--bucket', scratch.file('x'.repeat(300))];
    const sound = await ensure(freshCopy(), ...away);
    expect(sound.exitCode, sound.stderr).toBe(0);
    expect(JSON.parse(sound.stdout)).toMatchObject({
      action: 'left',
      warnings: [expect.stringContaining('could not be read')],
    });
    const missing = await ensure(scratch.file('never-there'), ...away, '--allow-new');
    expect(missing.exitCode, missing.stderr).toBe(9);
  });

  test('one of several members is restored only with all others, and to the same revision; a new one starts empty', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const dataDir = scratch.file('one-of-three');
    // These addresses do not answer. That is also the case after a power failure, when the other members still have their data.
    const members = ['--initial-cluster', `${initialClusterOf([plan])},m2=http://127.0.0.1:1,m3=http://127.0.0.1:2`];
    const alone = await ensure(dataDir, ...members);
    expect(alone.exitCode, alone.stderr).toBe(7);
    expect(alone.stderr).toContain('MEMBER_ALONE');
    expect(alone.stderr).toContain('member add');
    const unsettled = await ensure(dataDir, ...members, '--all-members-lost');
    expect(unsettled.exitCode, unsettled.stderr).toBe(7);
    const [, same] = /--revision (\d+) --timeline 1/.exec(unsettled.stderr) ?? [];
    const joins = await ensure(dataDir, ...members, '--initial-cluster-state', 'existing');
    expect(JSON.parse(joins.stdout)).toMatchObject({ action: 'joins' });
    expect(existsSync(dataDir)).toBe(false);

    const earlier = ['--all-members-lost', '--revision', String(Number(same) - 1)];
    const restored = await ensure(dataDir, ...members, ...earlier);
    expect(restored.exitCode, restored.stderr).toBe(0);
    expect(JSON.parse(restored.stdout)).toMatchObject({
      action: 'restored',
      restored: { revision: Number(same) - 1 },
      warnings: expect.arrayContaining([expect.stringContaining('A newer backup exists')]),
    });
    const sound = JSON.parse((await ensure(freshCopy(), ...earlier)).stdout) as { action: string };
    expect(sound).toMatchObject({ action: 'left', warnings: [] });
  });

  test('without a backup nothing is done, unless a new cluster is intended', async (context) => {
    if (reason !== undefined) return context.skip(reason);
    const nothing = ['--bucket', scratch.file('nowhere')];
    const missing = await ensure(scratch.file('new-one'), ...nothing);
    expect(missing.exitCode, missing.stderr).toBe(6);
    const allowed = await ensure(scratch.file('new-one'), ...nothing, '--allow-new');
    expect(allowed.exitCode, allowed.stderr).toBe(0);
    expect(JSON.parse(allowed.stdout)).toMatchObject({ action: 'new' });
    const dataDir = freshCopy();
    overwrite(wal(dataDir), listWalOffsets(wal(dataDir))[4]! + 20, Buffer.from([0xff, 0x5a]));
    truncateSync(database(dataDir), 0);
    const broken = await ensure(dataDir, ...nothing, '--yes');
    expect(broken.exitCode, broken.stderr).toBe(4);
    expect(broken.stderr).toContain('Nothing was changed');
  });
});

/** Returns the offset of each record in a log segment. */
function listWalOffsets(path: string): number[] {
  const bytes = readFileSync(path);
  const offsets: number[] = [];
  for (let offset = 0; offset + 8 <= bytes.length;) {
    const field = bytes.readBigUInt64LE(offset);
    if (field === 0n) break;
    offsets.push(offset);
    const length = Number(field & 0x00ff_ffff_ffff_ffffn);
    offset += 8 + length + ((8 - (length % 8)) % 8);
  }
  return offsets;
}

function overwrite(path: string, offset: number, bytes: Buffer): void {
  const descriptor = openSync(path, 'r+');
  try {
    writeSync(descriptor, bytes, 0, bytes.length, offset);
  } finally {
    closeSync(descriptor);
  }
}
