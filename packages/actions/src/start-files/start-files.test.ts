import { execFileSync } from 'node:child_process';
import { parseInitialCluster } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { etcdImage } from './etcd-image.ts';
import { etcdFlags, renderConfig, renderEnvironment, renderPod, renderUnit } from './render.ts';
import type { MemberStart } from './member-start.ts';
import { planStart, type StartOptions } from './start-plan.ts';
import { writeStartFiles } from './write-start-files.ts';

function start(initialCluster: string, options: StartOptions = {}): MemberStart[] {
  const specs = parseInitialCluster(initialCluster);
  const members = specs.map((spec) => ({ spec, dataDir: `/var/lib/etcd/${spec.name}` }));
  return planStart({ initialCluster: specs, token: 'a token', members, etcdVersion: '3.5.16' }, options);
}

const secure = 'm1=https://10.0.0.1:2380,m2=https://etcd2.example:2380';

test('a member listens on addresses and advertises its host name', () => {
  const [first, second] = start(secure);
  expect(first).toMatchObject({
    listenPeerUrls: ['https://10.0.0.1:2380'],
    listenClientUrls: ['https://10.0.0.1:2379', 'https://127.0.0.1:2379'],
    advertiseClientUrls: ['https://10.0.0.1:2379'],
    clientTls: { caFile: '/etc/kubernetes/pki/etcd/ca.crt', certFile: '/etc/kubernetes/pki/etcd/server.crt' },
    peerTls: { certFile: '/etc/kubernetes/pki/etcd/peer.crt' },
  });
  expect(second).toMatchObject({
    listenPeerUrls: ['https://0.0.0.0:2380'],
    advertisePeerUrls: ['https://etcd2.example:2380'],
    listenClientUrls: ['https://0.0.0.0:2379'],
  });
});

test('given certificates apply to clients and peers', () => {
  const [first] = start(secure, { cacert: '/pki/ca.pem', cert: '/pki/members.pem', key: '/pki/members-key.pem' });
  const tls = { caFile: '/pki/ca.pem', certFile: '/pki/members.pem', keyFile: '/pki/members-key.pem' };
  expect(first).toMatchObject({ clientTls: tls, peerTls: tls });
});

test.each([
  ['two members on one host', 'm1=http://127.0.0.1:1,m2=http://127.0.0.1:2', {}, /Two members/],
  ['a member without a client URL', secure, { clientUrls: 'm1=https://10.0.0.1:2379' }, /no URL for m2/],
  ['client URLs that cannot be read', secure, { clientUrls: 'nonsense' }, /cannot be read/],
])('%s is refused', (_, cluster, options, said) => {
  expect(() => start(cluster, options)).toThrow(said);
});

test.each([
  ['3.5.16', 'registry.k8s.io/etcd:3.5.16-0'],
  ['3.6.5', 'registry.k8s.io/etcd:3.6.5-0'],
  ['3.5', 'registry.k8s.io/etcd:3.5.24-0'],
  ['3.5.0', 'registry.k8s.io/etcd:3.5.24-0'],
  ['3.9.1', 'registry.k8s.io/etcd:3.9.1-0'],
])('the pod of etcd %s has the image %s, as in kubeadm', (version, image) => {
  expect(etcdImage(version)).toBe(image);
});

describe('the same flags in every form', () => {
  const [member] = start(secure);
  const flags = Object.fromEntries(etcdFlags(member!));

  test('the pod has one argument per flag, and mounts the paths in the flags', () => {
    const pod = parse(renderPod(member!, 'etcd:3.5.16')) as {
      spec: {
        containers: { command: string[]; image: string }[];
        volumes: { hostPath: { path: string; type: string } }[];
      };
    };
    const [container] = pod.spec.containers;
    expect(container!.command).toEqual(['etcd', ...etcdFlags(member!).map(([name, value]) => `--${name}=${value}`)]);
    expect(pod.spec.volumes.map(({ hostPath }) => hostPath)).toEqual([
      { path: '/var/lib/etcd/m1', type: 'Directory' },
      { path: '/etc/kubernetes/pki/etcd', type: 'Directory' },
    ]);
  });

  test('the configuration file', () => {
    const config = parse(renderConfig(member!)) as Record<string, unknown>;
    expect(config).toMatchObject({
      name: 'm1',
      'data-dir': '/var/lib/etcd/m1',
      'initial-cluster': flags['initial-cluster'],
      'client-transport-security': { 'client-cert-auth': true, 'cert-file': flags['cert-file'] },
      'peer-transport-security': { 'trusted-ca-file': flags['peer-trusted-ca-file'] },
    });
    expect(config).not.toHaveProperty('cert-file');
    expect(config).not.toHaveProperty('peer-client-cert-auth');
  });

  test('the environment file quotes values where necessary', () => {
    const lines = renderEnvironment(member!).split('\n');
    expect(lines).toContain('ETCD_INITIAL_CLUSTER_TOKEN="a token"');
    expect(lines).toContain('ETCD_LISTEN_CLIENT_URLS=https://10.0.0.1:2379,https://127.0.0.1:2379');
    expect(lines.filter((line) => line.startsWith('ETCD_'))).toHaveLength(etcdFlags(member!).length);
  });

  test.each(['m$(echo ran)', 'm`echo ran`', '$HOME "\\', 'm\necho ran'])(
    'a shell reads the name %j as text',
    (name) => {
      const script = `${renderEnvironment({ ...member!, name })}printf %s "$ETCD_NAME"`;
      expect(execFileSync('sh', ['-c', script], { encoding: 'utf8' })).toBe(name);
    },
  );

  test('the unit runs as the owner', () => {
    expect(renderUnit(member!)).not.toContain('User=');
    expect(renderUnit({ ...member!, owner: 'etcd:etcd' })).toContain('User=etcd\nGroup=etcd\n');
  });

  test('a percent sign is escaped in the unit, where it begins a specifier, and nowhere else', () => {
    const named = { ...member!, name: '100%H' };
    expect(renderUnit(named)).toContain('Description=etcd 100%%H\n');
    expect(renderEnvironment(named)).toContain('ETCD_NAME=100%H\n');
  });
});

test('a repeated call keeps the files of an interrupted one, and no call replaces others', async () => {
  await using scratch = tempDir();
  const [member] = start(secure);
  const write = async (one: MemberStart) => await writeStartFiles([one], { directory: scratch.path });
  expect(await write(member!)).toEqual(await write(member!));
  await expect(write({ ...member!, state: 'existing' })).rejects.toMatchObject({ code: 'TARGET_OCCUPIED' });
});
