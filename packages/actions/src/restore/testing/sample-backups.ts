import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import {
  BoltFile,
  computeMembership,
  encodeRaftFiles,
  FIRST_WAL_NAME,
  keepLastState,
  parseInitialCluster,
  scanKeyValue,
} from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore, type ModelRow } from '@etcd-ops/core/testing';
import { applyClusterRestore } from '../apply-restore.ts';
import { planClusterRestore } from '../plan-restore.ts';
import type { RestoreBackups } from '../restore-request.ts';

/**
 * A history has one letter for each revision from 2 on, which writes the key of that letter. So `abcdef` continues these backups, and `abXd`
 * has gone its own way.
 */
export const BACKED_UP = 'abcd';
/** The cluster of the backups. */
export const CLUSTER_ID = 1n;

export type SampleBackups = Extract<RestoreBackups, { kind: 'repository' }>;

/**
 * Stores `BACKED_UP` as a full and a delta.
 * - `none`: nothing is stored.
 * - `a gap`: a later delta follows missing ones.
 * - `a loss`: etcd has come back empty, and has the history `z` on timeline 2.
 * - `damaged`: the full has other bytes than its manifest says.
 * - `in use`: a daemon on another host still backs the cluster up there.
 */
export async function sampleBackups(
  directory: string,
  kind: 'sound' | 'none' | 'a gap' | 'a loss' | 'damaged' | 'in use' = 'sound',
): Promise<SampleBackups> {
  mkdirSync(directory, { recursive: true });
  const repository = new TestRepository(directory);
  const { store } = repository;
  if (kind !== 'none') {
    const key = await repository.addFull(storeOf('ab', `${directory}.1`));
    if (kind === 'damaged') await store.put(key, (await store.get(key)).fill(0, 0, 8_192));
    await repository.addDelta(rowsOf(BACKED_UP).slice(2));
  }
  if (kind === 'a gap') await repository.addDelta(rowsOf('abcdefgh').slice(-1));
  if (kind === 'a loss') {
    await repository.addFull(storeOf('z', `${directory}.2`), { timeline: 2, manifest: { raftIndex: 5 } });
    await keepLastState(store, { cluster: 'test', timeline: 2, beganMs: Date.now() });
  }
  if (kind === 'in use') await repository.addWriter({ host: 'elsewhere', endpoints: ['http://localhost:2379'] });
  return { kind: 'repository', store, inventory: await repository.inventory() };
}

/** Makes the data directory of the first member of a cluster. */
export async function sampleDataDir(
  dataDir: string,
  history: string,
  { clusterId = CLUSTER_ID, members = 'm1=http://m1.invalid:2380' } = {},
): Promise<string> {
  mkdirSync(dirname(dataDir), { recursive: true });
  const backups = { kind: 'file', path: storeOf(history, `${dataDir}.db`) } as const;
  await using planned = await planClusterRestore({ to: { kind: 'latest' }, skipHashCheck: true }, { backups });
  const initialCluster = parseInitialCluster(members);
  const dataDirs = [{ member: initialCluster[0]!.name, dataDir }];
  const report = await applyClusterRestore(planned, { dataDirs, initialCluster, token: 'old', isDurable: false });
  const membership = { ...computeMembership(initialCluster, 'old'), clusterId };
  const { wal } = encodeRaftFiles(membership, report.members[0]!.id, { confStateInWal: true });
  writeFileSync(join(dataDir, 'member', 'wal', FIRST_WAL_NAME), wal);
  return dataDir;
}

export function databaseOf(dataDir: string): string {
  return join(dataDir, 'member', 'snap', 'db');
}

export function historyOf(dataDir: string): string {
  using file = BoltFile.open(databaseOf(dataDir));
  const cursor = file.bucket('key')!.cursor();
  let history = '';
  for (let found = cursor.first(); found; found = cursor.next()) {
    history += Buffer.from(scanKeyValue(cursor.value).key).toString();
  }
  return history;
}

/** Returns all files below a directory, with their content. */
export function filesOf(directory: string): Record<string, Buffer> {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name));
  return Object.fromEntries(paths.map((path) => [relative(directory, path), readFileSync(path)]));
}

function rowsOf(history: string): ModelRow[] {
  return rowsOfHistory(history.split('').map((key) => [{ key }]));
}

function storeOf(history: string, path: string): string {
  writeModelStore(path, rowsOf(history), { pageSize: 4_096 });
  return path;
}
