import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openStore, type ObjectStore } from '@etcd-ops/core';
import { undescribedPaths } from '@etcd-ops/docs';
import {
  freePorts,
  missingMinio,
  missingServers,
  skipFor,
  startEtcd,
  startMinio,
  tempDir,
  type LocalMinio,
  type MinioUser,
  type TempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  beforeSuite,
  CHINESE,
  expectChineseFailure,
  expectFailure,
  Keys,
  runCli,
  startDaemon,
  type CliResult,
  type HashKV,
} from '../fixture/index.ts';
import { readOnlyActions } from './read-only-actions.ts';

const SET_UP = join(import.meta.dirname, '..', '..', '..', 'deploy', 'buckets');
const BUCKET = 'etcd-backups';
const DAY_MS = 86_400_000;

interface Listed {
  restorable: { to: number }[];
  protection: { ranges: { to: number; until?: string }[] };
}

/** Follows docs/operations/locked-buckets.md with the files of deploy/buckets. The tests build on each other. */
describe('a bucket with compliance locks on MinIO', skipFor(missingMinio() ?? missingServers()), () => {
  let scratch: TempDir;
  let minio: LocalMinio;
  let etcd: TestEtcd;
  let daemonUser: MinioUser;
  let reader: MinioUser;
  let asDaemon: ObjectStore;
  let state: HashKV;
  let asOf: string;

  const storeFlags = (user = daemonUser): string[] => [
    ...['--storage-provider', 'S3', '--bucket', BUCKET, '--cluster-name', 'prod'],
    ...['--store-endpoint', minio.endpoint, '--store-credentials-dir', user.directory],
  ];
  const run = async (...args: string[]): Promise<CliResult> =>
    await runCli([...args, ...storeFlags()], { cwd: scratch.path });
  const json = async <Document>(command: string, ...args: string[]): Promise<Document> => {
    const { exitCode, stdout, stderr } = await run(command, ...args, '-o', 'json');
    expect(exitCode, stderr).toBe(0);
    expect(undescribedPaths(command, JSON.parse(stdout))).toEqual([]);
    return JSON.parse(stdout) as Document;
  };
  const keys = async (): Promise<string[]> => {
    const found: string[] = [];
    for await (const { key } of asDaemon.list('prod/')) found.push(key);
    return found;
  };
  const findings = async (...args: string[]): Promise<Record<string, string>> => {
    const { stdout } = await run('check', '--no-etcd', '-o', 'json', ...args);
    const found = (JSON.parse(stdout) as { findings: { id: string; level: string; why: string }[] }).findings;
    return Object.fromEntries(found.map(({ id, level, why }) => [id, `${level}: ${why}`]));
  };

  beforeSuite(async (owned) => {
    scratch = owned.use(tempDir());
    minio = owned.use(await startMinio());
    etcd = owned.use(await startEtcd());
    await minio.mc('mb', '--with-lock', `minio/${BUCKET}`);
    await minio.mc('retention', 'set', '--default', 'compliance', '30d', `minio/${BUCKET}`);
    daemonUser = await minio.addUser('daemon', readFileSync(join(SET_UP, 's3-daemon-policy.json'), 'utf8'));
    const Resource = [`arn:aws:s3:::${BUCKET}`, `arn:aws:s3:::${BUCKET}/prod/*`];
    const Statement = [{ Effect: 'Allow', Action: readOnlyActions('s3'), Resource }];
    reader = await minio.addUser('reader', JSON.stringify({ Version: '2012-10-17', Statement }));
    const credentials = { directory: daemonUser.directory };
    asDaemon = await openStore({ provider: 'S3', bucket: BUCKET, endpoint: minio.endpoint, credentials });
    owned.defer(async () => await asDaemon.close?.());
  });

  test('an empty bucket lets a new cluster begin', async () => {
    const { exitCode, stderr } = await run('ensure', '--allow-new', '--data-dir', 'first');
    expect(exitCode, stderr).toBe(0);
  });

  test('the daemon keeps its newest full locked beyond the time that the upload gave it', async () => {
    await etcd.etcdctl('put', 'before', 'the full');
    const stateDir = scratch.file('state');
    const reach = ['--endpoints', etcd.endpoint, '--state-dir', stateDir];
    await using daemon = await startDaemon(['--extend-locks', ...reach, ...storeFlags()], { stateDir });
    await daemon.tasks.runTask('gc');
    await daemon.printed('Extended the locks of backups');
    const full = (await keys()).find((key) => key.endsWith('.db'))!;
    expect((await asDaemon.objectLock!(full))!.retainUntilMs! % DAY_MS).toBe(0);
    const live = new Keys(etcd);
    for (let round = 0; round < 2; round++) {
      for (let index = 0; index < 4; index++) await live.put(`key-${index}`, `value-${round}`);
      await daemon.tasks.store(await live.delete(`key-${round}`));
    }
    state = await new Keys(etcd).hashKV();
    daemon.child.kill('SIGTERM');
    expect((await daemon.result).exitCode, daemon.errors()).toBe(0);
  });

  test('list and check show the protection, and no change by others', async () => {
    const { restorable, protection } = await json<Listed>('list');
    expect(restorable.at(-1)!.to).toBe(state.revision);
    expect(protection.ranges.at(-1)!.to).toBe(state.revision);
    for (const { until } of protection.ranges) expect(Date.parse(until!)).toBeGreaterThan(Date.now() + 29 * DAY_MS);
    expect(await findings()).toMatchObject({
      'backup.changes': expect.stringMatching(/^ok/),
      'backup.protection': expect.stringMatching(new RegExp(`^ok: revision ${state.revision} is protected until`)),
    });
  });

  test("the daemon's key cannot remove a version, nor lock one for years", async () => {
    await expect(
      minio.mcAs(daemonUser, 'rm', '--recursive', '--force', '--versions', `minio/${BUCKET}/prod/`),
    ).rejects.toThrow(/Denied/);
    await expect(minio.mcAs(daemonUser, 'retention', 'clear', '--default', `minio/${BUCKET}`)).rejects.toThrow(
      /Denied/,
    );
    expectFailure(await run('protect', '--until', '400d', '--yes'), {
      code: 'STORE_DENIED',
      exitCode: 9,
      says: /were not extended/,
    });
  });

  test('with only the newest delta deleted, no older state passes for the newest', async () => {
    const newest = (await keys()).filter((key) => new RegExp(`/delta/\\d+-0*${state.revision}-`).test(key));
    const contents = await Promise.all(newest.map((key) => asDaemon.get(key)));
    await asDaemon.delete(newest);
    const says = new RegExp(`deleted backups reach revision ${state.revision}\\.`);
    const expected = { code: 'NEWEST_NOT_RESTORABLE', exitCode: 5, says, remedy: /--store-as-of/ };
    for (const user of [daemonUser, reader]) {
      expectFailure(await runCli(['restore', '--data-dir', scratch.file('never'), ...storeFlags(user)]), expected);
    }
    const older = await run('restore', '--allow-older', '--data-dir', 'older');
    expect(older.exitCode, older.stderr).toBe(0);
    expect(older.stdout + older.stderr).toContain('There are backups newer than this state');
    for (const [at, key] of newest.entries()) await asDaemon.put(key, contents[at]!);
    await json('restore', '--plan', '--data-dir', 'never');
  });

  test('after every object was overwritten and deleted, the error names the last whole moment', async () => {
    const all = await keys();
    for (const key of all) await asDaemon.put(key, Buffer.from('scrambled'));
    const damaged = await run('restore', '--data-dir', 'never');
    await asDaemon.delete(all);
    const says = new RegExp(`last intact at (\\S+), up to revision ${state.revision}$`);
    expectFailure(damaged, { code: 'MANIFEST_DAMAGED', exitCode: 4, says });
    const missing = await run('list');
    expectFailure(missing, { code: 'NO_BACKUP', exitCode: 6, says, remedy: /--store-as-of/ });
    asOf = /--store-as-of (\S+Z)/.exec(missing.stderr)![1]!;
    expect(await findings()).toMatchObject({ 'backup.changes': expect.stringMatching(`^fail: .*${asOf}`) });
  });

  test('ensure --allow-new begins no new cluster', async () => {
    const args = ['ensure', '--allow-new', '--data-dir', scratch.file('lost'), ...storeFlags()];
    const expected = { code: 'NO_BACKUP', exitCode: 6, says: /Refusing to start a new, empty cluster/ };
    expectChineseFailure(await runCli(args, { env: CHINESE }), expected);
    expect(await asDaemon.versions!.isHidden('prod/cluster.json')).toBe(true);
    expect(await asDaemon.versions!.isHidden('prod/never.json')).toBe(false);
  });

  test("the restore as of that moment has etcd's HashKV, with the manual's read-only permissions", async () => {
    const restore = [
      'restore',
      '--no-bump',
      '--store-as-of',
      asOf,
      '--data-dir',
      scratch.file('restored'),
      ...storeFlags(reader),
    ];
    const { exitCode, stderr } = await runCli(restore);
    expect(exitCode, stderr).toBe(0);
    await using restored = await startEtcd({ dataDir: scratch.file('restored') });
    expect(await new Keys(restored).hashKV()).toEqual(state);
  });

  test('status shows that moment without a daemon', async () => {
    const { exitCode, stdout, stderr } = await run('status', '--store-as-of', asOf, '--verbose');
    expect(exitCode, stderr).toBe(0);
    expect(stdout).toContain(`to ${state.revision} of timeline 1`);
  });

  test('recover quorum plans the new cluster from that moment', async () => {
    const nowhere = `http://127.0.0.1:${(await freePorts(1))[0]}`;
    const lost = ['--endpoints', nowhere, '--initial-cluster', `m1=${nowhere}`, '--state-dir', 'recovery'];
    const elsewhere = ['--start-data-dir', scratch.file('none'), '--plan', '-o', 'json'];
    const { exitCode, stdout, stderr } = await run('recover', 'quorum', '--store-as-of', asOf, ...lost, ...elsewhere);
    expect(exitCode, stderr).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ revision: state.revision });
  });

  test('the hidden versions can be locked for longer, and rescued into a clean place', async () => {
    const until = new Date(Math.ceil(Date.now() / 1000) * 1000 + 31.5 * DAY_MS).toISOString();
    const { protection } = await json<Pick<Listed, 'protection'>>(
      'protect',
      '--store-as-of',
      asOf,
      '--until',
      until,
      '--yes',
    );
    expect(protection.ranges).toEqual([expect.objectContaining({ to: state.revision, until })]);
    await json('copy', '--store-as-of', asOf, '--to-bucket', 'rescued');
    const verified = await runCli(['verify', '--bucket', 'rescued', '--cluster-name', 'prod'], { cwd: scratch.path });
    expect(verified.exitCode, verified.stdout + verified.stderr).toBe(0);
  });
});
