import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { listProofs, openStore, type ObjectStore } from '@etcd-ops/core';
import {
  createAuthority,
  missingServers,
  QUIET_VARIABLES,
  skipFor,
  startEtcd,
  tempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  beforeSuite,
  bootRestored,
  Keys,
  runCli,
  runCliOk,
  startCli,
  startS3Bucket,
  startWebhook,
  untilRestorable,
  type CliOptions,
  type RunningCli,
  type S3Bucket,
} from '../fixture/index.ts';
import { unlisted } from './listed-differences.ts';
import { missingPrivateDisk, mountPrivateDisk, type PrivateDisk } from './private-disk.ts';

const MIB = 2 ** 20;
/** From this size on, the default reserve is at its maximum of 2 GiB. */
const DISK_BYTES = 20_480 * MIB;
const OF_TESTS = [
  'ETCD_OPS_DISK_RESERVE_BYTES',
  'XDG_STATE_HOME',
  'XDG_CACHE_HOME',
  'GOGC',
  ...Object.keys(QUIET_VARIABLES),
];
/** These settings say where things are, as the flags of each test do. */
const ADDRESS = /^(?:bucket|cluster-name|endpoints|store-endpoint|store-credentials-file)$/;

/** Each test depends on the earlier tests. The real schedules are active, so no test may count full snapshots or deltas. */
describe(
  'a host with only the settings of init, on one disk with its etcd',
  skipFor(missingServers() ?? missingPrivateDisk()),
  () => {
    let disk: PrivateDisk;
    let etcd: TestEtcd;
    let keys: Keys;
    let s3: S3Bucket;
    let store: ObjectStore;
    let host: CliOptions;
    let settings: Record<string, unknown>;
    let daemon: RunningCli;

    const run = async (...args: string[]): Promise<string> => (await runCliOk(args, host)).stdout;
    const fileOf = (name: string): string => disk.outside(join(disk.path, name));

    /** With another program's log, the shrunken disk is large enough for a reserve of 128 MiB. */
    function fillDisk(freeBytes: number): Disposable {
      execFileSync('fallocate', ['--length', '300MiB', fileOf('syslog')]);
      disk.leaveFree(freeBytes);
      return {
        [Symbol.dispose]() {
          rmSync(fileOf('syslog'));
          disk.leaveFree(DISK_BYTES);
        },
      };
    }

    beforeSuite(async (owned) => {
      disk = owned.use(await mountPrivateDisk(DISK_BYTES));
      const authority = createAuthority(owned.use(tempDir()).path, 'etcd');
      const [client, tls] = [authority.issue('client'), { ...authority.issue('member'), clientCertAuth: true }];
      etcd = owned.use(await startEtcd({ dataDir: fileOf('etcd'), fsync: true, tls }));
      keys = new Keys(etcd, client);
      await keys.putAll(
        Array.from({ length: 1_000 }, (_, n) => [`/shop/${n % 100}/${n}`, randomBytes(500).toString('hex')]),
      );
      s3 = owned.use(await startS3Bucket());
      store = await openStore(s3.spec);
      owned.defer(async () => await store.close?.());
      const webhook = owned.use(await startWebhook());
      host = {
        through: [...disk.through, 'env', ...OF_TESTS.flatMap((name) => ['-u', name])],
        env: { HOME: disk.path, TMPDIR: disk.path },
      };
      const init = [
        ...['init', '--yes', '--role', 'host', '--cluster-name', 'prod', '--notify-url', webhook.url],
        ...['--bucket', 's3://backups', '--store-endpoint', s3.spec.endpoint, '--endpoints', etcd.endpoint],
        ...['--cacert', client.caFile, '--cert', client.certFile, '--key', client.keyFile],
      ];
      await runCliOk(init, { ...host, env: { ...host.env, ...s3.variables } });
      const { snapshot, ...common } = parse(readFileSync(fileOf('.config/etcd-ops/config.yaml'), 'utf8')) as {
        snapshot: object;
      };
      settings = { ...common, ...snapshot };
      daemon = owned.use(startCli(['snapshot'], host));
      await daemon.printed('Backing up');
    });

    test('has no setting that test/README.md does not list', () => {
      expect(settings).toMatchObject({
        standby: true,
        preset: 'recommended',
        'encryption-recipients': expect.any(Array),
      });
      expect(unlisted(Object.keys(settings).filter((name) => !ADDRESS.test(name)))).toEqual([]);
    });

    test('stores a change by its own period, and proves a further backup', async () => {
      await untilRestorable(store, 'prod', await keys.put('/shop/7/new', 'only in a delta'));
      await run('backup');
      const edges = (await listProofs(store, 'prod')).filter(({ proof }) => proof === 'edge');
      expect(new Set(edges.map(({ verdict }) => verdict))).toEqual(new Set(['ok']));
      expect(JSON.parse(await run('verify', '--prove', '-o', 'json'))).toMatchObject({
        verdict: 'sound',
        proofs: expect.arrayContaining([expect.objectContaining({ verdict: 'ok' })]),
      });
    });

    test('undeletes keys at once after their deletion', async () => {
      await keys.put('/shop/7/newer', 'in no full');
      const before = await keys.values();
      await keys.deletePrefix('/shop/7/');
      await run('undelete', '--prefix', '/shop/7/', '--yes');
      expect(await keys.values()).toEqual(before);
    });

    test('warns of its disk only near the reserve', async () => {
      const problemsWith = async (freeMib: number): Promise<string[]> => {
        disk.leaveFree(freeMib * MIB);
        const { stdout } = await runCli(['status', '-o', 'json'], host);
        expect(stdout).toContain('"prod"');
        return [...new Set(stdout.match(/(?<=")disk-(?:low|full)(?=")/g))];
      };
      expect(await problemsWith(1_000)).toEqual([]);
      expect(await problemsWith(200)).toEqual(['disk-low']);
      disk.leaveFree(DISK_BYTES);
    });

    test('backs up, proves and undeletes a small database inside the reserve', async () => {
      using _tight = fillDisk(110 * MIB);
      await run('backup');
      expect(JSON.parse(await run('verify', '--prove', '--newest', '-o', 'json'))).toMatchObject({ verdict: 'sound' });
      const before = await keys.values();
      await keys.deletePrefix('/shop/8/');
      await run('undelete', '--prefix', '/shop/8/', '--yes');
      expect(await keys.values()).toEqual(before);
    });

    test('refuses more than a tenth of the free space, with advice that works', async () => {
      await using largeDisk = tempDir();
      {
        using _tight = fillDisk(6 * MIB);
        const refusalOf = async (...args: string[]): Promise<string> => {
          const { exitCode, stderr } = await runCli(args, host);
          expect(exitCode, stderr).toBe(12);
          return stderr.replaceAll(/\s+/g, ' ');
        };
        expect(await refusalOf('backup')).toMatch(
          /needs at least [\d.]+ MB.*Free up space on that disk.*ETCD_OPS_SPOOL_DIR/,
        );
        expect(await refusalOf('get', '/shop/7/new')).toContain('--temp-dir and --cache-dir');
        const folders = ['--temp-dir', largeDisk.path, '--cache-dir', largeDisk.path];
        expect(await run('get', '/shop/7/new', ...folders)).toContain('only in a delta');
      }
      await run('backup');
    });

    test('restores the last write after the loss of etcd, there and on a new machine', async () => {
      await untilRestorable(store, 'prod', await keys.put('/shop/last', 'before the loss'));
      const last = await keys.moment();
      await etcd.members[0]!.kill();

      await run(
        'restore',
        '--no-bump',
        '--data-dir',
        'restored',
        '--name',
        'm1',
        '--initial-cluster',
        'm1=http://127.0.0.1:2380',
      );
      await using restored = await startEtcd({ dataDir: fileOf('restored') });
      expect(await new Keys(restored).moment()).toEqual(last);

      expect((await daemon.stop()).exitCode).toBe(0);
      const bucket = [...s3.flags, '--cluster-name', 'prod'];
      await expect(bootRestored(bucket)).rejects.toThrow('--identity-file');
      await using elsewhere = await bootRestored([...bucket, '--identity-file', fileOf('prod-recovery-key.txt')]);
      expect(await new Keys(elsewhere).moment()).toEqual(last);
    });
  },
);
