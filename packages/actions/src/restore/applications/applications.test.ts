import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FIRST_WAL_NAME, parseInitialCluster, skimLog, type Warning } from '@etcd-ops/core';
import { encodeModelLog, rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import {
  applyClusterRestore,
  applyInPlace,
  describeRestore,
  forecastRestore,
  openStoppedMember,
  planClusterRestore,
  planInPlace,
  planMemberDirectories,
} from '../index.ts';
import { sampleBackups, sampleDataDir } from '../testing/sample-backups.ts';
import { kubernetesWarnings } from './kubernetes-warnings.ts';

const LATEST = { to: { kind: 'latest' } } as const;
const ALONE = planMemberDirectories({
  name: 'm1',
  initialCluster: 'm1=http://m1.invalid:2380',
  initialClusterToken: 'token',
});
const termOf = async (dataDir: string) => (await skimLog(join(dataDir, 'member'))).term;
const keysIn = (warnings: Warning[]): string =>
  warnings
    .flatMap(({ id, facts }) =>
      id.startsWith('encryptionKeys')
        ? [id.slice('encryptionKeys'.length), ...('keys' in facts ? facts.keys : [])]
        : [],
    )
    .join(' ');

/** `a=old` writes the Secret a with the key `old`, `a=` writes it plain, and `a` deletes it. The first word is revision 3. */
function rowsOf(history: string) {
  const writes = history.split(' ').map((word) => {
    const [name, keyName] = word.split('=');
    const key = `/registry/secrets/shop/${name}`;
    const value = Buffer.from(keyName === '' ? 'k8s\0' : `k8s:enc:aescbc:v1:${keyName}:bytes`);
    return [keyName === undefined ? { key, deleted: true as const } : { key, value }];
  });
  return rowsOfHistory([[{ key: '/registry/roles/shop/a', value: Buffer.from('k8s\0') }], ...writes]);
}

async function backupsOf(directory: string, history: string, fulls: number[]) {
  const [repository, rows] = [new TestRepository(directory), rowsOf(history)];
  for (const revision of fulls) {
    writeModelStore(`${directory}.${revision}`, rows.slice(0, revision - 1), { pageSize: 4_096 });
    await repository.addFull(`${directory}.${revision}`);
  }
  await repository.addDelta(rows.slice(fulls[0]! - 1));
  return { kind: 'repository', store: repository.store, inventory: await repository.inventory() } as const;
}

test.for([
  ['a rotation', 'a=old b=old a=new b=new', 'Missing old (aescbc)'],
  ['the second half of a rotation', 'a=old b=new b=new a=new', 'Missing old (aescbc)'],
  ['the end of encryption', 'a=old b=old a= b=', 'Missing old (aescbc)'],
  ['an unfinished rotation', 'a=old b=old a=new c=new', ''],
  ['writes after a rotation', 'a=old a=new b=new c=new', ''],
  ['the deletion of all Secrets', 'a=old b=old a b', ''],
  ['the start of encryption', 'a= b= a=new b=new', ''],
] as const)('the plan and the result agree on the keys when they undo %s', async ([, history, expected]) => {
  for (const fulls of [[3], [4, 6]]) {
    await using scratch = tempDir();
    const backups = await backupsOf(scratch.file('store'), history, fulls);
    await using planned = await planClusterRestore({ to: { kind: 'revision', revision: 4 } }, { backups });
    await using newest = await planClusterRestore(LATEST, { backups });
    const report = await applyClusterRestore(planned, {
      ...ALONE,
      dataDirs: [{ member: 'm1', dataDir: scratch.file('m1') }],
    });
    const found = [(await forecastRestore(planned)).plan, report, (await forecastRestore(newest)).plan];
    expect(found.map(({ warnings }) => keysIn(warnings))).toEqual([expected, expected, '']);
  }
});

test('a large full in a bucket is read only for a thorough plan, and never for the comparison', async () => {
  await using scratch = tempDir();
  const backups = await backupsOf(scratch.file('store'), 'a=old b=old a=new b=new', [4, 6]);
  await using planned = await planClusterRestore({ to: { kind: 'revision', revision: 4 } }, { backups });
  const keys = async (isThorough: boolean) => keysIn((await forecastRestore(planned, { isThorough })).plan.warnings);
  const [first, last] = backups.inventory.timelines[0]!.fulls;
  Object.assign(last!.manifest, { plainBytes: 1e9, codec: 'zstd' });
  expect(await keys(true)).toBe('Unchecked old (aescbc)');
  Object.assign(first!.manifest, { plainBytes: 1e9, codec: 'zstd' });
  expect(await keys(false)).toBe('Unread');
});

test('a plan whose search fails says that the keys of an earlier state are unknown', async () => {
  await using scratch = tempDir();
  const backups = await backupsOf(scratch.file('store'), 'a=old b=old a=new b=new', [3]);
  await using earlier = await planClusterRestore({ to: { kind: 'revision', revision: 4 } }, { backups });
  await using newest = await planClusterRestore(LATEST, { backups });
  await backups.store.delete([earlier.plan.full.key]);
  expect(await kubernetesWarnings(earlier, {})).toMatchObject([{ id: 'kubernetesSearchFailed' }]);
  expect(await kubernetesWarnings(newest, {})).toEqual([]);
});

test('the keys of a file are compared with the data that it replaces, and are otherwise only a note', async () => {
  await using scratch = tempDir();
  const dataDir = scratch.file('m1');
  await backupsOf(scratch.file('store'), 'a=old a=new', [3, 4]);
  const planFile = (name: string) =>
    planClusterRestore({ ...LATEST, skipHashCheck: true }, { backups: { kind: 'file', path: scratch.file(name) } });
  const first = await applyClusterRestore(await planFile('store.4'), {
    ...ALONE,
    dataDirs: [{ member: 'm1', dataDir }],
  });
  expect(describeRestore(first).notes).toEqual([expect.stringContaining('new (aescbc)')]);
  await using old = await openStoppedMember({ dataDir }, { isPreview: true });
  const { report } = await applyInPlace(planInPlace(await planFile('store.3'), old, ALONE), {}, {});
  expect(keysIn(report.warnings)).toBe('Missing old (aescbc)');
});

test.for([
  { names: ['a', 'b'], isRaised: true },
  { names: ['a'], isRaised: false },
])('the raft term of $names is raised: $isRaised', async ({ names, isRaised }) => {
  await using scratch = tempDir();
  const initialCluster = parseInitialCluster('a=http://a.invalid:2380,b=http://b.invalid:2380');
  await using planned = await planClusterRestore(
    { to: { kind: 'revision', revision: 3 } },
    { backups: await sampleBackups(scratch.file('store')) },
  );
  const dataDirs = names.map((member) => ({ member, dataDir: scratch.file(member) }));
  const result = describeRestore(await applyClusterRestore(planned, { dataDirs, initialCluster, token: 'old' }));
  const terms = new Set(await Promise.all(dataDirs.map(({ dataDir }) => termOf(dataDir))));
  expect([...terms].map((term) => term! > 1)).toEqual([isRaised]);
  expect([result.warnings, result.notes]).toEqual([[], undefined]);
});

test('a replaced member keeps a term that is ahead of the clock', async () => {
  await using scratch = tempDir();
  const dataDir = scratch.file('m1');
  await using planned = await planClusterRestore(LATEST, { backups: await sampleBackups(scratch.file('store')) });
  await applyClusterRestore(planned, { ...ALONE, dataDirs: [{ member: 'm1', dataDir }], raftTerm: 2 ** 50 });
  await using old = await openStoppedMember({ dataDir }, { isPreview: true });
  await applyInPlace(planInPlace(planned, old, ALONE), {}, {});
  expect(await termOf(dataDir)).toBe(2 ** 50);
});

test.for([
  ['/1/flannel/config', 1],
  ['/0/version', 0],
] as const)('the v2 write of %s gives %d warnings, which say where the keys lie', async ([path, count]) => {
  await using scratch = tempDir();
  const dataDir = await sampleDataDir(scratch.file('m1'), 'ab');
  writeFileSync(
    join(dataDir, 'member', 'wal', FIRST_WAL_NAME),
    encodeModelLog({ memberId: 1n, clusterId: 1n }, [{ v2Path: path }]),
  );
  await using planned = await planClusterRestore(LATEST, { backups: await sampleBackups(scratch.file('store')) });
  await using old = await openStoppedMember({ dataDir }, { isPreview: true });
  const inPlace = planInPlace(planned, old, ALONE);
  const { report, movedTo } = await applyInPlace(inPlace, {}, {});
  const expected = (folder: string) =>
    Array.from({ length: count }, () => ({
      facts: { names: ['/flannel'], save: expect.stringContaining(` ${folder} -o`) },
    }));
  expect([inPlace.restore.plan.warnings, report.warnings]).toMatchObject([expected(dataDir), expected(movedTo[0]!)]);
});
