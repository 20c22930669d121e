import { copyFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { computeMembership, Identities, inspectDataDir } from '@etcd-ops/core';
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

test.each([[[]], [['--skip-hash-check']]])(
  'after a restore from a file with %j, the flags named for the other members work',
  async (flags) => {
    const plan = async (name: string, source: readonly string[]): Promise<Plan> => {
      const cluster = ['--name', name, '--initial-cluster', 'm1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380'];
      return JSON.parse(await typeCommand(restoreCommand, ...source, ...cluster, '--plan', '-o', 'json')) as Plan;
    };
    await using scratch = tempDir();
    const file = scratch.file('last night.db');
    copyFileSync(GOLDEN, file);
    const first = await plan('m1', ['--from-file', file, ...flags]);
    const note = first.warnings.find((warning) => warning.startsWith('Every other member'))!;
    const rest = [...flags, '--revision', String(first.revision)];
    expect(note.slice(note.indexOf('--from-file'))).toBe(`--from-file '${file}' ${rest.join(' ')}`);
    expect(await plan('m2', ['--from-file', file, ...rest])).toMatchObject({ revision: first.revision });
  },
);

test.each(['repository', 'file'])(
  'the flags named for the other members have every change to the state of a %s',
  async (source) => {
    await using scratch = tempDir();
    const [file, password] = [scratch.file('last night.db'), scratch.file('password')];
    copyFileSync(GOLDEN, file);
    writeFileSync(password, 'today');
    const storeFlags =
      source === 'file' ? ['--from-file', file] : ['--bucket', scratch.file('store'), '--cluster-name', 'prod'];
    if (source === 'repository') await typeCommand(importCommand, '--from-files', file, ...storeFlags);
    const cluster = ['--name', 'm1', '--initial-cluster', 'm1=http://10.0.0.1:2380,m2=http://10.0.0.2:2380'];
    const changes = `--bump-revision 1000 --mark-compacted --keep-history none --leases drop --target 3.5 --keep-password ${password}`;
    const words = [...storeFlags, ...cluster, ...changes.split(' '), '--plan', '-o', 'json'];
    const { revision, warnings } = JSON.parse(await typeCommand(restoreCommand, ...words)) as Plan;
    const state =
      source === 'file' ? `--from-file '${file}' --revision ${revision}` : `--revision ${revision} --timeline 1`;
    expect(warnings).toContainEqual(expect.stringContaining(`: ${state} ${changes}`));
  },
);

test('only a restore into the past without a bump warns of watching clients', async () => {
  await using backups = await forkedBackups();
  const restore = (...flags: string[]) => typeCommand(restoreCommand, ...backups.flags, ...flags);
  const warning = /still watch the old etcd.*--safe-bump/s;
  const past = ['--revision', '24@2'];
  expect(await restore(...past, '--data-dir', backups.scratch.file('data'), '-o', 'table')).toMatch(warning);
  expect(await restore(...past, '--to-file', backups.scratch.file('file.db'))).toMatch(warning);
  expect(await restore('--timeline', '1', '--plan')).toMatch(warning);
  expect(await restore('--timeline', '2', '--plan')).not.toMatch(warning);
  expect(await restore(...past, '--safe-bump', '--plan')).not.toMatch(warning);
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
