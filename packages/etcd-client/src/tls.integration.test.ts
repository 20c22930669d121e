import dns from 'node:dns';
import { copyFile, readFile, rm, writeFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, test, vi, type TestContext } from 'vitest';
import { createAuthority, etcdVersions, eventually, missingBinary, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { bodyOf, EtcdCluster, EtcdMember, getFromEtcd, openEtcd3, type EtcdTlsAccess } from './index.ts';
import { WatchRows } from './testing/index.ts';

const code = (name: string) => expect.objectContaining({ code: name });
const says = (name: string, text: string) =>
  expect.objectContaining({ code: name, message: expect.stringContaining(text) });

function skipWithout(context: TestContext): void {
  if (etcdVersions().length === 0) context.skip(missingBinary('etcd'));
}

test('a name with a final dot works on each kind of connection', async (context) => {
  skipWithout(context);
  await using dir = tempDir();
  const tls = createAuthority(dir.path, 'good').issue('member');
  await using etcd = await startEtcd({ tls: { ...tls, clientCertAuth: true } });
  const endpoint = etcd.endpoint.replace('127.0.0.1', 'localhost.');
  // Not every resolver knows this name without asking a server.
  const loopback = [{ address: '127.0.0.1', family: 4 }];
  const answer = (_host: string, _options: object, done: (error: null, all: object) => void) =>
    setImmediate(done, null, loopback);
  using _called = vi.spyOn(dns, 'lookup').mockImplementation(answer as never);
  using _promised = vi.spyOn(dns.promises, 'lookup').mockResolvedValue(loopback as never);

  await using cluster = await EtcdCluster.connect({ endpoints: [endpoint], tls });
  const client = await openEtcd3({ endpoints: [endpoint], tls });
  await client.put('a').value('1');
  client.close();
  const rows = new WatchRows();
  const watch = cluster.members()[0]!.watch({ startRevision: 1, sink: rows });
  await eventually(() => rows.rows.size === 1);
  watch.cancel();
  expect(await getFromEtcd({ endpoint, tls, path: '/version', timeoutMs: 60_000 }, bodyOf)).toContain('etcdserver');
});

test("etcd's HTTP pages are read with certificates in UTF-16", async (context) => {
  skipWithout(context);
  await using dir = tempDir();
  const good = createAuthority(dir.path, 'good').issue('member');
  await using etcd = await startEtcd({ tls: { ...good, clientCertAuth: true } });
  const tls = { caFile: dir.file('ca.txt'), certFile: dir.file('cert.txt'), keyFile: dir.file('key.txt') };
  for (const name of ['caFile', 'certFile', 'keyFile'] as const) {
    await writeFile(tls[name], `\uFEFF${await readFile(good[name], 'utf8')}`, 'utf16le');
  }
  const request = { endpoint: etcd.endpoint, tls, path: '/version', timeoutMs: 60_000 };
  expect(await getFromEtcd(request, bodyOf)).toContain('etcdserver');
});

describe.each(etcdVersions())('TLS of etcd %s', (version) => {
  test('is verified by default, and a failure names the cause', async (context) => {
    skipWithout(context);
    await using dir = tempDir();
    const authority = createAuthority(dir.path, 'good');
    const good = authority.issue('member');
    const foreign = createAuthority(dir.path, 'foreign').issue('member');
    const old = authority.issue('old', { expired: true });
    await using etcd = await startEtcd({ version, tls: { ...good, clientCertAuth: true } });
    const connect = (tls: EtcdTlsAccess) => EtcdCluster.connect({ endpoints: etcd.endpoints, tls });

    await using cluster = await connect(good);
    const client = await openEtcd3({ endpoints: etcd.endpoints, tls: good });
    await client.put('a').value('1');
    client.close();
    const rows = new WatchRows();
    const watch = cluster.members()[0]!.watch({ startRevision: 1, sink: rows });
    await eventually(() => rows.rows.size === 1);
    watch.cancel();

    // By host name and without a scheme: TLS files imply https.
    const [byName, plain] = [
      etcd.endpoint.replace('https://127.0.0.1', 'localhost'),
      etcd.endpoint.replace('https', 'http'),
    ];
    await using named = await EtcdCluster.connect({ endpoints: [byName], tls: good });
    expect(named.clusterId).toBe(cluster.clusterId);
    const { caFile, certFile, keyFile } = good;
    await using unverified = await connect({ certFile, keyFile, insecureSkipVerify: true });
    expect(unverified.clusterId).toBe(cluster.clusterId);

    await expect(connect({ certFile, keyFile })).rejects.toThrow(says('ETCD_TLS', 'specify the CA file'));
    await expect(connect({ ...good, caFile: foreign.caFile })).rejects.toThrow(
      says('ETCD_TLS', `is not signed by a CA in ${foreign.caFile}`),
    );
    await expect(connect({ caFile })).rejects.toThrow(says('ETCD_TLS', 'the server asks for a client certificate'));
    await expect(connect({ ...foreign, caFile })).rejects.toThrow(says('ETCD_TLS', foreign.certFile));
    await expect(connect({ ...old, caFile })).rejects.toThrow(says('ETCD_TLS', old.certFile));
    await expect(EtcdCluster.connect({ endpoints: [plain] })).rejects.toThrow(says('ETCD_TLS', 'use https://'));

    await expect(connect({ caFile: dir.file('none') })).rejects.toThrow(
      says('ETCD_TLS', `${dir.file('none')} cannot be read: it does not exist`),
    );
    await expect(connect({ caFile, certFile, keyFile: foreign.keyFile })).rejects.toThrow(
      says('ETCD_TLS', `The TLS key ${foreign.keyFile} does not belong to the certificate ${certFile}`),
    );
    await writeFile(dir.file('noise'), 'noise');
    await expect(connect({ caFile: dir.file('noise') })).rejects.toThrow(
      says('ETCD_TLS', 'contains nothing in PEM format'),
    );
    expect(() => new EtcdMember(etcd.endpoint, { endpoints: [], tls: { caFile, certFile } })).toThrow(
      code('CONFIG_INVALID'),
    );
  });

  test('a server with another name, an expired certificate, or without TLS', async (context) => {
    skipWithout(context);
    await using dir = tempDir();
    const authority = createAuthority(dir.path, 'ca');
    const tls = { caFile: authority.caFile };
    // A client that gave Node neither a name nor an address would accept `localhost`.
    const elsewhere = authority.issue('elsewhere', { subjectAltName: 'DNS:localhost,IP:127.0.0.2' });
    const expired = authority.issue('expired', { expired: true });
    const own = authority.issue('server');
    await using etcd = await startEtcd({ version, tls: own });
    for (const [files, text] of [
      [elsewhere, 'the server certificate is for another host name'],
      [expired, 'the server certificate has expired'],
    ] as const) {
      // etcd reads its files again at each handshake.
      await copyFile(files.certFile, own.certFile);
      await copyFile(files.keyFile, own.keyFile);
      await expect(EtcdCluster.connect({ endpoints: etcd.endpoints, tls })).rejects.toThrow(says('ETCD_TLS', text));
      const client = await openEtcd3({ endpoints: etcd.endpoints, tls });
      await expect(client.get('a').string()).rejects.toThrow(/altnames|expired/);
      client.close();
    }
    await using plain = await startEtcd({ version });
    const endpoints = [plain.endpoint.replace('http', 'https')];
    await expect(EtcdCluster.connect({ endpoints, tls })).rejects.toThrow(
      says('ETCD_UNREACHABLE', 'does not speak TLS'),
    );
  });

  test('new files are used while calls continue, invalid ones are reported', async (context) => {
    skipWithout(context);
    await using dir = tempDir();
    const [first, second] = [createAuthority(dir.path, 'first'), createAuthority(dir.path, 'second')];
    const server = first.issue('server');
    const live = { caFile: dir.file('ca.pem'), certFile: dir.file('cert.pem'), keyFile: dir.file('key.pem') };
    const install = async (files: typeof live) => {
      for (const name of ['caFile', 'certFile', 'keyFile'] as const) await copyFile(files[name], live[name]);
    };
    await install(first.issue('client'));
    // etcd reads its certificate again at each handshake, but its CA only when it starts.
    const own = { caFile: dir.file('own-ca.pem'), certFile: dir.file('own.pem'), keyFile: dir.file('own.key') };
    const serve = async (files: typeof live) => {
      for (const name of ['caFile', 'certFile', 'keyFile'] as const) await copyFile(files[name], own[name]);
    };
    await serve(server);
    await using etcd = await startEtcd({ version, tls: { ...own, clientCertAuth: true } });
    const warnings: string[] = [];
    const access = {
      endpoints: etcd.endpoints,
      tls: live,
      onWarning: (error: Error) => void warnings.push(error.message),
    };
    await using cluster = await EtcdCluster.connect(access);
    const member = cluster.members()[0]!;
    const rows = new WatchRows();
    const watch = member.watch({ startRevision: 1, sink: rows });
    await eventually(() => rows.createdAt.length === 1);
    const warned = (text: string) =>
      eventually(
        async () => {
          await member.linearizableRead();
          return warnings.some((warning) => warning.includes(text));
        },
        { intervalMs: 100 },
      );

    // A key that does not match, a missing file, and files that the server refuses: the old connection stays in use.
    await copyFile(server.keyFile, live.keyFile);
    await warned('does not belong to the certificate');
    await rm(live.caFile);
    await warned(`${live.caFile} cannot be read`);
    await install(second.issue('client'));
    await warned('The new TLS files are not used');
    expect(warnings.filter((warning) => warning.includes('does not belong'))).toHaveLength(1);

    // All parties move to the other CA, the server last.
    await serve(second.issue('server'));
    await etcd.restart();
    expect(await watch.closed).toMatchObject({ kind: 'error' });
    await eventually(() => member.linearizableRead(), { intervalMs: 100 });
    const next = new WatchRows();
    const again = member.watch({ startRevision: 1, sink: next });
    await eventually(() => next.createdAt.length === 1);

    // After a certificate renewal by the same CA, the open watch stays on the old connection, without a warning.
    const said = warnings.length;
    await install(second.issue('renewed'));
    for (let calls = 0; calls < 30; calls++) {
      await member.linearizableRead();
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    const client = await openEtcd3({ endpoints: etcd.endpoints, tls: live });
    await client.put('a').value('1');
    client.close();
    await eventually(() => next.rows.size === 1);
    again.cancel();
    expect(warnings).toHaveLength(said);
  });

  test('renewed files end no call that still waits for its connection', async (context) => {
    skipWithout(context);
    await using dir = tempDir();
    const authority = createAuthority(dir.path, 'ca');
    const [server, live, renewed] = ['server', 'client', 'renewed'].map((name) => authority.issue(name));
    await using etcd = await startEtcd({ version, tls: { ...server!, clientCertAuth: true } });
    using member = new EtcdMember(etcd.endpoint, { endpoints: [], tls: live! });
    await copyFile(renewed!.certFile, live!.certFile);
    await copyFile(renewed!.keyFile, live!.keyFile);
    // The files are checked again after two seconds, at the first call.
    await delay(2_100);
    const calls = Array.from({ length: 10 }, async (_, index) => {
      await delay(index * 3);
      return await member.linearizableRead();
    });
    expect(await Promise.all(calls)).toHaveLength(10);
  });
});
