import assert from 'node:assert/strict';
import { appendFileSync, copyFileSync, rmSync } from 'node:fs';
import { createAuthority, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { beforeSuite, Keys, UserShell } from '../fixture/index.ts';
import { configOf } from '../init/init-machines.ts';

const NO_CERTIFICATES =
  /This machine has no certificates for etcd[^]*on an etcd host, or pass --cacert, --cert and --key/;
const CHECK = ['check', '--max-age', '25h'];

describe("a workstation without etcd's certificates", skipFor(missingServers()), () => {
  let shell: UserShell;
  let setUp: string;
  let endpoint: string;
  let flags: Record<'ca' | 'right' | 'expired', string[]>;

  beforeSuite(async (owned) => {
    const scratch = owned.use(tempDir());
    const authority = createAuthority(scratch.path, 'etcd');
    const [client, expired] = [authority.issue('client'), authority.issue('old', { expired: true })];
    const etcd = owned.use(await startEtcd({ tls: { ...authority.issue('member'), clientCertAuth: true } }));
    ({ endpoint } = etcd);
    await new Keys(etcd, client).put('/a', 'value');
    const ca = ['--cacert', client.caFile];
    const withPair = ({ certFile, keyFile }: typeof client) => [...ca, '--cert', certFile, '--key', keyFile];
    flags = { ca, right: withPair(client), expired: withPair(expired) };

    // The backups record the paths of the host's certificates, so one of those files is removed afterwards.
    const keyFile = scratch.file('key-of-host.pem');
    copyFileSync(client.keyFile, keyFile);
    const storeFlags = ['--bucket', scratch.file('backups'), '--cluster-name', 'prod'];
    const host = new UserShell(scratch.file('host'), {});
    const backup = await host.run([
      'snapshot',
      '--once',
      ...storeFlags,
      '--endpoints',
      endpoint,
      ...withPair({ ...client, keyFile }),
    ]);
    assert.equal(backup.exitCode, 0, backup.stderr);
    rmSync(keyFile);
    shell = new UserShell(scratch.file('workstation'), {});
    setUp = (await shell.run(['init', '--role', 'workstation', ...storeFlags, '--config', configOf(shell)])).stdout;
  });

  test('is told so by init', () => {
    expect(setUp).toMatch(NO_CERTIFICATES);
  });

  test('is not told so by init if it has SSH hosts, through which undelete reaches etcd', async () => {
    const config = `${configOf(shell)}.with-hosts.yaml`;
    copyFileSync(configOf(shell), config);
    appendFileSync(config, 'ssh: [m1=admin@cp1.invalid]\n');
    const { stdout, stderr, exitCode } = await shell.run(['init', '--role', 'workstation', '--config', config]);
    expect(exitCode, stderr).toBe(0);
    expect(stdout).not.toContain('certificates');
  });

  test('is told so once by check, which still judges the backups', async () => {
    for (const given of [[], flags.ca]) {
      const { stdout, stderr, exitCode } = await shell.run([...CHECK, ...given]);
      expect(exitCode, stdout + stderr).toBe(0);
      expect(stdout).toMatch(NO_CERTIFICATES);
      expect(stdout.match(/certificate/g)).toHaveLength(1);
      expect(stdout).toMatch(/unknown +whether etcd works/);
      expect(stdout).not.toMatch(/CRITICAL|FAIL/);
    }
    expect((await shell.run(['check', '--max-age', '1ms'])).exitCode).toBe(6);
  });

  test.for([['undelete', '/a', '--revision', '2', '--plan'], ['members'], ['backup']])(
    'is told so by %s',
    async (words) => {
      const { stderr, exitCode } = await shell.run(words);
      expect(stderr).toMatch(NO_CERTIFICATES);
      expect(stderr).not.toContain('--use-system-ca');
      expect(exitCode).toBe(8);
    },
  );

  test('fails the check of an etcd that it names, or with an expired certificate', async () => {
    expect((await shell.run([...CHECK, '--endpoints', endpoint])).exitCode).toBe(8);
    const { stdout, exitCode } = await shell.run([...CHECK, ...flags.expired]);
    expect(exitCode).toBe(8);
    expect(stdout).not.toMatch(NO_CERTIFICATES);
    expect((await shell.run([...CHECK, ...flags.right])).stdout).toMatch(/^OK +quorum/m);
  });
});
