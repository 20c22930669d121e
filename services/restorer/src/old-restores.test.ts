import {
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { restoreRequestSchema } from '@etcd-ops/bus';
import { RECEIPT_NAME } from '@etcd-ops/core';
import { ManualClock, rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { testLogger } from '@etcd-ops/service-kit/testing';
import { eventually, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { shellLine } from '@etcd-ops/texts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { expireRestores, listOldRestores, removeExpired } from './old-restores.ts';
import { SNAPSHOT_NAME } from './restore-plan.ts';
import { taskOfRequest } from './restore-request.ts';
import { runRestoreTask } from './restore-task.ts';
import { restorerSettings } from './settings.ts';

const DAY_MS = 86_400_000;
const TWO_MEMBERS = { allMembers: true, initialCluster: 'm1=http://m1.invalid:2380,m2=http://m2.invalid:2380' };
const logger = testLogger('restorer');
let dir: TempDir;
let repository: TestRepository;

beforeEach(async () => {
  dir = tempDir();
  repository = new TestRepository(dir.file('bucket'));
  writeModelStore(dir.file('full'), rowsOfHistory([[{ key: 'a' }]]));
  await repository.addFull(dir.file('full'));
  mkdirSync(at());
});
afterEach(() => dir.remove());

const at = (path = ''): string => dir.file(path === '' ? 'root' : `root/${path}`);
const inDays = (days: number): Date => new Date(Date.now() + days * DAY_MS);
const touch = (path: string): void => utimesSync(at(path), inDays(0.01), inDays(0.01));
const listAll = (): string[] => readdirSync(at(), { recursive: true, encoding: 'utf8' }).toSorted();
const expire = (days = 3.1, roots = [at()]): Promise<void> => removeExpired(roots, inDays(days), logger);

function addOldFile(path: string): void {
  writeFileSync(at(path), '');
  for (const changed of [path, dirname(path)]) utimesSync(at(changed), 0, 0);
}

async function restore(name: string, fields: object = {}, expiry: object = { expiryMs: 3 * DAY_MS }): Promise<void> {
  const request = restoreRequestSchema.parse({ cluster: 'test', dataDir: at(name), ...fields });
  const context = { signal: new AbortController().signal, progress: () => undefined };
  const openSource = async () => ({ store: repository.store });
  await runRestoreTask(taskOfRequest(request, 'id-1', 0), { roots: [at()], openSource, context, ...expiry });
}

test('untouched restores go at their time, with the folders that were made for them', async () => {
  await restore('mine/data');
  await restore('file', { snapshotFile: true });
  await restore('test-0123abcd/{name}', TWO_MEMBERS);
  const before = listAll();
  await expire(2.9);
  expect(listAll()).toEqual(before);
  await expire();
  expect(listAll()).toEqual(['mine']);
});

test.for<[string, () => unknown, object?]>([
  ['an etcd has written to its database', () => touch('a/member/snap/db')],
  ['an etcd has written to its log', () => touch(`a/member/wal/${readdirSync(at('a/member/wal'))[0]}`)],
  ['an etcd runs on it', () => addOldFile('a/member/wal/0.tmp')],
  ['it was moved', () => renameSync(at('a'), at('b'))],
  ['it was moved, and its place is taken', () => [renameSync(at('a'), at('b')), mkdirSync(at('a'))]],
  ['its log is elsewhere', () => rmSync(at('a/member/wal'), { recursive: true })],
  ['its receipt is damaged', () => writeFileSync(at(`a/member/${RECEIPT_NAME}`), '{')],
  ['only a link leads to it', () => [renameSync(at('a'), dir.file('out')), symlinkSync(dir.file('out'), at('a'))]],
  ['its file was changed', () => touch(`a/${SNAPSHOT_NAME}`), { snapshotFile: true }],
  ['its file was moved', () => renameSync(at('a'), at('b')), { snapshotFile: true }],
])('a restore stays if %s', async ([, change, fields]) => {
  await restore('a', fields);
  change();
  const before = listAll();
  await expire();
  expect(listAll()).toEqual(before);
});

test('a restore stays if it got no expiry, lies in unfinished work, or is a root', async () => {
  await restore('unset', {}, {});
  await restore('off', {}, { expiryMs: 0 });
  await restore('work.part/a');
  await restore('own');
  const before = listAll();
  await expire(999, [at(), at('own')]);
  expect(listAll()).toEqual(before);
});

test('what a user has put beside a restore stays, and so does a root with the name of a default folder', async () => {
  await restore('file', { snapshotFile: true });
  await restore('test-0123abcd/{name}', TWO_MEMBERS);
  await restore('root-0123abcd/a');
  const notes = ['file/notes', 'test-0123abcd/m1/notes', 'test-0123abcd/start/m2/notes'];
  for (const path of notes) addOldFile(path);
  await expire(4, [at(), at('root-0123abcd')]);
  expect(listAll()).toEqual(expect.arrayContaining([...notes, 'root-0123abcd']));
  expect(listAll().filter((path) => /member|\.db$|start\/m1/.test(path))).toEqual([]);
});

test('a member in use keeps its start files when another one expires', async () => {
  await restore('test-0123abcd/{name}', TWO_MEMBERS);
  touch('test-0123abcd/m1/member/snap/db');
  const others = listAll().filter((path) => !path.includes('/m2'));
  await expire();
  expect(listAll()).toEqual(others);
});

test('status advises removing only what no etcd has used, and nothing beside it', async () => {
  for (const name of ['shared one', 'running', 'used']) await restore(name);
  addOldFile('shared one/notes');
  addOldFile('running/member/wal/0.tmp');
  touch('used/member/snap/db');
  const list = (days: number) => listOldRestores({ restoreRoots: [at()] }, inDays(days).getTime());
  expect(await list(0.9)).toEqual({});
  const { largest } = (await list(1.1)).oldRestores!;
  expect(Object.fromEntries(largest.map(({ path, command }) => [path, command ?? 'none']))).toEqual({
    [at('shared one')]: shellLine(['rm', '-r', at('shared one/member')]),
    [at('used')]: 'none',
  });
});

test('a restorer looks for expired restores only with the setting', async () => {
  await restore('a');
  const [off, on] = [new ManualClock(), new ManualClock(inDays(4).getTime())];
  const looks = [off, on].map((clock) => vi.spyOn(clock, 'now'));
  const settings = { ...restorerSettings.parse({}), restoreRoots: [at()] };
  using _off = expireRestores({ logger, clock: off } as never, settings);
  using _on = expireRestores({ logger, clock: on } as never, { ...settings, restoreExpiryHours: 1 });
  expect(looks.map(({ mock }) => mock.calls.length)).toEqual([0, 1]);
  await eventually(() => !existsSync(at('a')));
});
