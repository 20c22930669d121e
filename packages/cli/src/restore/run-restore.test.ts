import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { computeMembership, Identities, inspectDataDir, isEtcdOpsError, orError } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { forkedBackups } from '../command-line/testing/forked-backups.ts';
import { typeCommand } from '../command-line/testing/type-command.ts';
import { importCommand } from '../layouts/import-command.ts';
import { restoreCommand } from './restore-command.ts';

const GOLDEN = fileURLToPath(new URL('../../../core/src/formats/bolt/golden/etcd-3.4.23-snapshot.db', import.meta.url));

interface Plan {
  revision: number;
  warnings: string[];
}

test.for(['--plan', '--to-file', '--data-dir'])('restore %s says how current the backups are', async (flag) => {
  await using backups = await forkedBackups();
  const seenAt = '2999-01-02T03:04:05.000Z';
  await backups.repository.addWriter({ host: 'cp1', endpoints: [], timeline: 2, headRevision: 1, seenAt });
  const restore = (name: string, ...more: string[]) => {
    const target = flag === '--plan' ? [] : [backups.scratch.file(name)];
    return typeCommand(restoreCommand, flag, ...target, ...backups.flags.slice(0, -2), ...more);
  };
  const { revision, freshness } = JSON.parse(await restore('json', '-o', 'json')) as Plan & { freshness: unknown };
  expect(freshness).toMatchObject({ backupsEnd: { revision }, etcdLastSeen: { revision: 1, at: seenAt } });
  const lines = (await restore('table')).split('\n');
  expect(lines.filter((line) => line.includes('last seen'))).toEqual([
    expect.stringMatching(
      /^freshness +The backups end at .*; etcd was last seen at 2999-01-02 03:04:05Z, at revision 1$/,
    ),
  ]);
});

const PEERS = 'm1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380';

interface Restored {
  clusterId: string;
  revision: number;
  bumped?: { revision: number };
  otherMembers: { name: string; command: string }[];
}

const restoreJson = async (...words: string[]): Promise<Restored> =>
  JSON.parse(await typeCommand(restoreCommand, ...words, '-o', 'json')) as Restored;

/** Returns the flags of a printed command. It must not need quotes. */
const flagsOf = (command: string): string[] => command.trim().split(' ').slice(2);

test.for([
  ['a file', ''],
  ['a file', '--skip-hash-check --revision 70 --no-bump --keep-history 2'],
  ['a repository', '--for-mirror prod'],
  ['a repository', '--initial-cluster-token old --safe-bump'],
  ['a repository', '--bump-revision 1000 --mark-compacted --leases drop --target 3.5 --only-prefix /'],
])('after a restore from %s with "%s", the command for the other member gives the same cluster', async (row) => {
  await using scratch = tempDir();
  const source = row[0] === 'a file' ? ['--from-file', GOLDEN] : ['--bucket', scratch.path, '--cluster-name', 'prod'];
  if (row[0] === 'a repository') await typeCommand(importCommand, '--from-files', GOLDEN, ...source);
  const member = ['--name', 'm1', '--initial-cluster', PEERS, '--data-dir', scratch.file('m1.etcd')];
  const first = await restoreJson(...source, ...member, ...row[1]!.split(' ').filter(Boolean));
  expect(first.otherMembers).toEqual([
    { name: 'm2', command: expect.stringMatching(/ --revision \d+ .*(--bump-revision \d+|--no-bump) /) as string },
  ]);
  const { clusterId, revision, bumped } = await restoreJson(...flagsOf(first.otherMembers[0]!.command));
  expect([clusterId, revision, bumped]).toEqual([first.clusterId, first.revision, first.bumped]);
  expect(await inspectDataDir({ dataDir: scratch.file('m2.etcd') })).toMatchObject({ kind: 'healthy' });
});

