import { copyFileSync } from 'node:fs';
import { createAuthority, tempDir } from '@etcd-ops/test-kit';
import fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { runScript } from '../host-shell.ts';
import { folderHost, type FolderHost } from '../testing/folder-host.ts';
import { inspectHost } from './inspect-host.ts';
import { readPods } from './read-pods.ts';
import { readUnits } from './read-units.ts';

function newHost(): FolderHost {
  const scratch = tempDir();
  onTestFinished(async () => await scratch[Symbol.asyncDispose]());
  return folderHost(scratch.path);
}

test("Debian's unit takes its settings from variables, of which the file's win", async () => {
  const host = newHost();
  const file = host.write(
    'etc/default/etcd',
    '# ETCD_DATA_DIR=/no\r\nETCD_NAME="m 1"\r\nDAEMON_ARGS="--wal-dir \\\n /log#1"\n ETCD_LISTEN_CLIENT_URLS = http://0.0.0.0:1 \n',
  );
  host.install(
    '#ExecStart=/bin/false\nExecStart=/usr/bin/etcd $DAEMON_ARGS',
    `User=etcd\nEnvironment=ETCD_NAME=vm "ETCD_DATA_DIR=/my data"\nEnvironmentFiles=${file} (ignore_errors=yes)`,
  );
  expect(await inspectHost(host)).toMatchObject({
    way: 'unit',
    client: { endpoints: ['http://127.0.0.1:1'] },
    etcd: { name: 'm 1', dataDir: '/my data', walDir: '/log#1', service: { id: 'etcd.service', user: 'etcd' } },
  });
});

test.each([
  ['ExecStart=/bin/etcd \\\n# old\n  --data-dir "/a b/%p" \\\n  --name x', '/a b/etcd'],
  ['ExecStart=/bin/etcd --data-dir=/old\nExecStart=\nExecStart=-/bin/etcd --name=${N}', '/srv/n.etcd'],
  [String.raw`ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /bin/etcd --data-dir=\"/$` + String.raw`{N}\""`, '/n'],
])('the unit %j has its data in %s', async (unit, dataDir) => {
  const host = newHost();
  host.install(unit, 'Environment=N=n\nWorkingDirectory=/srv');
  expect((await inspectHost(host)).etcd).toMatchObject({ dataDir, walDir: `${dataDir}/member/wal` });
});

test('a configuration file replaces all flags, and a missing one is named', async () => {
  const host = newHost();
  host.install(`ExecStart=/bin/etcd --wal-dir /ignored --config-file ${host.root}/etcd.yml`);
  await expect(inspectHost(host)).rejects.toThrow('etcd.yml, which cannot be read');
  host.write('etcd.yml', 'data-dir: /data\n');
  expect((await inspectHost(host)).etcd).toMatchObject({ dataDir: '/data', walDir: '/data/member/wal' });
});

test.each(['pods', 'pods.stopped-by-etcd-ops'])('a manifest in %s gives the paths of the host', async (folder) => {
  const host = newHost();
  const [own, other] = [createAuthority(host.root, 'own'), createAuthority(host.root, 'other')];
  for (const [name, authority] of Object.entries({ 'a-client': other, 'healthcheck-client': own, server: own })) {
    const { caFile, certFile, keyFile } = authority.issue(name, { subjectAltName: 'IP:127.0.0.1' });
    copyFileSync(caFile, host.write('pki/ca.crt', ''));
    copyFileSync(certFile, host.write(`pki/${name}.crt`, ''));
    copyFileSync(keyFile, host.write(`pki/${name}.key`, ''));
  }
  host.write('var/lib/kubelet/config.yaml', `staticPodPath: "${host.root}/pods/"\n`);
  host.write(
    `${folder}/etcd.yaml`,
    `spec:
  containers:
    - command: [etcd, --data-dir=/data/$(N), --wal-dir=/database, --cert-file=/p/server.crt, --key-file=/p/server.key]
      args: [--trusted-ca-file=/p/ca.crt, '--listen-client-urls=https://10.0.0.1:1,https://127.0.0.1:1']
      env: [{ name: N, value: one }]
      volumeMounts: [{ name: data, mountPath: /data, subPath: etcd }, { name: pki, mountPath: /p/ }]
  volumes: [{ name: data, hostPath: { path: /mnt } }, { name: pki, hostPath: { path: ${host.root}/pki } }]`,
  );
  const { client, etcd } = await inspectHost(host);
  expect(etcd).toMatchObject({ dataDir: '/mnt/etcd/one', walDir: undefined });
  expect(etcd?.service).toMatchObject({ id: `${host.root}/pods/etcd.yaml`, isDisabled: folder !== 'pods' });
  expect(client?.endpoints).toEqual(['https://127.0.0.1:1', 'https://10.0.0.1:1']);
  expect(client?.tls?.keyFile).toBe(`${host.root}/pki/healthcheck-client.key`);
});

