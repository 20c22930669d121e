import { writeFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import {
  etcdVersions,
  eventually,
  missingBinary,
  NIGHTLY_ONLY,
  planMembers,
  skipFor,
  startEtcd,
  tempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { EtcdCluster, EtcdMember, openEtcd3 } from './index.ts';
import { WatchRows } from './testing/index.ts';

const code = (name: string) => expect.objectContaining({ code: name });

async function enableAuth(etcd: TestEtcd): Promise<void> {
  await etcd.etcdctl('user', 'add', 'root:geheim');
  await etcd.etcdctl('user', 'grant-role', 'root', 'root');
  await etcd.etcdctl('role', 'add', 'reader');
  await etcd.etcdctl('role', 'grant-permission', 'reader', 'read', '', '--from-key=true');
  await etcd.etcdctl('user', 'add', 'reader:nur-lesen');
  await etcd.etcdctl('user', 'grant-role', 'reader', 'reader');
  await etcd.etcdctl('auth', 'enable');
}

test('no call stops the member of 3.4 in a cluster that is half upgraded', skipFor(NIGHTLY_ONLY), async (context) => {
  for (const line of ['3.4', '3.5']) {
    if (!etcdVersions().some((version) => version.startsWith(line))) context.skip(missingBinary('etcd', line));
  }
  await using dir = tempDir();
  const plans = await planMembers(2, dir.path);
  // A client that has seen a newer cluster at this address must not rely on that.
  await using earlier = await startEtcd({ version: '3.5', members: [{ ...plans[0]!, dataDir: dir.file('earlier') }] });
  using lasting = new EtcdMember(earlier.endpoint, { endpoints: earlier.endpoints });
  expect(await lasting.authStatus()).toBeDefined();
  await earlier.kill();
  await using old = await startEtcd({ version: '3.4', members: plans });
  await old.members[0]!.kill();
  await using upgraded = await startEtcd({ version: '3.5', members: [plans[0]!] });
  await eventually(() => lasting.status());
  expect(await lasting.authStatus()).toBeUndefined();
  for (const endpoints of [upgraded.endpoints, old.endpoints]) {
    await using cluster = await EtcdCluster.connect({ endpoints });
    expect(await cluster.members()[0]!.authStatus()).toBeUndefined();
    expect(await cluster.checkRights()).toEqual([]);
    expect(await cluster.authState()).toMatchObject({ authEnabled: false, isProposal: false });
  }
  // The old member answers this only after it has applied all earlier proposals.
  using member = new EtcdMember(old.endpoints[1]!, { endpoints: old.endpoints });
  await member.linearizableRead();
});

describe.each(etcdVersions())('auth of etcd %s', (version) => {
  test('logs in, again after the token expired, and reads the password again', async () => {
    await using etcd = await startEtcd({ version });
    await using dir = tempDir();
    const passwordFile = dir.file('password');
    await writeFile(passwordFile, 'geheim\n');
    const access = { endpoints: etcd.endpoints, auth: { username: 'root', passwordFile } };
    // Auth is still off: the credentials do no harm.
    using early = new EtcdMember(etcd.endpoint, access);
    await early.linearizableRead();
    const client = await openEtcd3(access);
    await client.put('early').value('1');
    await enableAuth(etcd);
    await early.hashKV();
    expect(await client.get('early')).toBe('1');

    await using cluster = await EtcdCluster.connect(access);
    const member = await cluster.pickForSnapshot();
    for (const call of ['unary', 'snapshot', 'watch'] as const) {
      await forgetTokens(etcd, member);
      if (call === 'unary') expect((await member.hashKV()).hash).toBeGreaterThan(0);
      if (call === 'snapshot') for await (const part of member.snapshot()) expect(part.length).toBeGreaterThan(0);
      if (call === 'watch') {
        const rows = new WatchRows();
        const watch = member.watch({ startRevision: 1, sink: rows });
        await eventually(() => rows.createdAt.length === 1);
        watch.cancel();
        expect(await watch.closed).toEqual({ kind: 'aborted' });
      }
    }

    await client.user('root').setPassword('neu');
    await writeFile(passwordFile, 'neu');
    await forgetTokens(etcd, member);
    expect((await member.linearizableRead()).revision).toBeGreaterThan(0);
    expect(await client.get('early')).toBe('1');
    client.close();
    if (!version.startsWith('3.4.')) expect((await member.authStatus())!.authRevision).toBeGreaterThan(1);
  });

  test('wrong credentials, none, and insufficient rights', async () => {
    await using etcd = await startEtcd({ version });
    await enableAuth(etcd);
    const { endpoint, endpoints } = etcd;
    using wrong = new EtcdMember(endpoint, { endpoints, auth: { username: 'root', password: 'falsch' } });
    await expect(wrong.linearizableRead()).rejects.toThrow(code('ETCD_AUTH'));
    using foreign = new EtcdMember(endpoint, { endpoints });
    await expect(foreign.linearizableRead()).rejects.toThrow(code('ETCD_AUTH'));
    await expect(foreign.hashKV()).rejects.toThrow(code('ETCD_AUTH'));
    expect(await foreign.watch({ startRevision: 1, sink: new WatchRows() }).closed).toMatchObject({
      kind: 'error',
      error: { code: 'ETCD_AUTH' },
    });
    using reader = new EtcdMember(endpoint, { endpoints, auth: { username: 'reader', password: 'nur-lesen' } });
    await reader.linearizableRead();
    const rows = new WatchRows();
    const watch = reader.watch({ startRevision: 1, sink: rows });
    await eventually(() => rows.createdAt.length === 1);
    watch.cancel();
    await expect(reader.snapshot()[Symbol.asyncIterator]().next()).rejects.toThrow(code('ETCD_AUTH'));
    using unreadable = new EtcdMember(endpoint, {
      endpoints,
      auth: { username: 'root', passwordFile: '/nowhere/at/all' },
    });
    await expect(unreadable.linearizableRead()).rejects.toThrow('/nowhere/at/all');
  });
});

/**
 * Simple tokens exist only in etcd's memory, so a restart invalidates them. Status needs no token and therefore shows when the connection
 * is back.
 */
async function forgetTokens(etcd: TestEtcd, member: EtcdMember): Promise<void> {
  await etcd.restart();
  await eventually(() => member.status());
}
