import { mkdirSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  BoltFile,
  decodeManifest,
  encodeManifest,
  fullKey,
  hashKV,
  LocalStore,
  manifestKey,
  planRestore,
  planRetention,
  retentionPolicyOf,
  readInventory,
  readLeases,
  readStoreInfo,
  restorableRanges,
  scanKeyValue,
  type HashKVResult,
} from '@etcd-ops/core';
import { HARD_LOAD_FLAGS, hardLoad } from '@etcd-ops/etcd-client/testing';
import {
  skipFor,
  etcdVersions,
  findBinary,
  missingBinary,
  planMembers,
  initialClusterOf,
  startEtcd,
  tempDir,
  type TempDir,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, runCli, type CliResult } from '../fixture/index.ts';
import { CLUSTER, putDeltas, putFull } from '../restore/recorded-history.ts';

/** The ten faults of the tool that ours replaces, with the numbers that the project gave them: none of them may occur here. */
const version = etcdVersions().findLast((found) => found.startsWith('3.5.')) ?? etcdVersions().at(-1);
const reason = version === undefined ? missingBinary('etcd') : undefined;
const AUTH = { username: 'root', password: 'secret' };
const LARGE_TXN_OPS = 700;

describe('the ten faults of the Go etcd-ops', skipFor(reason), () => {
  let scratch: TempDir;
  let first: string;
  let second: string;
  let copies = 0;

  /** An etcd with auth; a snapshot, then leases and transactions of hundreds of operations, then another snapshot. */
  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    [first, second] = [scratch.file('s1.db'), scratch.file('s2.db')];
    await using etcd = await startEtcd({ version: version!, extraFlags: HARD_LOAD_FLAGS });
    const load = { endpoints: etcd.endpoints, valueBytesMax: 20_000, without: ['leaseExpire', 'compact'] } as const;
    await hardLoad({ ...load, seed: 41, operations: 60 });
    const user = ['--user', `${AUTH.username}:${AUTH.password}`];
    await etcd.etcdctl('user', 'add', `${AUTH.username}:${AUTH.password}`);
    await etcd.etcdctl('user', 'grant-role', 'root', 'root');
    await etcd.etcdctl('auth', 'enable');
    await etcd.etcdctl(...user, 'snapshot', 'save', first);
    await hardLoad({ ...load, seed: 42, operations: 80, txnOpsMax: LARGE_TXN_OPS, client: { auth: AUTH } });
    await etcd.etcdctl(...user, 'put', 'the-last', 'of-all');
    await etcd.etcdctl(...user, 'snapshot', 'save', second);
  });

  /** Creates a repository of the first snapshot and the deltas up to the second. */
  async function repository(options: { levels?: string[]; deltasFrom?: number } = {}): Promise<{
    bucket: string;
    store: LocalStore;
    flags: string[];
    after: number;
    head: number;
    deltas: string[];
  }> {
    const bucket = scratch.file(`bucket-${copies++}`, ...(options.levels ?? []));
    const store = new LocalStore(bucket);
    const after = await putFull(store, first, { etcdVersion: version! });
    const deltas = await putDeltas(store, second, { after: after + (options.deltasFrom ?? 0), revisionsEach: 30 });
    const flags = ['--bucket', bucket, '--cluster-name', CLUSTER];
    return { bucket, store, flags, after, head: revisionOf(second), deltas };
  }

  async function restored(flags: string[], ...more: string[]): Promise<{ result: CliResult; db: string }> {
    const dataDir = scratch.file(`restored-${copies++}`);
    const result = await runCli(['restore', '--no-bump', ...flags, '--data-dir', dataDir, '-o', 'json', ...more]);
    return { result, db: join(dataDir, 'member', 'snap', 'db') };
  }

  test('1: compact never changes a directory that existed before', async () => {
    const { flags, bucket } = await repository();
    mkdirSync(scratch.file('precious', 'default.etcd'), { recursive: true });
    writeFileSync(scratch.file('precious', 'default.etcd', 'data'), 'of a live etcd');
    const data = ['--data-dir', scratch.file('precious', 'default.etcd')];
    const ranges = restorableRanges(await readInventory(new LocalStore(bucket), CLUSTER));
    const result = await runIn(scratch.file('precious'), 'compact', ...flags, ...data, '-o', 'json');
    expect(result.exitCode, result.stderr).toBe(0);
    expect(readFileSync(scratch.file('precious', 'default.etcd', 'data'), 'utf8')).toBe('of a live etcd');
    expect(readdirSync(scratch.file('precious'))).toEqual(['default.etcd']);

    // There is one more full and nothing is missing; it restores to the same state as the chain.
    const inventory = await readInventory(new LocalStore(bucket), CLUSTER);
    expect(inventory.timelines[0]!.fulls.map(({ manifest }) => manifest.cause)).toEqual(['schedule', 'compact']);
    expect(inventory.timelines[0]!.deltas.length).toBeGreaterThan(1);
    // The restorable ranges are unchanged, because the cluster itself was not read again.
    expect(restorableRanges(inventory)).toEqual(ranges);
    const { key } = JSON.parse(result.stdout) as { key: string };
    const compacted = await restored(flags, '--snapshot', key);
    const head = revisionOf(second);
    expect(await hashAt(compacted.db, head, head)).toEqual(await hashAt(second, head, head));
    expect(readdirSync(bucket)).toEqual([CLUSTER]);
    const again = await runCli(['compact', ...flags]);
    expect(again.exitCode, again.stderr).toBe(3);
  });

  test('2: a failed upload never counts as a backup', async (context) => {
    if (findBinary('nats-server') === undefined) return context.skip(missingBinary('nats-server'));
    await using etcd = await startEtcd({ version: version! });
    await etcd.etcdctl('put', 'key', 'value');
    const bucket = scratch.file('refusing');
    mkdirSync(bucket);
    // A file is at the path of the cluster's folder: each write fails.
    writeFileSync(join(bucket, 'blocked'), '');
    const flags = ['--bucket', bucket, '--cluster-name', 'blocked'];
    const failed = await runCli(['snapshot', '--once', '--endpoints', etcd.endpoint, ...flags, '--log-level', 'error']);
    expect(failed.exitCode, failed.stderr).toBe(9);
    rmSync(join(bucket, 'blocked'));
    const listed = await runCli(['list', ...flags]);
    expect(listed.exitCode, listed.stderr).toBe(6);
    // The next run starts at a point where nothing was lost.
    const saved = await runCli(['snapshot', '--once', '--endpoints', etcd.endpoint, ...flags, '--log-level', 'error']);
    expect(saved.exitCode, saved.stderr).toBe(0);
    const { result, db } = await restored(flags);
    expect(result.exitCode, result.stderr).toBe(0);
    expect(revisionOf(db)).toBe(2);
  });

  test("3: a cluster whose name starts like another one's never sees its backups", async () => {
    const { store, head } = await repository();
    await storeAs(store, second, 'prod-2');
    const [own, other] = await Promise.all([readInventory(store, 'prod'), readInventory(store, 'prod-2')]);
    expect(own.timelines[0]!.fulls).toHaveLength(1);
    expect(other.timelines[0]!.fulls).toHaveLength(1);
    expect(other.timelines[0]!.deltas).toEqual([]);
    expect(planRestore(own, { kind: 'latest' })).toMatchObject({ cluster: 'prod', revision: head });
    const { remove } = planRetention(own, retentionPolicyOf({ maxBackups: 1, deltaRetention: 'newest-chain' }), {
      nowMs: Date.now() + 1e10,
      orphanGraceMs: 0,
    });
    expect(remove.flatMap(({ keys }) => keys).filter((key) => !key.startsWith('prod/'))).toEqual([]);
  });

  test('4: a bucket with many nested folders is listed and restored like any other', async () => {
    const { flags, head } = await repository({ levels: ['data', 'backup', 'of', 'all', 'our.clusters'] });
    const listed = await runCli(['list', ...flags, '-o', 'json']);
    expect(JSON.parse(listed.stdout)).toMatchObject({ restorable: [{ to: head }] });
    const { result, db } = await restored(flags);
    expect(result.exitCode, result.stderr).toBe(0);
    expect(revisionOf(db)).toBe(head);
  });

  test('5: deltas that overlap the full are clipped, and a gap is found before anything is written', async () => {
    const { flags, head, deltas, bucket } = await repository({ deltasFrom: -40 });
    const whole = await restored(flags);
    expect(whole.result.exitCode, whole.result.stderr).toBe(0);
    expect(await hashAt(whole.db)).toEqual(await hashAt(second));

    rmSync(join(bucket, deltas.at(-2)!));
    const beyond = await restored(flags, '--revision', String(head));
    expect(beyond.result.exitCode, beyond.result.stderr).toBe(5);
    expect(readdirSync(scratch.path).filter((name) => name.endsWith('.part'))).toEqual([]);
    const newest = await restored(flags);
    expect(newest.result.exitCode, newest.result.stderr).toBe(5);
    expect(newest.result.stderr).toContain('NEWEST_NOT_RESTORABLE');
    expect(readdirSync(scratch.path).filter((name) => name.endsWith('.part'))).toEqual([]);
    const latest = await restored(flags, '--allow-older');
    expect(latest.result.exitCode, latest.result.stderr).toBe(0);
    expect((JSON.parse(latest.result.stdout) as { warnings: string[] }).warnings.join()).toContain(
      'There are backups newer than this state',
    );
  });

  test('6: one of three members is restored with deltas under any name, without quorum or port', async () => {
    const { flags } = await repository();
    const members = 'infra0=http://10.0.0.1:2380,infra1=http://10.0.0.2:2380,infra2=http://10.0.0.3:2380';
    const { result, db } = await restored(flags, '--name', 'infra1', '--initial-cluster', members);
    expect(result.exitCode, result.stderr).toBe(0);
    expect((JSON.parse(result.stdout) as { deltas: number }).deltas).toBeGreaterThan(1);
    expect(await hashAt(db)).toEqual(await hashAt(second));
  });

  test('7: transactions of hundreds of operations, auth and leases survive a restore', async () => {
    const { flags } = await repository();
    expect(largestRevision(second)).toBeGreaterThan(128);
    const [plan] = await planMembers(1, scratch.file('booted'));
    const members = [
      '--name',
      'm1',
      '--initial-cluster',
      initialClusterOf([plan!]),
      '--initial-cluster-token',
      'seven',
    ];
    const { result, db } = await restored(flags, ...members);
    expect(result.exitCode, result.stderr).toBe(0);
    expect(await hashAt(db)).toEqual(await hashAt(second));
    expect(leasesOf(db)).toEqual(expect.arrayContaining(leasesOf(second)));
    const dataDir = join(db, '..', '..', '..');
    await using etcd = await startEtcd({ version: version!, members: [{ ...plan!, dataDir }], token: 'seven' });
    const user = ['--user', `${AUTH.username}:${AUTH.password}`];
    expect((await etcd.etcdctl(...user, 'get', 'the-last', '--print-value-only')).trim()).toBe('of-all');
    await expect(etcd.etcdctl('get', 'the-last')).rejects.toThrow(/user name is empty/);
  });

  test('8: an incomplete full is no backup, and a truncated full is reported and avoided', async () => {
    const { flags, store, bucket, head } = await repository();
    const key = await putFullAgain(store, second);
    truncateSync(join(bucket, key), 5_000);
    const cut = await restored(flags);
    expect(cut.result.exitCode, cut.result.stderr).toBe(0);
    expect(revisionOf(cut.db)).toBe(head);
    const listed = await runCli(['list', ...flags]);
    expect(listed.stdout).toContain(`Damaged: ${key}`);
    rmSync(join(bucket, manifestKey(key)));
    const half = await runCli(['list', ...flags]);
    expect(half.stdout).toContain(`Incomplete: ${key}`);
    expect((await restored(flags)).result.exitCode).toBe(0);
  });

  test('9: compact without a backup reports that, and leaves no files in the working directory', async () => {
    mkdirSync(scratch.file('cwd'));
    const result = await runIn(
      scratch.file('cwd'),
      'compact',
      '--bucket',
      scratch.file('no-such'),
      '--cluster-name',
      'prod',
    );
    expect(result.exitCode, result.stderr).toBe(6);
    expect(readdirSync(scratch.file('cwd'))).toEqual([]);
    expect(readdirSync(scratch.path)).not.toContain('no-such');
  });

  test('10: a flag and its value in one word are detected; our generated files have one word per flag', async () => {
    const wrong = await runCli(['list', '--cluster-name dev130']);
    expect(wrong.exitCode).toBe(2);
    expect(wrong.stderr).toContain('--cluster-name');
    const { flags } = await repository();
    const start = scratch.file('start');
    const { result } = await restored(flags, '--start-files', start);
    expect(result.exitCode, result.stderr).toBe(0);
    const pod = readFileSync(join(start, 'default', 'etcd-pod.yaml'), 'utf8');
    const words = [...pod.matchAll(/^ +- (--.*)$/gm)].map((match) => match[1]!);
    expect(words.length).toBeGreaterThan(8);
    for (const word of words) expect(word).toMatch(/^--[a-z-]+=\S+$/);
  });
});