test('a member with plain HTTP on loopback is reached with the certificates that the others need', async () => {
  const host = newHost();
  const tls = createAuthority(host.root, 'own').issue('etcd');
  const files = `--trusted-ca-file ${tls.caFile} --cert-file ${tls.certFile} --key-file ${tls.keyFile}`;
  const url = 'https://10.0.0.1:1';
  host.install(
    `ExecStart=/bin/etcd ${files} --listen-client-urls ${url},http://127.0.0.1:1 --advertise-client-urls ${url}`,
  );
  expect((await inspectHost(host)).client).toEqual({ endpoints: [url], tls });
});

const PROCESS = { 'proc/7/comm': 'etcd\n', 'proc/7/cmdline': 'etcd\0--name\0m1\0' };

test.each([
  ['none', {}],
  ['k3s', { 'var/lib/rancher/k3s/server/db/etcd/config': '' }],
  ['none', { 'var/lib/rancher/k3s/server/db/etcd/name': '', 'var/lib/rancher/k3s/server/db/state.db': '' }],
  ['k3s', { 'var/lib/rancher/k3s/server/db/etcd/member/snap/db': '', 'var/lib/rancher/k3s/server/db/state.db': '' }],
  ['rke2', { 'etc/rancher/rke2/config.yaml': '' }],
  ['k0s', { ...PROCESS, 'var/lib/k0s/pki/etcd/ca.crt': '' }],
  ['talos', { 'etc/os-release': 'ID=talos\n' }],
  ['process', PROCESS],
  ['container', { ...PROCESS, 'proc/7/cgroup': '0::/system.slice/docker-1.scope' }],
  ['container', { 'etc/systemd/system/etcd.service': 'ExecStart=/bin/podman run etcd', shown: 'LoadState=loaded' }],
])('the way %s is recognised', async (way, files) => {
  const host = newHost();
  for (const [path, text] of Object.entries(files)) host.write(path, text);
  expect((await inspectHost(host)).way).toBe(way);
});

const awkward = fc.string({
  unit: fc.constantFrom(...`' " \\ \\c $ $( ) \` % ~ * ; = # { : é a \n ExecStart=`.split(' '), ' '),
});

test('any value reaches a script as text', async () => {
  const texts = fc.sample(awkward, 300);
  const values = Object.fromEntries(texts.map((text, index) => [`v${index}`, text]));
  const script = Object.keys(values).map((name) => `printf '%s\\0' "$${name}"`);
  expect((await runScript(newHost(), script.join('\n'), { values })).split('\0')).toEqual([...texts, '']);
});

test('any text can be read as a unit, and as a manifest', () => {
  fc.assert(
    fc.property(awkward, (text) => {
      const shown = `LoadState=loaded\nEnvironmentFiles=a\nEnvironment=${text}`;
      const parts = (kind: string) => new Map([['a', kind === 'unit' ? shown : text]]);
      expect([...readPods(parts), ...readUnits(parts)]).toMatchObject([{ kind: 'unit' }]);
    }),
  );
});
