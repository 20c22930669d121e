import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { type HostFile, isEtcdOpsError, orError } from '@etcd-ops/core';
import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { makeThrowawayCertificate } from '../../verify/index.ts';
import { HOST_FUNCTIONS } from '../host-functions.ts';
import { runScript } from '../host-shell.ts';
import { readManifest } from '../inspect/read-pods.ts';
import { folderHost, missingHostPrograms } from '../testing/folder-host.ts';
import { orderVersions } from './blank-hosts.ts';
import { readConfiguredKeys } from './configured-keys.ts';
import { checkCertificates } from './expired-certificates.ts';
import { findControlPlaneFiles } from './find-files.ts';
import { MANIFESTS, planFiles } from './plan-files.ts';
import { compareFiles, keptFilesFolder, writeFiles } from './write-files.ts';

const CA = '/etc/kubernetes/pki/ca.key';

function manifest(command: string[], root = '/'): string {
  const containers = [{ command, volumeMounts: [{ name: 'all', mountPath: '/' }] }];
  return JSON.stringify({ spec: { containers, volumes: [{ name: 'all', hostPath: { path: root } }] } });
}
function file(path: string, text = 'stored', more: Partial<HostFile> = {}): HostFile {
  return {
    path: Buffer.from(path.slice(1)),
    type: 'file',
    mode: 0o600,
    uid: 0,
    gid: 0,
    mtime: 0,
    content: Buffer.from(text),
    ...more,
  };
}
const link = (path: string, target: string): HostFile =>
  file(path, '', { type: 'symlink', target: Buffer.from(target) });
const podsNaming = (path: string): HostFile[] => [
  file(`${MANIFESTS}/etcd.yaml`, manifest(['etcd'])),
  file(`${MANIFESTS}/kube-apiserver.yaml`, manifest(['kube-apiserver', `--encryption-provider-config=${path}`])),
];

test.for([
  '/etc/cron.d/a.conf',
  '/etc/sudoers',
  '/etc/ld.so.conf',
  '/srv/.ssh/a.key',
  '/usr/bin/a.json',
  '/var/lib/kubelet/pods/a',
  '/etc/kubernetes-other/a',
])('%s is not written, although a manifest names it', (path) => {
  expect(planFiles([...podsNaming(path), file(path)])).toMatchObject({ skipped: [path], lacking: [path] });
});

test.for(
  Object.entries({
    'a file that no manifest names': file('/opt/other.yaml'),
    'a name with ..': file('/etc/kubernetes/../passwd'),
    'a name with a line break': file('/etc/kubernetes/a\nb'),
    'an absolute link to elsewhere': link('/etc/kubernetes/a', '/etc/shadow'),
    'a relative link to elsewhere': link('/etc/kubernetes/a', '../shadow'),
    'a link to itself': link('/etc/kubernetes/a', 'a'),
    'a link among the manifests': link(`${MANIFESTS}/a.yaml`, CA),
  }),
)('%s is skipped', ([, entry]) => {
  const { files, skipped } = planFiles([entry, ...podsNaming(CA), file(CA)]);
  expect(files.map(({ path }) => path)).toEqual([CA, `${MANIFESTS}/kube-apiserver.yaml`, `${MANIFESTS}/etcd.yaml`]);
  expect(skipped).toHaveLength(1);
});

test('files belong to root, and nobody else can write them', () => {
  expect(planFiles([file(CA, '', { mode: 0o6777, uid: 1000, gid: 1000 })]).files).toMatchObject([
    { mode: 0o755, uid: 0, gid: 0 },
  ]);
});

test('an earlier state gets the files of its own time', () => {
  const entries = [10, 20, 20, 30].map((changedAtMs) => ({ changedAtMs }));
  const order = (cutoffMs: number) => orderVersions(entries, cutoffMs).map(({ changedAtMs }) => changedAtMs);
  expect([order(5), order(25), order(Infinity)]).toEqual([
    [10, 20, 30],
    [20, 10, 30],
    [30, 20, 10],
  ]);
});

const EXPIRED = makeThrowawayCertificate(Date.UTC(2020, 0)).certificate;
const EMBEDDED = `    client-certificate-data: ${Buffer.from(EXPIRED).toString('base64')}\r\n`;

