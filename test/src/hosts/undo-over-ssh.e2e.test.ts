import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { folderHost, missingHostPrograms, runScript } from '@etcd-ops/actions/hosts/testing';
import { createAuthority, findBinary, planMembers, skipFor, tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { AGE_KEY, Keys, Repository, runCli, startCli, untilServing } from '../fixture/index.ts';

/** Runs the script on the host whose folder has the destination's name, and records all that goes to the host or comes from it. */
const SSH = String.raw`#!/bin/bash
[ "$1" != -G ] || exit 0
while [ "$1" != -- ]; do shift; done
base=$(dirname "$0")/.. name=$2
echo "$name" >>"$base/logins"
[ -d "$base/$name" ] || { echo "ssh: connect to host $name port 22: No route to host" >&2; exit 255; }
IFS= read -r line
printf '%s\n' "$*" "$line" >>"$base/commands"
exec > >(tee -a "$base/received")
PATH=$base/$name/bin:$PATH exec sh -c "$(printf %b "$line" | sed "s,^root=\$,root=$base/$name,")"
`;

describe('from a workstation without the certificates of etcd', skipFor(missingHostPrograms()), () => {
  const owned = new AsyncDisposableStack();
  const scratch = owned.use(tempDir());
  const repository = new Repository(scratch.file('backups'));
  const env = { PATH: `${scratch.file('bin')}:${process.env['PATH']}`, XDG_CONFIG_HOME: scratch.file('settings') };
  const read = (name: string): string =>
    existsSync(scratch.file(name)) ? readFileSync(scratch.file(name), 'latin1') : '';
  let own: Awaited<ReturnType<typeof startHost>>;
  let other: typeof own;

  async function startHost(name: string) {
    const shell = folderHost(scratch.file(name), name);
    shell.write('bin/id', '#!/bin/sh\necho 0\n');
    const authority = createAuthority(shell.root, 'etcd');
    const [server, client] = [authority.issue('server'), authority.issue('client')];
    const [{ clientPort, peerPort, dataDir }] = (await planMembers(1, shell.root)) as [
      Awaited<ReturnType<typeof planMembers>>[number],
    ];
    const [endpoint, peer] = [`https://127.0.0.1:${clientPort}`, `http://127.0.0.1:${peerPort}`];
    const flags = [
      `--name m1 --data-dir ${dataDir} --initial-cluster m1=${peer}`,
      `--listen-client-urls ${endpoint} --advertise-client-urls ${endpoint}`,
      `--listen-peer-urls ${peer} --initial-advertise-peer-urls ${peer}`,
      `--client-cert-auth --trusted-ca-file ${server.caFile} --cert-file ${server.certFile} --key-file ${server.keyFile}`,
    ];
    shell.install(`ExecStart="${findBinary('etcd')}" ${flags.join(' ')}`);
    await runScript(shell, 'systemctl start');
    owned.defer(async () => void (await runScript(shell, 'systemctl stop')));
    await untilServing([endpoint], { tls: client });
    return { endpoint, client, keys: new Keys({ endpoint }, client) };
  }

  /** The backups record these paths, so they are removed afterwards. Otherwise the workstation would find the certificates. */
  async function backUp(): Promise<void> {
    const copies = Object.entries({ cacert: own.client.caFile, cert: own.client.certFile, key: own.client.keyFile });
    for (const [flag, path] of copies) writeFileSync(scratch.file(flag), readFileSync(path));
    const flags = copies.flatMap(([flag]) => [`--${flag}`, scratch.file(flag)]);
    await repository.backUp({ endpoints: [own.endpoint] }, [...flags, '--encryption-recipients', AGE_KEY.recipient]);
    for (const [flag] of copies) rmSync(scratch.file(flag));
  }

  function saveHosts(hosts: string): void {
    const settings = [
      `bucket: ${repository.bucket}`,
      'cluster-name: prod',
      `identity-file: ${scratch.file('identity')}`,
    ];
    const lines = ['# See `etcd-ops snapshot --help-all`.', ...settings, ...(hosts === '' ? [] : [`ssh: [${hosts}]`])];
    writeFileSync(scratch.file('settings/etcd-ops/config.yaml'), `${lines.join('\n')}\n`);
    rmSync(scratch.file('logins'), { force: true });
  }

  beforeAll(async () => {
    for (const folder of ['bin', 'settings/etcd-ops']) mkdirSync(scratch.file(folder), { recursive: true });
    writeFileSync(scratch.file('bin/ssh'), SSH, { mode: 0o755 });
    writeFileSync(scratch.file('identity'), AGE_KEY.identity, { mode: 0o600 });
    folderHost(scratch.file('blank')).write('bin/id', '#!/bin/sh\necho 0\n');
    own = await startHost('cp1');
    other = await startHost('stranger');
    await own.keys.put('/kept/a', 'a');
    await backUp();
  });
  afterAll(() => owned.disposeAsync());

  test('undelete writes through the first saved host that has the cluster, and copies no key', async () => {
    const prefix = `/it's $(touch x) "/`;
    // `openssl s_client` takes a line that begins with Q, R or K for a command, unless it is told not to.
    const values = {
      [`${prefix}big`]: randomBytes(400_000).toString('hex'),
      [`${prefix}q`]: 'Q\nR\nK\n'.repeat(50_000),
    };
    const revision = await own.keys.putAll(Object.entries(values));
    await backUp();
    await own.keys.deletePrefix(prefix);
    saveHosts('m1=dead, m2=stranger, m3=cp1');
    const result = await runCli(['undelete', '--prefix', prefix, '--revision', String(revision), '--yes'], { env });
    expect(result).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('No route to host') });
    expect(await own.keys.values(prefix)).toEqual(values);
    expect(await other.keys.values(prefix)).toEqual({});
    expect(read('received')).toContain(`${prefix}big`);
    expect(read('received')).not.toContain('PRIVATE KEY');
    expect(read('commands')).not.toMatch(/touch x|AGE-SECRET-KEY/);
  });

  test.each([
    ['saved hosts', 'cp1', []],
    ['--ssh', '', ['--ssh', 'cp1']],
  ])('rollback with %s prints an undo command that works', async (_, hosts, flags) => {
    const revision = await own.keys.put('/app/mode', 'good');
    await backUp();
    await own.keys.put('/app/mode', 'bad');
    await backUp();
    saveHosts(hosts);
    const args = ['rollback', '--prefix', '/app/', '--revision', String(revision), '--yes', ...flags];
    const result = await runCli(args, { env });
    expect(result).toMatchObject({ exitCode: 0 });
    expect(await own.keys.get('/app/mode')).toBe('good');
    await backUp();
    const undo = /etcd-ops (rollback .*)/.exec(result.stdout)![1]!.split(' ');
    const undone = await runCli([...undo, '--yes', '-o', 'json'], { env });
    expect(undone).toMatchObject({ exitCode: 0 });
    expect(JSON.parse(undone.stdout)).toMatchObject({ undo: { command: expect.stringContaining('--ssh cp1') } });
    expect(await own.keys.get('/app/mode')).toBe('bad');
  });

  const PLAN = ['undelete', '--prefix', '/kept/', '--revision', '2', '--plan'];

  test('a failure of all hosts lists each attempt', async () => {
    saveHosts('dead, blank, stranger');
    expect(await runCli(PLAN, { env })).toMatchObject({
      exitCode: 8,
      stderr: expect.stringMatching(
        /nothing was written.*certificates.*dead: .*blank: no etcd.*stranger: .*cluster ID/s,
      ),
    });
  });

  test('another cluster is used only with --ssh and --allow-other-cluster', async () => {
    saveHosts('');
    const args = [...PLAN.slice(0, -1), '--yes', '--ssh', 'stranger', '-o', 'json'];
    expect((await runCli(args, { env })).stderr).toContain('ETCD_WRONG_CLUSTER');
    expect(await other.keys.get('/kept/a')).toBeUndefined();
    expect(await runCli([...args, '--allow-other-cluster'], { env })).toMatchObject({ exitCode: 0 });
    expect(await other.keys.get('/kept/a')).toBe('a');
  });

  test('SSH is not used with named endpoints, or if this machine reaches etcd', async () => {
    saveHosts('cp1');
    const { endpoint, client } = own;
    const refused = { exitCode: 8, stderr: expect.stringContaining('pass --ssh user@host and no --endpoints') };
    expect(await runCli([...PLAN, '--endpoints', endpoint], { env })).toMatchObject(refused);
    expect(await runCli(PLAN, { env: { ...env, ETCDCTL_ENDPOINTS: endpoint } })).toMatchObject(refused);
    expect(await runCli([...PLAN, '--endpoints', endpoint, '--ssh', 'cp1'], { env })).toMatchObject({ exitCode: 2 });
    const certificates = ['--cacert', client.caFile, '--cert', client.certFile, '--key', client.keyFile];
    expect(await runCli([...PLAN, ...certificates], { env })).toMatchObject({ exitCode: 0 });
    expect(read('logins')).toBe('');
  });

  test('an interruption during a login does not go on to the next host', async () => {
    const host = folderHost(scratch.file('slow'));
    host.write('bin/id', '#!/bin/sh\ntouch "$0.waits"; while [ -e "$0.waits" ]; do sleep 0.05; done\n');
    saveHosts('slow, cp1');
    await using command = startCli(PLAN, { env });
    await command.until(() => existsSync(`${host.root}/bin/id.waits`));
    expect(await command.stop('SIGINT')).toMatchObject({ exitCode: 130 });
    rmSync(`${host.root}/bin/id.waits`);
    expect(read('logins')).not.toContain('cp1');
  });
});
