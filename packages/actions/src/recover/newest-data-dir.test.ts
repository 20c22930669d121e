import { cpSync } from 'node:fs';
import { basename } from 'node:path';
import { isEtcdOpsError, orError, type DataDirFacts } from '@etcd-ops/core';
import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { missingHostPrograms } from '../hosts/testing/index.ts';
import {
  BACKED_UP,
  CLUSTER_ID,
  lockDatabase,
  sampleBackups,
  sampleDataDir,
  type SampleBackups,
} from '../restore/testing/sample-backups.ts';
import { DirectoryStates, type DirectoryState } from './directory-states.ts';
import { newestDataDir } from './newest-data-dir.ts';
import { storedHistory } from './stored-history.ts';

const scratch = tempDir();
const newest = { revision: BACKED_UP.length + 1, users: {}, clusterId: CLUSTER_ID };
let backups: SampleBackups;

beforeAll(async () => {
  backups = await sampleBackups(scratch.file('backups'));
  for (const history of ['abcde', 'abcdef', 'abcdXf']) await sampleDataDir(scratch.file(history), history);
});
afterAll(() => scratch.remove());

/** The name of a directory is its history, and the term and the index at which its log ends. */
class StatesByName extends DirectoryStates {
  override async ofIntact(dataDir: string, facts: DataDirFacts): Promise<DirectoryState> {
    const [, term, index] = basename(dataDir).split('-').map(Number);
    return { ...(await super.ofIntact(dataDir, facts)), end: { term, index: index! } };
  }
}

test.for<[rule: string, named: string[], usual: string[], chosen: string]>([
  ['the longer log of one term wins', ['abcde-2-8', 'abcdef-2-9'], [], 'abcdef-2-9'],
  ['a later term wins over a longer log', ['abcdef-2-9', 'abcde-3-8'], [], 'abcde-3-8'],
  ['a majority outvotes the newest log', ['abcdXf-2-9', 'abcdef-2-8', 'abcde-2-7'], [], 'abcdef-2-8'],
  ['nothing decides between two that differ', ['abcdXf-2-9', 'abcdef-2-8'], [], 'PROOF_FAILED'],
  ['the operator decides between them', ['abcdef-2-8'], ['abcdXf-2-9'], 'abcdef-2-8'],
])('among directories, %s', async ([, named, usual, chosen], { signal }) => {
  await using disks = tempDir();
  const copy = (name: string): string => {
    cpSync(scratch.file(name.split('-')[0]!), disks.file(name), { recursive: true });
    return disks.file(name);
  };
  await using states = new StatesByName(backups, { signal, tempDir: disks.path });
  const choice = await orError(() =>
    newestDataDir({ named: named.map(copy), usual: usual.map(copy), states, newest }, signal),
  );
  expect(isEtcdOpsError(choice) ? choice.code : basename(choice.found!.dataDir)).toBe(chosen);
});

test('a directory on which an etcd runs is not read', skipFor(missingHostPrograms()), async ({ signal }) => {
  const running = [scratch.file('abcdef')];
  using _ = lockDatabase(running[0]!);
  await using states = new DirectoryStates(backups, { signal });
  expect((await newestDataDir({ named: [], usual: running, states, newest }, signal)).found).toBeUndefined();
  await expect(newestDataDir({ named: running, usual: [], states, newest }, signal)).rejects.toMatchObject({
    code: 'DATA_DIR_IN_USE',
  });
});

test('the log of another cluster does not continue the backups', ({ signal }) => {
  const ends = [CLUSTER_ID, undefined, 7n].map((clusterId) => storedHistory(backups, clusterId, signal)?.revision);
  expect(ends).toEqual([newest.revision, newest.revision, undefined]);
});
