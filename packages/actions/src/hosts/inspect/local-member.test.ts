import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { FIRST_WAL_NAME, type RecordedMember } from '@etcd-ops/core';
import { encodeModelLog } from '@etcd-ops/core/testing';
import { skipFor, tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { folderHost, missingHostPrograms, type FolderHost } from '../testing/folder-host.ts';
import { findLocalMember, type LocalMember, type LocalMemberSearch } from './local-member.ts';

const MEMBERS = [1, 2, 3].map((id): RecordedMember => {
  const urls = { peerUrls: [`https://m${id}.invalid:2380`], clientUrls: [`https://127.0.0.${id}:2379`] };
  return { id: BigInt(id), name: `m${id}`, ...urls, isLearner: false };
});
const M2 = '--name=m2 --initial-advertise-peer-urls=https://m2.invalid:2380';
const NEW = '--name=n1 --initial-cluster=n1=https://n1.invalid:2380,n2=https://n2.invalid:2380';

type Setup = (host: FolderHost) => unknown;

const manifest =
  (path: string, flags = M2): Setup =>
  ({ write }) => {
    const command = ['etcd', '--data-dir=/data', ...flags.split(' ')];
    const containers = [{ command, volumeMounts: [{ name: 'data', mountPath: '/data' }] }];
    write(path, JSON.stringify({ spec: { containers, volumes: [{ name: 'data', hostPath: { path: '/srv/etcd' } }] } }));
  };
const unit =
  (flags: string): Setup =>
  (host) =>
    host.install(`ExecStart=/usr/bin/etcd --data-dir=/srv/etcd ${flags}`);
const oldData =
  (folder: string, memberId = 3n): Setup =>
  ({ root }) => {
    const path = join(root, folder, 'wal', FIRST_WAL_NAME);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, encodeModelLog({ memberId, clusterId: 1n }, []));
  };
const linked: Setup = (host) => {
  unit(M2)(host);
  mkdirSync(join(host.root, 'disk'));
  symlinkSync('disk', join(host.root, 'srv'));
};
const nothing: Setup = () => undefined;
const own = (name: string | undefined) => ({ directory: 'own' as const, name });
const UNKNOWN = { directory: 'unknown', name: undefined, isSetUpAsMember: false } as const;
const named = { members: [MEMBERS[0]!, { ...MEMBERS[1]!, name: hostname() }] };

test.for<[string, Setup, string, Partial<LocalMember>, Partial<LocalMemberSearch>?]>([
  ['a static pod', manifest('etc/kubernetes/manifests/etcd.yaml'), 'srv/etcd', own('m2')],
  ['a manifest one folder up', manifest('etc/kubernetes/etcd.yaml'), 'srv/etcd', own('m2')],
  ['a renamed folder of manifests', manifest('etc/kubernetes/off/etcd.yaml'), 'srv/etcd', own('m2')],
  ['a manifest in /tmp', manifest('tmp/manifests/etcd.yaml.bak'), 'srv/etcd', own('m2')],
  ['a stray manifest of other members', manifest('tmp/etcd.yaml', NEW), 'srv/etcd', UNKNOWN],
  ['a unit', unit(M2), 'srv/etcd', { ...own('m2'), isSetUpAsMember: false }],
  ['a unit, through a link', linked, 'disk/etcd', own('m2')],
  ['a unit with another directory', unit(M2), 'var/lib/etcd', { directory: 'other', name: 'm2' }],
  [
    'a unit at a new address',
    unit(NEW),
    'srv/etcd',
    { ...own('n1'), members: [{ name: 'n1' }, { name: 'n2' }] as RecordedMember[] },
  ],
  ['the unit of a standalone etcd', unit('--initial-cluster=default=http://localhost:2380'), 'srv/etcd', UNKNOWN],
  ['data that was moved beside it', oldData('srv/etcd.old/member'), 'srv/etcd', own('m3')],
  ['data that was moved within it', oldData('srv/etcd/member.bak'), 'srv/etcd', own('m3')],
  ['moved data of another cluster', oldData('srv/etcd.old/member', 9n), 'srv/etcd', UNKNOWN],
  ['a member in a similar directory', oldData('srv/etcd-m3/member'), 'srv/etcd', UNKNOWN],
  [
    "kubeadm's certificate",
    ({ write }) => write('etc/kubernetes/pki/etcd/peer.crt', ''),
    'var/lib/etcd',
    own(undefined),
  ],
  ["a member's name", nothing, 'var/lib/etcd', own(hostname()), named],
  ["a member's name, for another directory", nothing, 'srv/copy', { directory: 'unknown' }, named],
  ['nothing', nothing, 'var/lib/etcd', UNKNOWN],
  ['a local endpoint', nothing, 'x', { name: 'm3', isSetUpAsMember: true }, { savedEndpoints: MEMBERS[2]!.clientUrls }],
  ['a remote endpoint', nothing, 'x', UNKNOWN, { savedEndpoints: ['m1.invalid:2379'] }],
  ['a remote endpoint and a unit', unit(M2), 'x', { isSetUpAsMember: true }, { savedEndpoints: ['m1.invalid:2379'] }],
])('a machine with %s', skipFor(missingHostPrograms()), async ([, setUp, directory, expected, more]) => {
  await using scratch = tempDir();
  const host = folderHost(scratch.path);
  setUp(host);
  using _ = { [Symbol.dispose]: vi.unstubAllEnvs };
  vi.stubEnv('PATH', `${host.root}/bin:${process.env['PATH']}`);
  const search = { members: MEMBERS, dataDir: scratch.file(directory), root: host.root, ...more };
  expect(await findLocalMember(search)).toMatchObject(expected);
});
