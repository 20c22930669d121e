import { chownSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { holdLock } from '@etcd-ops/core';
import { findBinary, missingBinary, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { typeCommand } from '../command-line/testing/type-command.ts';
import { importCommand } from '../layouts/import-command.ts';
import { restoreCommand } from './restore-command.ts';

const TWO = ['--name', 'a', '--initial-cluster', 'a=http://a.invalid:2380,b=http://b.invalid:2380'];

describe('restore --replace', skipFor(findBinary('etcd') === undefined ? missingBinary('etcd') : undefined), () => {
  const scratch = tempDir();
  const store = ['--bucket', scratch.file('backups'), '--cluster-name', 'shop', '-o', 'json'];
  const replace = async (dataDir: string, ...flags: string[]) =>
    JSON.parse(await typeCommand(restoreCommand, ...store, '--replace', '--data-dir', dataDir, ...flags)) as {
      movedTo: string[];
      bumped: { revision: number };
      members: { name: string }[];
      warnings: string[];
    };
  const databaseOf = (dataDir: string): string => join(dataDir, 'member/snap/db');
  let etcd: Awaited<ReturnType<typeof startEtcd>>;
  let directories = 0;

  async function stoppedMember(...flags: string[]): Promise<string> {
    const dataDir = scratch.file(`volume-${++directories}/data`);
    await typeCommand(restoreCommand, ...store, '--data-dir', dataDir, ...flags);
    return dataDir;
  }

  beforeAll(async () => {
    etcd = await startEtcd({ name: 'shop', token: 'unknown-to-the-restore' });
    await etcd.etcdctl('put', 'route', 'good');
    await etcd.etcdctl('snapshot', 'save', scratch.file('full.db'));
    await typeCommand(importCommand, '--from-files', scratch.file('full.db'), ...store);
  });
  afterAll(async () => {
    await etcd[Symbol.asyncDispose]();
    await scratch.remove();
  });

  test('takes a stopped etcd back with its ids and its owner, and ends the watches of its clients', async () => {
    const { dataDir } = etcd;
    const ids = async () => (await etcd.etcdctl('member', 'list', '-w', 'fields')).match(/"(?:\w*ID|Name|PeerURL)".*/g);
    const before = await ids();
    await etcd.etcdctl('put', 'route', 'bad');
    await expect(replace(dataDir)).rejects.toMatchObject({ code: 'DATA_DIR_IN_USE' });
    expect((await replace(dataDir, '--plan')).warnings.join()).toContain('An etcd is running');
    expect(readdirSync(dataDir)).toEqual(['member']);
    await etcd.stop();
    const uid = process.geteuid!() || 1001;
    chownSync(join(dataDir, 'member'), uid, -1);
    const old = readFileSync(databaseOf(dataDir));

    await expect(replace(dataDir)).rejects.toMatchObject({ code: 'NEWEST_NOT_RESTORABLE' });
    expect(readdirSync(dataDir)).toEqual(['member']);
    await replace(dataDir, '--revision', '2', '--plan');
    const { movedTo, warnings } = await replace(dataDir, '--allow-older');
    expect(warnings.join()).toContain('The old data reaches revision 3');
    expect(readFileSync(databaseOf(movedTo[0]!)).equals(old)).toBe(true);
    expect(statSync(databaseOf(dataDir)).uid).toBe(uid);
    await etcd.restart();
    expect(await etcd.etcdctl('get', 'route')).toBe('route\ngood\n');
    expect(await ids()).toEqual(before);
    await expect(etcd.etcdctl('watch', 'route', '--rev', '4')).rejects.toThrow('compacted');
    await etcd.etcdctl('put', 'route', 'later');
    await etcd.kill();
    await expect(replace(dataDir)).rejects.toThrow('is newer than the backups');
  });

  test('raises the revision above a bump that the backups have not seen', async () => {
    const dataDir = await stoppedMember('--bump-revision', String(1e15), '--mark-compacted');
    await expect(replace(dataDir, '--bump-revision', '9')).rejects.toThrow('clients have already seen');
    expect((await replace(dataDir)).bumped.revision).toBeGreaterThan(1e15 + 2);
  });

  test('never takes one member of several back, also where a killed restore has moved it aside', async () => {
    const dataDir = await stoppedMember(...TWO);
    await expect(replace(dataDir)).rejects.toMatchObject({ code: 'MEMBER_ALONE' });
    for (const name of ['restore-0123abcd', 'before-restore-0123abcd']) mkdirSync(join(dataDir, name));
    renameSync(join(dataDir, 'member'), join(dataDir, 'before-restore-0123abcd/member'));
    await expect(replace(dataDir)).rejects.toThrow('a cluster with several members (a, b)');
  });

  test.for(['', 'damaged'.repeat(5_000)])('does not guess the members of damaged data (%#)', async (bytes) => {
    const dataDir = await stoppedMember(...TWO);
    writeFileSync(databaseOf(dataDir), bytes);
    await expect(replace(dataDir)).rejects.toThrow('whether this etcd has other members');
    rmSync(join(dataDir, 'member'), { recursive: true });
    await expect(replace(dataDir, ...TWO)).rejects.toMatchObject({ code: 'MEMBER_ALONE' });
    expect(await replace(dataDir, '--name', 'a')).toMatchObject({ members: [{ name: 'a' }], movedTo: [] });
  });

  test('refuses a wrong folder, a log that would stay, and a second restore at once', async () => {
    const log = ['--wal-dir', scratch.file('wal')];
    const dataDir = await stoppedMember(...log);
    await expect(replace(join(dataDir, '..'))).rejects.toMatchObject({ code: 'DATA_DIR_FOREIGN' });
    await expect(replace(`${dataDir}-typo`)).rejects.toMatchObject({ code: 'DATA_DIR_FOREIGN' });
    await expect(replace(dataDir)).rejects.toThrow('write-ahead log');
    {
      await using _ = await holdLock(dataDir);
      await expect(replace(dataDir, ...log)).rejects.toThrow('Another restore');
    }
    expect((await replace(dataDir, ...log)).movedTo).toHaveLength(2);
  });
});