test.for([
  ['pki/apiserver.crt', EXPIRED, /^HOST_FAILED.*--files-host cp1.*certs renew all && systemctl/],
  ['scheduler.conf', EMBEDDED, /^HOST_FAILED/],
  [
    'kubelet.conf',
    'client-certificate: /var/lib/kubelet/pki/old.pem',
    /^HOST_FAILED.*kubeconfig kubelet --node-name cp1/,
  ],
  ['admin.conf', EMBEDDED, /^The certificate.*certs renew all/],
  ['pki/apiserver.crt', EXPIRED + makeThrowawayCertificate().certificate, /^$/],
  ['pki/unused.crt', EXPIRED, /^$/],
] as const)('an expired certificate in %s counts as far as it is needed (%#)', async ([name, text, expected]) => {
  const filePlan = planFiles([
    file(`${MANIFESTS}/api.yaml`, manifest(['kube-apiserver', '--tls-cert-file=/etc/kubernetes/pki/apiserver.crt'])),
    file(`${MANIFESTS}/scheduler.yaml`, manifest(['kube-scheduler', '--kubeconfig=/etc/kubernetes/scheduler.conf'])),
    file('/var/lib/kubelet/pki/old.pem', EXPIRED),
    file(`/etc/kubernetes/${name}`, text),
  ]);
  const found = await orError(async () => checkCertificates(filePlan, { host: 'cp1', createdAtMs: 0 }));
  expect(isEtcdOpsError(found) ? `${found.code} ${found.remedy}` : found.join()).toMatch(expected);
});

