import { readdirSync } from 'node:fs';
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LocalStore, readInventory } from '@etcd-ops/core';
import { undescribedPaths } from '@etcd-ops/docs';
import { EtcdMember, type EtcdAccess } from '@etcd-ops/etcd-client';
import {
  skipFor,
  createAuthority,
  eventually,
  missingServers,
  planMembers,
  startEtcd,
  startNats,
  tempDir,
  type EtcdMemberPlan,
  type TempDir,
  type TestEtcd,
  type TestNats,
} from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import {
  beforeSuite,
  enableAuth,
  expectFailure,
  runCli,
  startDaemon,
  untilMembers,
  untilServing,
  type CliOptions,
  type CliResult,
  type Daemon,
  type RunningCli,
  defaultStateDir,
} from '../fixture/index.ts';
import { startRestorer } from '../fleet/run-services.ts';
import { expectHealthy } from '../observe/expect-healthy.ts';
import { expectStep, isWaiting, runPrintedCommands } from './printed-commands.ts';
import { Writer } from './writer.ts';

const reason = missingServers();
const QUOTA_BYTES = 16 * 1024 * 1024;
const USER = '--user=root:secret';
/** AlarmRequest: action ACTIVATE (1), alarm CORRUPT (2), no member. */
const RAISE_CORRUPT = Buffer.from([0x08, 1, 0x18, 2]);
const KILL_WHEN_SAID = new URL('kill-when-said.ts', import.meta.url).href;

