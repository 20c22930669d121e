import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { joinSettings } from './join-host.ts';
import { inspectHost } from './inspect/inspect-host.ts';
import { folderHost } from './testing/folder-host.ts';

const MEMBERS = [1, 2].map((number) => ({ name: `m${number}`, peerUrls: [`http://m${number}:1`] }));
const JOINING = { 'initial-cluster': 'm1=http://m1:1,m2=http://m2:1', 'initial-cluster-state': 'existing' };

test('a pod joins with all that its manifest has, except the variables that the new flags replace', async () => {
  await using scratch = tempDir();
  const host = folderHost(scratch.path);
  const kept = {
    command: ['etcd', '--initial-cluster=m1=http://m1:1'],
    livenessProbe: { httpGet: { path: '/livez' } },
  };
  const env = [
    { name: 'OTHER', value: 'no' },
    { name: 'ETCD_INITIAL_CLUSTER_STATE', value: 'new' },
  ];
  host.write('etc/kubernetes/manifests/etcd.yaml', JSON.stringify({ spec: { containers: [{ ...kept, env }] } }));
  const { text } = joinSettings((await inspectHost(host)).etcd!, MEMBERS);
  const args = Object.entries(JOINING).map(([flag, value]) => `--${flag}=${value}`);
  expect(parse(text, { version: '1.1' })).toEqual({ spec: { containers: [{ ...kept, args, env: env.slice(0, 1) }] } });
});

test('the manifest of a joining pod keeps the meaning that it has for the kubelet', async () => {
  await using scratch = tempDir();
  const host = folderHost(scratch.path);
  const spec =
    '{ hostNetwork: yes, volumes: [{ name: "on", secret: { defaultMode: 0644 } }], containers: [{ command: [etcd] }] }';
  host.write('etc/kubernetes/manifests/etcd.yaml', `spec: ${spec}\n`);
  const { text } = joinSettings((await inspectHost(host)).etcd!, MEMBERS);
  expect(parse(text, { version: '1.1' })).toMatchObject({
    spec: { hostNetwork: true, volumes: [{ name: 'on', secret: { defaultMode: 0o644 } }] },
  });
});

test('a unit with a configuration file joins with a copy of it, whose path stays text', async () => {
  await using scratch = tempDir();
  const host = folderHost(scratch.path);
  const file = host.write('etcd.yml', 'data-dir: /100% $x\ndiscovery-srv: example.com\ninitial-cluster-state: new\n');
  host.install('ExecStart=/bin/etcd', `Environment=ETCD_CONFIG_FILE=${file}`);
  const { text, config } = joinSettings((await inspectHost(host)).etcd!, MEMBERS);
  expect(parse(config!)).toEqual({ ...JOINING, 'data-dir': '/100% $x', 'discovery-srv': '' });
  expect(text).toContain('UnsetEnvironment=ETCD_CONFIG_FILE\n');
  expect(text).toContain('ExecStart="/bin/etcd" "--config-file=/100%% $$x/etcd-ops-join.yml"');
});