describe('on a host', skipFor(missingHostPrograms()), () => {
  test('writing keeps what it replaces, follows no link, parks the control plane, and can be repeated', async () => {
    await using root = tempDir();
    const shell = folderHost(root.path);
    for (const name of ['systemctl', 'sleep', 'sync']) {
      shell.write(`bin/${name}`, '#!/bin/sh\necho MainPID=7\n');
    }
    const outside = "/opt/it's $HOME/keys.yaml";
    shell.write(CA, 'of the image');
    symlinkSync(shell.write('other', 'untouched'), root.file('etc/kubernetes/admin.conf'));
    const { files } = planFiles(
      [
        ...podsNaming(outside),
        file(outside),
        file(CA),
        file('/etc/kubernetes/admin.conf'),
        link('/etc/kubernetes/current', 'pki/ca.key'),
      ],
      root.path,
    );
    const change = (script: string, values = {}) => runScript(shell, HOST_FUNCTIONS + script, { values });
    shell.write('sys/fs/selinux/enforce', '1');
    shell.write('bin/restorecon', '#!/bin/sh\necho "$1" >>"$0.calls"; exit 1');
    await writeFiles({ change }, files, 'one');
    await writeFiles({ change }, files, 'one');

    const read = (path: string): string => readFileSync(root.path + path, 'utf8');
    expect([outside, '/etc/kubernetes/current', '/etc/kubernetes/admin.conf'].map(read)).toEqual([
      'stored',
      'stored',
      'stored',
    ]);
    expect([keptFilesFolder('one') + CA, '/other'].map(read)).toEqual(['of the image', 'untouched']);
    expect(read('/bin/restorecon.calls').split('\n')).toContain(root.path + CA);
    expect(statSync(root.path + CA).mode & 0o777).toBe(0o600);
    expect(readdirSync(root.path + MANIFESTS)).toEqual([]);
    expect(existsSync(`${root.path}${MANIFESTS}.stopped-by-etcd-ops/etcd.yaml`)).toBe(true);
    shell.write(outside, 'of another program');
    await expect(compareFiles(shell, files)).rejects.toThrow('outside the Kubernetes directories');
  });

  test('a key counts if every API server has it, and a blank host is judged by the files that it gets', async () => {
    await using root = tempDir();
    const shell = folderHost(root.path);
    const configOf = (...names: string[]): string => {
      const keys = names.map((name) => ({ name, secret: Buffer.alloc(32).toString('base64') }));
      return JSON.stringify({
        kind: 'EncryptionConfiguration',
        resources: [{ resources: ['secrets'], providers: [{ aescbc: { keys } }] }],
      });
    };
    const path = shell.write('keys.yaml', `\uFEFF${configOf('key:new')}\r\n`);
    const services = readManifest('api.yaml', manifest(['kube-apiserver', `--encryption-provider-config=${path}`]));
    const host = { shell, facts: { services } };
    const blank = { ...host, restoredFiles: { texts: new Map([[path, configOf('key:old', 'key:new')]]) } };
    const readable = async (...hosts: (typeof host)[]) => {
      const found = await readConfiguredKeys(hosts);
      return found?.kind === 'configuration' && ['aescbc:v1:key:old', 'aescbc:v1:key:new', 'plain'].map(found.reads);
    };
    expect(await readable(blank)).toEqual([true, true, false]);
    expect(await readable(blank, host)).toEqual([false, true, false]);
    shell.write('keys.yaml', '{');
    expect(await readable(blank, host)).toBe(false);
  });

  test('a link on the way is refused', async () => {
    await using root = tempDir();
    mkdirSync(root.file('etc/kubernetes'), { recursive: true });
    symlinkSync(root.path, root.file('etc/kubernetes/pki'));
    await expect(compareFiles(folderHost(root.path), planFiles([file(CA)]).files)).rejects.toThrow(
      '/etc/kubernetes/pki is a symbolic link',
    );
  });

  test('the files are derived from the manifests, without logs', async () => {
    await using root = tempDir();
    const shell = folderHost(root.path);
    expect(await findControlPlaneFiles(root.path, shell)).toBeUndefined();
    const flags = [
      '--service-account-key-file=/a.pub',
      '--service-account-key-file',
      '/b.pub',
      '--etcd-cafile=/ca.crt',
      '--audit-log-path=/audit',
      '--admission-control-config-file=/admission.yaml',
      '--token-auth-file=/missing',
    ];
    shell.write('audit', '');
    const expected = [
      shell.write(`${MANIFESTS}/api.yaml`, manifest(['kube-apiserver', ...flags], root.path)),
      shell.write('admission.yaml', 'plugins:\n- path: "/limits.yaml"\r\n'),
      ...['a.pub', 'b.pub', 'ca.crt', 'ca.key', 'limits.yaml', 'var/lib/kubelet/config.yaml'].map((path) =>
        shell.write(path, ''),
      ),
    ];
    expect((await findControlPlaneFiles(root.path, shell))?.paths).toEqual([
      ...expected.toSorted(),
      root.file('missing'),
    ]);
  });

  test.for([
    ['k3s', '\n'],
    ['rke2', '\r\n'],
  ] as const)('the files that the settings of %s name are stored, but no logs or programs', async ([way, lineEnd]) => {
    await using root = tempDir();
    const shell = folderHost(root.path);
    const config = [
      'token-file: /srv/the token # not /old.yaml',
      'write-kubeconfig: "/written.yaml"',
      'kube-apiserver-arg:',
      "  - 'admission-control-config-file=/srv/psa.yaml'",
      '  - audit-log-path=/audit',
      'kubelet-arg: [config=/srv/kubelet.yaml, tls-cert-file=/missing]',
    ];
    const unit = ['EnvironmentFile=-/srv/env', `ExecStart=/opt/${way} server \\`, "'--config' \\", "'/srv/more.yaml'"];
    for (const path of ['old.yaml', 'written.yaml', 'audit', `opt/${way}`]) shell.write(path, '');
    const expected = [
      shell.write(`etc/rancher/${way}/config.yaml`, config.join(lineEnd)),
      shell.write(`etc/rancher/${way}/registries.yaml`, '{"tls":{"ca_file":"/srv/ca.pem"}}'),
      shell.write(`etc/systemd/system/${way}.service`, unit.join(lineEnd)),
      shell.write('srv/psa.yaml', 'plugins:\n- path: /srv/limits.yaml\n- path: /srv/psa.yaml'),
      shell.write('srv/env', 'K3S_AGENT_TOKEN_FILE=/srv/agent'),
      shell.write('srv/more.yaml', 'data-dir: /srv'),
      ...['the token', 'kubelet.yaml', 'ca.pem', 'limits.yaml', 'agent', 'server/token'].map((name) =>
        shell.write(`srv/${name}`, ''),
      ),
    ];
    expect((await findControlPlaneFiles(root.path, shell))?.paths).toEqual(expected.toSorted());
  });

  test.for([
    ['etc/rancher/rke2/config.yaml', '# data-dir: /data', 'var/lib/rancher/rke2'],
    ['etc/rancher/k3s/config.yaml', 'data-dir: "/data"', 'data'],
    ['etc/systemd/system/k3s.service', "ExecStart=k3s server \\\n\t'--data-dir' \\\n\t'/data' \\\n", 'data'],
  ] as const)('%s leads to the token', async ([path, text, folder]) => {
    await using root = tempDir();
    const shell = folderHost(root.path);
    shell.write(`etc/rancher/${/k3s|rke2/.exec(path)![0]}/other`, '');
    const expected = [shell.write(path, text), shell.write(`${folder}/server/token`, '')];
    expect((await findControlPlaneFiles(root.path, shell))?.paths).toEqual(expected.toSorted());
  });
});