/** One cluster goes through all failures, in this order. Every write that it acknowledged must be there at the end. */
describe('three members with TLS and passwords, backed up over NATS, take writes', skipFor(reason), () => {
  let scratch: TempDir;
  let plans: EtcdMemberPlan[];
  /** Of the user root. */
  let certificate: string[];
  let access: EtcdAccess;

  let etcd: TestEtcd;
  let nats: TestNats;
  let writer: Writer;
  let daemon: Daemon;

  beforeSuite(async (started) => {
    scratch = started.use(tempDir());
    const authority = createAuthority(scratch.path, 'etcd');
    // Without a quorum, etcd accepts the certificate of a user, and no password.
    const root = authority.issue('root');
    const tls = { ...authority.issue('server'), clientCertAuth: true };
    plans = await planMembers(3, scratch.path);
    etcd = started.use(await startEtcd({ members: plans, tls, extraFlags: [`--quota-backend-bytes=${QUOTA_BYTES}`] }));
    nats = started.use(await startNats());
    await etcd.etcdctl('put', 'marked', 'x'.repeat(64));
    await enableAuth(etcd);
    const passwordFile = scratch.file('password');
    await writeFile(passwordFile, 'secret');
    certificate = ['--cacert', root.caFile, '--cert', root.certFile, '--key', root.keyFile];
    const user = ['--etcd-username', 'root', '--etcd-password-file', passwordFile];
    const where = ['--bucket', scratch.file('bak'), '--cluster-name', 'prod', '--endpoints', etcd.endpoints.join(',')];
    const flags = [...where, ...certificate, ...user, '--nats', nats.url, '--state-dir', scratch.file('daemon')];
    // A restored etcd holds each call that has a token of the old one until this limit, and tests stretch the default to minutes.
    daemon = started.use(await startDaemon([...flags, '--etcd-connection-timeout', '3s'], { url: nats.url }));
    access = { endpoints: etcd.endpoints, tls: root };
    writer = started.use(await Writer.start(access));
  });

  /** Endpoints, certificates, user and store come from the fleet. */
  const cli = async (args: readonly string[], options?: CliOptions): Promise<CliResult> =>
    await runCli([...args, '--nats', nats.url, '--cluster-name', 'prod'], options);
  const recover = async (args: readonly string[], options?: CliOptions): Promise<CliResult> =>
    await cli(['recover', ...args, '--yes', '--progress', 'none'], options);
  const alive = (): string =>
    `--endpoints=${etcd.members
      .filter(({ running }) => running)
      .map(({ endpoint }) => endpoint)
      .join(',')}`;
  const memberList = async (): Promise<string> => await etcd.etcdctl(USER, alive(), 'member', 'list');
  const inventory = async () => await readInventory(new LocalStore(scratch.file('bak')), 'prod');
  const documentOf = ({ stdout, stderr }: CliResult): object => {
    expect(stdout, stderr).not.toBe('');
    const document = JSON.parse(stdout) as object;
    expect(undescribedPaths('recover', document)).toEqual([]);
    return document;
  };
  /** What the printed commands do on the host of a member that joins anew. */
  const startAnew = async (name: string): Promise<void> => {
    // etcd asks any of the others for the list, and ends if it is not on it.
    for (const { endpoint } of etcd.members.filter((one) => one.name !== name)) {
      await untilMembers(endpoint, (members) => members.some((one) => one.name === ''), access);
    }
    const member = etcd.members.find((one) => one.name === name)!;
    await member.stop();
    await rename(member.dataDir, `${member.dataDir}.lost`).catch(() => undefined);
    // The member must not be ready before it is a voting member, or while the alarm CORRUPT is raised.
    await member.spawn(['--initial-cluster-state=existing']);
  };

  /** Kills the command once `isReached`. */
  const killWhen = async (args: readonly string[], isReached: () => Promise<boolean> | boolean): Promise<void> => {
    let pid = 0;
    const run = recover(args, { onStarted: ({ child }) => (pid = child.pid!) });
    await eventually(isReached, { timeoutMs: 60_000, intervalMs: 20 });
    process.kill(pid, 'SIGKILL');
    expect((await run).exitCode).toBe(null);
  };

  /** Kills the command when it says that. */
  const killWhenSaid = async (args: readonly string[], said: RegExp): Promise<void> => {
    const env = { NODE_OPTIONS: `--import=${KILL_WHEN_SAID}`, KILL_WHEN_SAID: said.source };
    const { exitCode, stderr } = await recover(args, { env });
    expect(exitCode, stderr).toBe(null);
    expect(stderr).toMatch(said);
  };

  test('only the role root changes members', async () => {
    const reader = ['--endpoints', etcd.endpoint, ...certificate, '--etcd-username', 'reader:reader'];
    const refused = await runCli(['members', 'remove', 'm3', '--yes', '--no-backup', ...reader]);
    expectFailure(refused, {
      code: 'ETCD_AUTH',
      exitCode: 8,
      says: /reader is missing a permission: it needs the role root/,
    });
  });

  test('a member with other data than the majority is replaced, although the command is killed after each step', async () => {
    // Full snapshots are taken from the first follower.
    const damaged = etcd.members[0]!;
    const { name, peerUrl } = damaged;
    await damaged.stop();
    const database = join(damaged.dataDir, 'member', 'snap', 'db');
    const bytes = (await readFile(database)).toString('latin1').replaceAll('x'.repeat(64), 'y'.repeat(64));
    await writeFile(database, Buffer.from(bytes, 'latin1'));
    await damaged.restart();
    const remedy = /etcd-ops recover member m1/;
    expectFailure(await cli(['members', '--hash']), { code: 'PROOF_FAILED', exitCode: 11, says: /data: m1/, remedy });
    const id = new RegExp(`^(\\w+), started, ${name},`, 'm').exec(await memberList())![1]!;
    const before = (await inventory()).timelines.flatMap(({ fulls }) => fulls).length;

    const again = ['member', name, '--peer-urls', peerUrl];
    await killWhenSaid(['member', name], /backed up revision/);
    const fulls = (await inventory()).timelines.flatMap((one) => one.fulls).slice(before);
    expect(fulls.map(({ manifest }) => manifest.memberId)).toEqual([expect.not.stringMatching(id)]);
    // etcd's own check finds the difference as well: from now on, etcd refuses writes.
    using member = new EtcdMember(etcd.endpoints[1]!, access);
    await member.request({ service: 'Maintenance', name: 'Alarm' }, RAISE_CORRUPT);
    await killWhenSaid(again, /was removed/);
    await killWhenSaid(again, /was added/);
    await startAnew(name);
    await untilMembers(etcd.endpoints[1]!, (members) => members.some((one) => one.name === name), access);
    await killWhenSaid(again, /is a learner/);
    expect(documentOf(await recover([...again, '-o', 'json']))).toMatchObject({ steps: ['promote', 'disarm'] });

    await writer.next();
    const { header } = JSON.parse(await etcd.etcdctl(USER, 'get', 'marked', '-w', 'json')) as {
      header: { revision: number };
    };
    await untilServing(etcd.endpoints, access);
    // A member that lags behind does not know the token of a password yet, and a certificate needs none.
    const hashes = await etcd.etcdctl(...certificate, 'endpoint', 'hashkv', `--rev=${header.revision}`);
    expect(new Set(hashes.match(/(?<=, )\d+/g)).size, hashes).toBe(1);
  });

  test('a mistaken delete is taken back', async () => {
    await etcd.etcdctl(USER, 'put', 'shop/order', 'paid');
    const deleted = JSON.parse(await etcd.etcdctl(USER, 'del', 'shop/order', '-w', 'json')) as {
      header: { revision: number };
    };
    await daemon.tasks.store(deleted.header.revision);
    const from = ['--bucket', scratch.file('bak'), '--cluster-name', 'prod', '--cache-dir', scratch.file('cache')];
    const to = ['--endpoints', etcd.endpoints.join(','), ...certificate];
    const undeleted = await runCli(['undelete', 'shop/order', ...from, ...to, '--yes']);
    expect(undeleted.exitCode, undeleted.stderr).toBe(0);
    expect(await etcd.etcdctl(USER, 'get', 'shop/order', '--print-value-only')).toBe('paid\n');
  });

  test('a full database takes writes again, although the command is killed midway', async () => {
    using member = new EtcdMember(etcd.endpoints[0]!, access);
    await writer.fill(member);
    const fulls = async (): Promise<number> => (await inventory()).timelines.flatMap((one) => one.fulls).length;
    const before = await fulls();
    await killWhen(['space'], async () => (await fulls()) > before);
    const done = documentOf(await recover(['space', '-o', 'json'])) as {
      backup: { revision: number };
      compactedTo: number;
    };
    expect(done).toMatchObject({ steps: ['backup', 'compact', 'defragment', 'disarm', 'prove'] });
    expect(done.compactedTo).toBeLessThanOrEqual(done.backup.revision);
    await writer.next();
  });

  test('without a quorum, the restorers on the hosts make one new cluster of the last state, although the command is killed twice', async () => {
    await using restorers = new AsyncDisposableStack();
    for (const { name } of plans) restorers.use(startRestorer(nats.url, { pool: name, root: scratch.path, scratch }));
    await writer.next();
    const acknowledged = await writer.stop();
    // The survivor has every write: a newer data directory would be used instead of the restorers.
    await untilServing([etcd.endpoints[2]!], access);
    await Promise.all([etcd.members[0]!.kill(), etcd.members[1]!.kill()]);
    const refused = await recover(['quorum']);
    expect(refused.stderr).toContain('backed up the last state of the running member');
    expectStep(refused, /--initial-cluster m1=\S+,m2=\S+,m3=/);
    await etcd.kill();
    await rm(plans[0]!.dataDir, { recursive: true });

    const dataDirPattern = join(scratch.path, '{name}.etcd');
    const again = ['quorum', '--initial-cluster', etcd.initialCluster, '--start-data-dir', dataDirPattern];
    const record = async (): Promise<string> =>
      await readFile(
        join(
          defaultStateDir({ storageProvider: 'Local', bucket: scratch.file('bak'), clusterName: 'prod' }),
          'recover-quorum.json',
        ),
        'utf8',
      ).catch(() => '');
    // Before the restorers have accepted the requests, and after it. The record has their ids only until they are done.
    for (const step of [/"attempt"/, /"ids"|"startRevision"/]) {
      await killWhen(again, async () => step.test(await record()));
    }
    const { token } = JSON.parse(await record()) as { token: string };
    const made = documentOf(await recover([...again, '-o', 'json']));
    expect(made).toMatchObject({ members: plans.map(({ name }) => ({ name, pool: name })) });
    const spawned = Promise.withResolvers<RunningCli>();
    const last = recover(again, { onStarted: spawned.resolve });
    const command = await spawned.promise;
    const waits = await command.until(() => isWaiting(command.errors()) && command.errors());
    expect(waits).toContain(`continuing the interrupted recovery ${token}`);
    runPrintedCommands(waits, scratch);
    await etcd.restart();
    const ended = await last;
    expect(ended.exitCode, ended.stderr).toBe(0);
    expect(ended.stderr).toMatch(/all members are running and have the same data \(HashKV at revision \d+\)\n$/);

    expect(acknowledged.length).toBeGreaterThan(100);
    const keys = (await etcd.etcdctl(USER, 'get', 'w/', '--prefix', '--keys-only')).split('\n');
    expect(acknowledged.filter((key) => !keys.includes(key))).toEqual([]);
    const lost = plans.map(({ dataDir }) => readdirSync(dataDir).filter((name) => name.startsWith('member.')));
    expect(lost).toEqual([[], [`member.lost-${token}`], [`member.lost-${token}`]]);

    const written = JSON.parse(await etcd.etcdctl(USER, 'put', 'after', 'v', '-w', 'json')) as {
      header: { revision: number };
    };
    await daemon.tasks.store(written.header.revision);
    await expectHealthy({ targets: [daemon], run: cli });
  });
});
