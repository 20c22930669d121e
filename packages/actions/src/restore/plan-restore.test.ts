import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { BoltFile, isEtcdOpsError, orError, parseInitialCluster, readStoreInfo } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { applyClusterRestore, applyRestoreToFile } from './apply-restore.ts';
import { planClusterRestore } from './plan-restore.ts';
import type { RestoreBackups, WantedRestore } from './restore-request.ts';
import { databaseOf, historyOf, sampleBackups, sampleDataDir } from './testing/sample-backups.ts';

const scratch = tempDir();
const sources = new Map<string, RestoreBackups>();
const latest = { to: { kind: 'latest' }, bump: false } as const;

beforeAll(async () => {
  for (const kind of ['sound', 'a gap', 'a loss', 'an alarm', 'damaged'] as const) {
    sources.set(kind, await sampleBackups(scratch.file(`backups ${kind}`), kind));
  }
  sources.set('a database and its log', {
    kind: 'file',
    path: databaseOf(await sampleDataDir(scratch.file('old'), 'ab+cd')),
  });
  await using planned = await planClusterRestore(latest, { backups: sources.get('sound')! });
  await applyRestoreToFile(planned, scratch.file('a file'));
  const bytes = readFileSync(scratch.file('a file'));
  writeFileSync(scratch.file('a file without a hash'), bytes.subarray(0, -32));
  writeFileSync(scratch.file('a file with another hash'), bytes.fill(0, bytes.length - 32));
});
afterAll(() => scratch.remove());

test.for<[source: string, Partial<WantedRestore>, outcome: string]>([
  ['sound', { bump: undefined, bumpRevision: 100, markCompacted: true }, 'abcd, compacted at 105'],
  ['sound', { onlyPrefix: ['b'] }, 'b, compacted at 5'],
  ['an alarm', {}, 'abcd'],
  ['damaged', {}, 'DELTA_DAMAGED'],
  ['damaged', { to: { kind: 'revision', revision: 3 } }, 'ab'],
  ['a database and its log', { skipHashCheck: true }, 'abcd'],
  ['a database and its log', { skipHashCheck: true, to: { kind: 'revision', revision: 4 } }, 'abc'],
  ['a gap', {}, 'NEWEST_NOT_RESTORABLE'],
  ['a gap', { allowOlder: true }, 'abcd'],
  ['a loss', {}, 'LOSS_OPEN'],
  ['a loss', { to: { kind: 'latest', timeline: 1 } }, 'abcd'],
  ['a loss', { to: { kind: 'revision', revision: 2, timeline: 1 } }, 'a'],
  ['a file', { to: { kind: 'revision', revision: 4 } }, 'abc'],
  ['a file', { to: { kind: 'revision', revision: 6 } }, 'REVISION_NOT_RESTORABLE'],
  ['a file', { to: { kind: 'time', timeMs: 1 } }, 'USAGE'],
  ['a file with another hash', {}, 'SNAPSHOT_HASH_MISMATCH'],
  ['a file without a hash', {}, 'SNAPSHOT_HASH_MISMATCH'],
  ['a file without a hash', { skipHashCheck: true }, 'abcd'],
])('a restore (%s) with %j gives %s', async ([source, wanted, outcome]) => {
  await using volume = tempDir();
  const dataDir = volume.file('data');
  const backups = sources.get(source) ?? { kind: 'file', path: scratch.file(source) };
  const failure = await orError(async () => {
    await using planned = await planClusterRestore({ ...latest, ...wanted }, { backups });
    const initialCluster = parseInitialCluster('m1=http://m1.invalid:2380');
    await applyClusterRestore(planned, { dataDirs: [{ member: 'm1', dataDir }], initialCluster, token: 'new' });
  });
  if (isEtcdOpsError(failure)) return expect([failure.code, readdirSync(volume.path)]).toEqual([outcome, []]);
  using file = BoltFile.open(databaseOf(dataDir));
  const { compactRevision } = readStoreInfo(file);
  expect(historyOf(dataDir) + (compactRevision > 0 ? `, compacted at ${compactRevision}` : '')).toBe(outcome);
});
