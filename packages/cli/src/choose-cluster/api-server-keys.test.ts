import { rmSync } from 'node:fs';
import { fakeHost } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { readCommandLine } from '../command-line/command-line.ts';
import { findCommand } from '../commands/find-command.ts';
import { recordDisks } from '../init/record-disks.ts';
import { readFoundKeys } from './api-server-keys.ts';
import { serviceFolders } from '../settings/service-folders.ts';

const SECRET = Buffer.alloc(32, 7).toString('base64');
const fileOf = (provider: object): string =>
  JSON.stringify({ kind: 'EncryptionConfiguration', resources: [{ resources: ['secrets'], providers: [provider] }] });
const KEYS = fileOf({ aescbc: { keys: [{ name: 'key1', secret: SECRET }] } });
const OF_RKE2 = 'var/lib/rancher/rke2/server/cred/encryption-config.json';
const MANIFEST = 'etc/kubernetes/manifests/kube-apiserver.yaml';
const FLAG = '--encryption-provider-config';

function settingsWith({ port = 2379, daemon = 'standby: true\n  control-plane-files: true' } = {}) {
  const settings = `bucket: /backups\ncluster-name: prod\nendpoints: https://127.0.0.1:${port}`;
  return { 'config.yaml': `# See \`etcd-ops snapshot --help-all\`.\n${settings}\nsnapshot:\n  ${daemon}\n` };
}

const hostWith = (files: Record<string, string>) => fakeHost({ files: { ...settingsWith(), ...files } });

async function call(host: ReturnType<typeof fakeHost>, ...flags: string[]) {
  const environment = { ETCD_OPS_SYSTEM_ROOT: host.path('') };
  const line = await readCommandLine(
    await findCommand('undelete'),
    ['--config', host.path('config.yaml'), ...flags],
    {},
  );
  if (line.kind === 'help') throw new Error('the call asks for help');
  let told = '';
  const service = serviceFolders(environment);
  const keys = await readFoundKeys(line, { environment, service, tell: ({ en }) => void (told += en) });
  return { used: keys?.foundAt, told };
}

test.for<[string, string, Record<string, string>]>([
  ['RKE2', OF_RKE2, {}],
  [
    'RKE2, whose files are not backed up',
    OF_RKE2,
    { 'var/lib/rancher/rke2/server/db/etcd/name': '', ...settingsWith({ daemon: 'standby: true' }) },
  ],
  [
    'k3s in another folder',
    'srv/server/cred/encryption-config.json',
    { 'etc/rancher/k3s/config.yaml': 'data-dir: /srv' },
  ],
  [
    "k3s with a user's file",
    'own.yaml',
    { 'etc/rancher/k3s/config.yaml': `# ${FLAG}=/old\r\nkube-apiserver-arg: ["${FLAG}=/own.yaml"]\r\n` },
  ],
  [
    'a running API server',
    'own.yaml',
    { 'proc/80/comm': 'kube-apiserver\n', 'proc/80/cmdline': `kube-apiserver\0${FLAG}\0/own.yaml\0` },
  ],
])('the keys are used without a record of init: %s', async ([, path, files]) => {
  using host = hostWith({ [path]: KEYS, ...files });
  expect(await call(host)).toEqual({
    used: host.path(path),
    told: `Using the API server's encryption keys from ${host.path(path)}`,
  });
});

test('on kubeadm the manifest names the file, and the record of init counts only without it', async () => {
  using host = hostWith({ 'enc/old.yaml': KEYS, 'enc/new.yaml': KEYS });
  const start = (...flags: string[]): void => {
    const containers = [{ command: ['kube-apiserver', ...flags], volumeMounts: [{ name: 'a', mountPath: '/in' }] }];
    const volumes = [{ name: 'a', hostPath: { path: host.path('enc') } }];
    host.write(MANIFEST, JSON.stringify({ spec: { containers, volumes } }));
  };
  start(`${FLAG}=/in/old.yaml`);
  host.record({});
  await recordDisks(host.path('config.yaml'), [], undefined);
  start(`${FLAG}=/in/new.yaml`);
  expect((await call(host)).used).toBe(host.path('enc/new.yaml'));
  start();
  expect(await call(host)).toEqual({ told: '' });
  rmSync(host.path(MANIFEST));
  expect((await call(host)).used).toBe(host.path('enc/old.yaml'));
  rmSync(host.path('enc/old.yaml'));
  expect(await call(host)).toEqual({ told: expect.stringMatching(/not used.*enc\/old\.yaml/) as string });
});

test.for<[string, string, string[]]>([
  ['another etcd', KEYS, ['--endpoints', 'https://127.0.0.1:12379']],
  ['other backups', KEYS, ['--cluster-name', 'staging']],
  ['a call that allows another cluster', KEYS, ['--allow-other-cluster']],
  ['a file that is cut short', KEYS.slice(0, -3), []],
  ['an empty file', '', []],
])('the file is only named for %s', async ([, text, flags]) => {
  using host = hostWith({ [OF_RKE2]: text });
  const { used, told } = await call(host, ...flags);
  expect([used, told.includes(host.path(OF_RKE2)), told.includes(SECRET)]).toEqual([undefined, true, false]);
});

test.for<[string, Record<string, string>, string[]]>([
  ['a given file', {}, ['--encryption-config', '/mine.yaml']],
  ['a file with only a KMS', { [OF_RKE2]: fileOf({ kms: { name: 'vault' } }) }, []],
  ['the etcd of an application', settingsWith({ port: 12_379, daemon: 'standby: true' }), []],
  ['a workstation', settingsWith({ daemon: 'control-plane-files: true' }), []],
])('nothing is used or said for %s', async ([, files, flags]) => {
  using host = hostWith({ [OF_RKE2]: KEYS, ...files });
  expect(await call(host, ...flags)).toEqual({ told: '' });
});

test('a program gets the keys without a note', async () => {
  using host = hostWith({ [OF_RKE2]: KEYS });
  expect(await call(host, '-o', 'json')).toEqual({ used: host.path(OF_RKE2), told: '' });
});