function revisionOf(path: string): number {
  using file = BoltFile.open(path);
  return readStoreInfo(file).revision;
}

async function hashAt(path: string, revision?: number, compactRevision?: number): Promise<HashKVResult> {
  using file = BoltFile.open(path);
  return await hashKV(file, { revision, compactRevision });
}

function leasesOf(path: string): string[] {
  using file = BoltFile.open(path);
  return [...readLeases(file).keys()].map((id) => BigInt.asUintN(64, id).toString(16)).toSorted();
}

/** Returns the largest number of rows in one revision. */
function largestRevision(path: string): number {
  using file = BoltFile.open(path);
  const counts = new Map<number, number>();
  const cursor = file.bucket('key')!.cursor();
  for (let found = cursor.first(); found; found = cursor.next()) {
    const main = Number(cursor.key.readBigUInt64BE(0));
    if (cursor.key.length === 17) scanKeyValue(cursor.value);
    counts.set(main, (counts.get(main) ?? 0) + 1);
  }
  return Math.max(...counts.values());
}

/** Stores the same snapshot as a full snapshot of another cluster. */
async function storeAs(store: LocalStore, snapshot: string, cluster: string): Promise<void> {
  const temporary = new LocalStore(`${snapshot}.as-${cluster}`);
  await putFull(temporary, snapshot, { etcdVersion: '3.5.16' });
  const [entry] = (await readInventory(temporary, CLUSTER)).timelines[0]!.fulls;
  const manifest = decodeManifest(await temporary.get(manifestKey(entry!.key)));
  const { timeline, revision, codec } = manifest;
  const key = fullKey({ cluster, timeline, revision, codec, createdAtMs: entry!.createdAtMs });
  await store.put(key, readFileSync(snapshot));
  await store.put(manifestKey(key), encodeManifest({ ...manifest, cluster }));
}

async function putFullAgain(store: LocalStore, snapshot: string): Promise<string> {
  await putFull(store, snapshot, { etcdVersion: '3.5.16' });
  return (await readInventory(store, CLUSTER)).timelines[0]!.fulls.at(-1)!.key;
}

function runIn(cwd: string, ...args: string[]): Promise<CliResult> {
  return runCli(args, { cwd });
}
