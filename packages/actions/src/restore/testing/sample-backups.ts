import { execFileSync } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import {
  BoltFile,
  BoltWriter,
  checkRecipients,
  FIRST_WAL_NAME,
  keepLastState,
  parseInitialCluster,
  readStoreInfo,
  scanKeyValue,
  type Packing,
} from '@etcd-ops/core';
import { encodeModelLog, rowsOfHistory, TestRepository, writeModelStore, type ModelRow } from '@etcd-ops/core/testing';
import { applyCompaction } from '../../compact/apply-compaction.ts';
import { planCompaction } from '../../compact/compact-plan.ts';
import type { CompactRequest } from '../../compact/compact-request.ts';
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
export const RECIPIENT = 'age1dkz87g2keu3rt4lnx2aga9yjsh7dj7vzqyzczvu074a790d49d5se3pvla';

export type SampleBackups = Extract<RestoreBackups, { kind: 'repository' }>;

/**
 * Stores `BACKED_UP` as a full snapshot and two deltas, with one of these variations:
 * - `none`: nothing is stored.
 * - `a gap`: some deltas are missing before a later delta.
 * - `a loss`: etcd has restarted empty, and has the history `z` on timeline 2.
 * - `damaged`: some bytes of the last delta are corrupted.
 * - `in use`: a daemon on another host still backs up the cluster, which has the members `m1` to `m3`.
 * - `an alarm`: the full snapshot contains the alarm CORRUPT.
 * - `encrypted`: the newest full snapshot is encrypted, and no key is available.
 */
export async function sampleBackups(
  directory: string,
  kind: 'sound' | 'none' | 'a gap' | 'a loss' | 'damaged' | 'in use' | 'an alarm' | 'encrypted' = 'sound',
): Promise<SampleBackups> {
  mkdirSync(directory, { recursive: true });
  const repository = new TestRepository(directory);
  const { store } = repository;
  if (kind !== 'none') {
    await repository.addFull(storeOf('ab', `${directory}.1`, kind === 'an alarm'));
    await repository.addDelta(rowsOf(BACKED_UP).slice(2, 3));
    const key = await repository.addDelta(rowsOf(BACKED_UP).slice(3));
    if (kind === 'damaged') await store.put(key, (await store.get(key)).fill(0xff, 100, 110));
  }
  if (kind === 'a gap') await repository.addDelta(rowsOf('abcdefgh').slice(-1));
  if (kind === 'a loss') {
    await repository.addFull(storeOf('z', `${directory}.2`), { timeline: 2, manifest: { raftIndex: 5 } });
    await keepLastState(store, { cluster: 'test', timeline: 2, beganMs: Date.now() });
  }
  if (kind === 'in use') {
    const members = [1, 2, 3].map((id) => ({
      id: String(id),
      name: `m${id}`,
      peerUrls: [`http://m${id}.invalid:2380`],
    }));
    await repository.addWriter({ host: 'elsewhere', endpoints: ['http://localhost:2379'], members });
  }
  if (kind === 'encrypted') {
    const backups = { kind: 'repository', store, inventory: await repository.inventory() } as const;
    await compactSample(backups, {}, { codec: 'none', recipients: await checkRecipients([RECIPIENT]) });
  }
  return { kind: 'repository', store, inventory: await repository.inventory() };
}

export async function compactSample(
  { store, inventory }: SampleBackups,
  request: CompactRequest,
  packing: Packing = { codec: 'none' },
) {
  const context = { store, inventory, identities: undefined, signal: new AbortController().signal };
  const plan = await planCompaction(request, { ...context, nowMs: Date.now() });
  return await applyCompaction(plan, {
    ...context,
    packing,
    scratchRoot: tmpdir(),
    startedMs: 0,
    onProgress: () => undefined,
  });
}

/** Makes the data directory of the only member of a cluster. Only its log has the letters after a `+`. */
export async function sampleDataDir(
  dataDir: string,
  history: string,
  { clusterId = CLUSTER_ID, isAlarmed = false } = {},
): Promise<string> {
  const [stored = '', logged = ''] = history.split('+');
  mkdirSync(dirname(dataDir), { recursive: true });
  const backups = { kind: 'file', path: storeOf(stored, `${dataDir}.db`) } as const;
  await using planned = await planClusterRestore(
    { to: { kind: 'latest' }, skipHashCheck: true, bump: false },
    { backups },
  );
  const initialCluster = parseInitialCluster('m1=http://m1.invalid:2380');
  const dataDirs = [{ member: initialCluster[0]!.name, dataDir }];
  const report = await applyClusterRestore(planned, { dataDirs, initialCluster, token: 'old', isDurable: false });
  if (isAlarmed) addAlarm(databaseOf(dataDir));
  const wal = encodeModelLog({ memberId: report.members[0]!.id, clusterId }, logged.split(''));
  writeFileSync(join(dataDir, 'member', 'wal', FIRST_WAL_NAME), wal);
  return dataDir;
}

/** Locks the database of a directory, as a running etcd does. */
export function lockDatabase(dataDir: string): Disposable {
  const file = openSync(databaseOf(dataDir), 'r');
  // The lock stays with the open file after the program has ended.
  execFileSync('flock', ['3'], { stdio: ['ignore', 'ignore', 'ignore', file] });
  return { [Symbol.dispose]: () => closeSync(file) };
}

export function databaseOf(dataDir: string): string {
  return join(dataDir, 'member', 'snap', 'db');
}

/** Returns the history of a data directory, and its alarms. */
export function historyOf(dataDir: string): string {
  using file = BoltFile.open(databaseOf(dataDir));
  const cursor = file.bucket('key')!.cursor();
  let history = '';
  for (let found = cursor.first(); found; found = cursor.next()) {
    history += Buffer.from(scanKeyValue(cursor.value).key).toString();
  }
  return [history, ...readStoreInfo(file).alarms.map(({ alarm }) => alarm)].join(' ');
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

function storeOf(history: string, path: string, isAlarmed = false): string {
  writeModelStore(path, rowsOf(history), { pageSize: 4_096 });
  if (isAlarmed) addAlarm(path);
  return path;
}

function addAlarm(path: string): void {
  using writer = BoltWriter.open(path);
  // etcdserverpb.AlarmMember: member 9, CORRUPT.
  writer.replaceBucket('alarm', [{ key: Buffer.from([0x08, 9, 0x10, 2]), value: Buffer.alloc(0) }]);
  writer.commit({ sync: false });
}