test('a relative time is refused for one member of several, with commands that work, and nowhere else', async () => {
  await using backups = await forkedBackups();
  const source = backups.flags.slice(0, -2);
  const at = (name: string) => ['--initial-cluster', PEERS, '--data-dir', backups.scratch.file(name)];
  const refusal = await orError(() => restoreJson(...source, '--time', '10m', '--name', 'm1', ...at('m1')));
  assert(isEtcdOpsError(refusal, 'USAGE'));
  expect(existsSync(backups.scratch.file('m1'))).toBe(false);
  const commands = [...refusal.remedy.matchAll(/`(.+?)`/g)].map(([, command]) => command!);
  const restored = [await restoreJson(...flagsOf(commands[0]!)), await restoreJson(...flagsOf(commands[1]!))];
  expect(restored[0]).toMatchObject({ clusterId: restored[1]!.clusterId, bumped: { revision: 1e10 } });
  await restoreJson(...source, '--time', '10m', '--name', 'm1', ...at('planned'), '--plan');
  await restoreJson(...source, '--time', '10m', '--all-members', ...at('all'));
  await restoreJson(...source, '--time', '2026-01-06 01:00', '--name', 'm1', ...at('dated'));
});

test('history is kept only without the bump, and a mirror needs none', async () => {
  await using backups = await forkedBackups();
  const plan = (...flags: string[]) => restoreJson(...backups.flags.slice(0, -2), '--plan', ...flags);
  await expect(plan('--keep-history', 'all')).rejects.toMatchObject({ remedy: expect.stringContaining('--no-bump') });
  expect((await plan('--keep-history', 'all', '--no-bump')).bumped).toBeUndefined();
  expect((await plan('--for-mirror', 'prod')).bumped).toBeUndefined();
  await expect(plan('--for-mirror', 'prod', '--safe-bump')).rejects.toThrow('cannot be bumped with --for-mirror');
  expect((await plan('--auto-compaction-retention', '1')).bumped).toBeDefined();
});

test('a plan warns of a key that does not open the backups, and needs none', async () => {
  await using scratch = tempDir();
  const [right, wrong] = [await Identities.generate(), await Identities.generate()];
  const storeFlags = ['--bucket', scratch.file('store'), '--cluster-name', 'prod'];
  await typeCommand(
    importCommand,
    '--from-files',
    GOLDEN,
    ...storeFlags,
    '--encryption-recipients',
    right.recipients[0]!,
  );
  const plan = (...flags: string[]) => typeCommand(restoreCommand, ...storeFlags, ...flags, '--plan', '-o', 'json');
  writeFileSync(scratch.file('right'), right.keyFileText());
  writeFileSync(scratch.file('wrong'), wrong.keyFileText());
  expect(await plan('--identity-file', scratch.file('wrong'))).toContain('would be refused');
  expect(await plan('--identity-file', scratch.file('right'))).not.toContain('would be refused');
  expect(await plan()).not.toContain('would be refused');
});

test('--all-members takes the recorded members, unless others are named or a mirror is prepared', async () => {
  await using backups = await forkedBackups();
  const members = ['1', '2', '3'].map((id) => ({ id, name: `m${id}`, peerUrls: [`http://10.0.0.${id}:2380`] }));
  await backups.repository.addWriter({ host: 'cp1', endpoints: [], timeline: 2, members });
  const namesWith = async (...flags: string[]): Promise<string[]> => {
    const printed = await typeCommand(restoreCommand, '--all-members', '--plan', ...flags, ...backups.flags);
    return (JSON.parse(printed) as { members: { name: string }[] }).members.map(({ name }) => name);
  };
  expect(await namesWith()).toEqual(['m1', 'm2', 'm3']);
  expect(await namesWith('--initial-cluster', 'default=http://localhost:2380')).toEqual(['default']);
  expect(await namesWith('--for-mirror', 'standby')).toEqual(['default']);
});

test('the recorded members get a new cluster id each time, so that no old member joins them', async () => {
  await using backups = await forkedBackups();
  const members = [{ id: '1', name: 'm1', peerUrls: ['http://m1.invalid:2380'] }];
  await backups.repository.addWriter({ host: 'cp1', endpoints: [], timeline: 2, members });
  const idOf = async (name: string, ...flags: string[]) => {
    const dataDir = backups.scratch.file(name);
    await typeCommand(restoreCommand, '--all-members', '--data-dir', `${dataDir}/{name}`, ...flags, ...backups.flags);
    const state = await inspectDataDir({ dataDir: `${dataDir}/m1` });
    return 'facts' in state && state.facts?.clusterId;
  };
  expect(await idOf('first')).not.toBe(await idOf('second'));
  expect(await idOf('named', '--initial-cluster-token', 'own')).toBe(computeMembership(members, 'own').clusterId);
});
